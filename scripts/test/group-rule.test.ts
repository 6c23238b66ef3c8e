import { expect, test } from 'vitest';
import { groupComplaints } from './group-rule.ts';

test.each([
  ['src/core/cluster/a/a.ts', "import { b } from '../../compose/b.ts';", 'cluster may not import compose'],
  ['src/main/compose/a.ts', "import type { B } from '#core/cluster/b.ts';", 'compose may not import cluster'],
  ['src/main/shared/a.ts', "await import('#containers/compose/b.ts');", 'shared may not import compose'],
  ['containers/shared/a.ts', "export {\n  b,\n} from '../cluster/b.ts';", 'shared may not import cluster'],
  ['src/renderer/src/shared/A.tsx', "import '../app/b.css';", 'shared may not import app'],
  ['src/main/cluster/a.ts', "import { b } from '../index.ts';", 'cluster may not import app'],
  ['src/core/other/a.ts', '', 'belongs in one of'],
])('%s is rejected with %j', (name, text, complaint) => {
  expect(groupComplaints({ name, text })).toEqual([expect.stringContaining(complaint)]);
});

test.each([
  ['src/main/compose/a.ts', '#core/compose/b.ts'],
  ['src/core/cluster/a.ts', '#protocol/b.ts'],
  ['src/main/shared/a.ts', '#contract/contract.ts'],
  ['src/main/app/a.ts', '../cluster/b.ts'],
  ['src/main/index.ts', './compose/b.ts'],
  ['src/main/shared/a.test.ts', '../app/b.ts'],
])('%s may import %s', (name, specifier) => {
  expect(groupComplaints({ name, text: `import { b } from '${specifier}';` })).toEqual([]);
});
