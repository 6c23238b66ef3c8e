import { expect, test } from 'vitest';
import type { TapProtocol, TapPurpose } from '#protocol/tap.ts';
import { OUTSIDE } from '../../shared/services/traffic.ts';
import { entryLatencies } from './entry-requests.ts';

function entries(...links: [from: string, to: string, protocol: TapProtocol, purpose?: TapPurpose][]): string[] {
  const connections = links.map(([from, to, protocol, purpose = 'calls']) => ({ from, to, protocol, purpose }));
  const batches = links.map(([from, to]) => ({ node: `${from}→${to}` }));
  return entryLatencies(connections, batches).map(({ node }) => node);
}

test('downstream calls and background consumers do not count', () => {
  expect(
    entries(
      ['visitors', 'web', 'http'],
      [OUTSIDE, 'web', 'http'],
      ['web', 'api', 'http'],
      ['api', OUTSIDE, 'http'],
      ['api', 'queue', 'http'],
      ['packer', 'queue', 'http'],
      ['exporter', 'database', 'postgres'],
    ),
  ).toEqual(['visitors→web', `${OUTSIDE}→web`]);
});

test('without HTTP, the clients of a store count, but not its replication or monitoring', () => {
  expect(
    entries(
      ['app', 'primary', 'redis'],
      ['replica', 'primary', 'redis', 'replication'],
      ['sentinel', 'primary', 'redis', 'monitoring'],
    ),
  ).toEqual(['app→primary']);
});
