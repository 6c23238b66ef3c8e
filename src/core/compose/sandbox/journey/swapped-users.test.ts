import { expect, test } from 'vitest';
import { headerOf } from '../../workload/learned-requests.ts';
import { lastWriteOf } from './smoke-test.testing.ts';
import { swappedUsers } from './swapped-users.ts';

const ok = (body = {}) => ({ status: 200, headers: {}, body: JSON.stringify(body) });
const as = (name: string) => ({ authorization: `${name}-0123456789` });
const signUp = (name: string, id: number) => ({
  target: '/users',
  body: { username: name, email: `${name}@example.org`, password: 'secret' },
  response: ok({ id, token: as(name).authorization }),
});
const member = (id: string) => ({ created: [{ place: 'db: members', id }], referenced: [] });
const EARLIER = [
  signUp('ada', 1),
  signUp('bob', 2),
  { target: '/teams', body: {}, headers: as('ada'), response: ok({ id: 5 }), records: member('7') },
  { target: '/teams/5/members', body: {}, headers: as('bob'), response: ok({ id: 8 }), records: member('8') },
];

test.each([
  ['/users/2/follow', {}, ['/users/1/follow {}']],
  ['/transfers', { to: 'bob@example.org' }, ['/transfers {"to":"ada@example.org"}']],
  ['/teams/5/members/8/demote', {}, ['/teams/5/members/7/demote {}']],
  ['/users/1/pay', { userId: 2 }, ['/users/2/pay {"userId":1}']],
  ['/profiles/bob/follow', { by: 'ada' }, ['/profiles/ada/follow {"by":"bob"}']],
  ['/teams/5/rename', {}, []],
])('Bob answers Ada’s %s %j with %j', (target, body, expected) => {
  const { template } = lastWriteOf([...EARLIER, { target, body, headers: as('ada'), response: ok() }]);
  const lines = swappedUsers(template.history, template).map(
    (one) => `${headerOf(one, 'authorization')} ${one.target} ${one.body}`,
  );
  expect(lines).toEqual(expected.map((line) => `bob-0123456789 ${line}`));
});
