import { expect, test } from 'vitest';
import { parseClientOptions } from './client-options.ts';

test.each(['w=1 journal=false', 'w=1,journal=false', ' w = 1 ;\u00a0journal=false, ', '\ufeffw=1&journal=false'])(
  'reads %j',
  (text) => expect(parseClientOptions(text)).toEqual({ w: '1', journal: 'false' }),
);

test('an empty input has no options', () => expect(parseClientOptions('  ')).toEqual({}));

test.each(['w', 'w=', '=1', 'w: 1', 'w=1 journal'])('rejects %j', (text) =>
  expect(parseClientOptions(text)).toBeNull(),
);
