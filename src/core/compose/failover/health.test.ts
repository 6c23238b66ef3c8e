import { expect, test } from 'vitest';
import type { MemberRole } from '#protocol/store-client.ts';
import { followersOf, roleProblem } from './health.ts';

const member = (node: string, role: MemberRole, upstream: string | null = null) => ({ node, role, upstream });

test.each<[MemberRole, MemberRole, string | null]>([
  ['leader', 'replica', null],
  ['syncing', 'syncing', 'there is no primary'],
  ['leader', 'leader', 'a and b each claim to be the primary'],
  ['leader', 'syncing', 'b is not replicating'],
  ['unreachable', 'leader', 'a does not respond'],
])('%s and %s: %s', (a, b, problem) => {
  expect(roleProblem([member('a', a), member('b', b)], 'primary')).toBe(problem);
});

test('a member follows the killed leader unless it is known to have left it', () => {
  const members = [
    member('old', 'unreachable'),
    member('promoted', 'leader'),
    member('moved', 'syncing', 'promoted'),
    member('waiting', 'syncing', 'old'),
    member('unresolved', 'syncing'),
    member('silent', 'unreachable'),
  ];
  expect(followersOf(members, 'old')).toEqual(['waiting', 'unresolved', 'silent']);
});
