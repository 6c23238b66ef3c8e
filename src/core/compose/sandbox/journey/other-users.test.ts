import { expect, test } from 'vitest';
import type { HttpResponse } from '../../resilience/recording/response-classifier.ts';
import type { RequestSpec } from '../../../shared/input/request-spec.ts';
import type { FreshCopy } from './fresh-copies.ts';
import { otherUsersOf } from './other-users.ts';
import { lastWriteOf } from './smoke-test.testing.ts';

const ok = (body: object = {}, cookie?: string): HttpResponse => ({
  status: 200,
  headers: cookie ? { 'set-cookie': cookie } : {},
  body: JSON.stringify(body),
});
const [ADA, BOB, NEW] = ['ada-0123456789', 'bob-0123456789', 'new-0123456789'];
const bearer = (token: string) => ({ authorization: `Bearer ${token}` });
const signUp = (name: string, response = ok()) => ({
  target: '/signup',
  body: { email: `${name}@example.org`, name, role: 'member', password: `${name}-secret` },
  response,
});
const logIn = (name: string, response: HttpResponse) => ({
  target: '/login',
  body: { email: `${name}@example.org`, password: `${name}-secret` },
  response,
});
const vote = (headers: Record<string, string>) => ({ target: '/polls/4/votes', body: {}, headers, response: ok() });

function groupsOf(exchanges: Parameters<typeof lastWriteOf>[0], own = '') {
  const { template } = lastWriteOf(exchanges);
  return otherUsersOf(template.history, template, ({ captured }) => captured.target === own);
}

const usersOf = (...smokeTest: Parameters<typeof groupsOf>) => groupsOf(...smokeTest)[0];

function lineOf({ address, headers, body }: RequestSpec): string {
  const credentials = Object.entries(headers).flatMap(([name, value]) => (/auth|cookie|key/i.test(name) ? value : []));
  return [address.replace('web:80', ''), ...credentials, atob(body ?? '')].join(' ').trim();
}

async function linesOf(copy: FreshCopy | undefined, response = ok({ access: NEW })): Promise<string[]> {
  const sent: RequestSpec[] = [];
  const prepared = await copy?.prepare('zqmark', async ({ spec }) => (sent.push(spec), response));
  return [...sent, ...(prepared ? [prepared.request.spec] : [])].map(lineOf);
}

test('a new user signs up under another name, logs in with it, and acts on the same record', async () => {
  const poll = { target: '/polls', body: {}, headers: bearer(ADA), response: ok({ id: 4 }) };
  const users = usersOf([signUp('ada'), logIn('ada', ok({ access: ADA })), poll, vote(bearer(ADA))]);
  expect(users?.map(({ isNew }) => isNew)).toEqual([true]);
  expect(await linesOf(users?.[0]?.copies[0])).toEqual([
    '/signup {"email":"zqmark@example.com","name":"zqmark","role":"member","password":"ada-secret"}',
    '/login {"email":"zqmark@example.com","password":"ada-secret"}',
    `/polls/4/votes Bearer ${NEW} {}`,
  ]);
});

test('a user from the seed data logs in, although the write is that of the earlier login', async () => {
  const users = usersOf([logIn('ada', ok({ access: ADA })), logIn('bob', ok({ access: BOB })), vote(bearer(ADA))]);
  expect(await linesOf(users?.[0]?.copies[0])).toEqual([
    '/login {"email":"bob@example.org","password":"bob-secret"}',
    `/polls/4/votes Bearer ${NEW} {}`,
  ]);
});

test('a sign-up that sets a cookie needs no login', async () => {
  const users = usersOf([signUp('ada', ok({}, `sid=${ADA}`)), vote({ cookie: `sid=${ADA}` })]);
  expect((await linesOf(users?.[0]?.copies[0], ok({}, `sid=${NEW}`))).slice(1)).toEqual([
    `/polls/4/votes sid=${NEW} {}`,
  ]);
});

test('the login is also tried without the session that the sign-up has begun', async () => {
  const entries = [signUp('ada', ok({}, `sid=${BOB}`)), logIn('ada', ok({}, `sid=${ADA}`))];
  const copies = usersOf([...entries, vote({ cookie: `sid=${ADA}` })])?.[0]?.copies.slice(0, 2) ?? [];
  const logins = await Promise.all(copies.map(async (copy) => (await linesOf(copy, ok({}, `sid=${NEW}`)))[1]));
  expect(logins.map((line) => line?.includes('sid='))).toEqual([true, false]);
});

test('only the earlier writes of the same user are repeated as their own', async () => {
  const add = (token: string, sku: string) => ({
    target: '/cart',
    body: { sku },
    headers: bearer(token),
    response: ok(),
  });
  const logins = [signUp('ada'), logIn('ada', ok({ access: ADA })), logIn('bob', ok({ access: BOB }))];
  const users = usersOf([...logins, add(ADA, 'tea'), add(BOB, 'jam'), vote(bearer(ADA))], '/cart');
  expect(users?.map(({ isNew }) => isNew)).toEqual([true, false, true, false]);
  expect((await linesOf(users?.[2]?.copies[0])).slice(2)).toEqual([
    `/cart Bearer ${NEW} {"sku":"tea"}`,
    `/polls/4/votes Bearer ${NEW} {}`,
  ]);
});

test.each([
  ['authorization', 'Basic YWRh', 'Basic Ym9i'],
  ['X-Api-Key', ADA, BOB],
  ['cookie', `sid=${ADA}`, `sid=${BOB}`],
])('another %s of the smoke test takes the place of the write’s own', async (name, own, other) => {
  const poll = { target: '/polls', body: {}, headers: { [name]: other }, response: ok() };
  const users = usersOf([poll, vote({ [name]: own })]);
  expect(await linesOf(users?.[0]?.copies[0])).toEqual([`/polls/4/votes ${other} {}`]);
  expect(groupsOf([vote({ [name]: own })])).toEqual([[]]);
});

test.each([
  ['a token that no login has issued needs another user of its own', bearer(BOB), [1, 0]],
  ['the application’s key beside the login’s token does not', { ...bearer(ADA), apikey: BOB }, [1]],
  ['nor does a CSRF token', { 'x-csrf-token': BOB }, [1]],
])('beside a session, %s', (_, headers, counts) => {
  const groups = groupsOf([signUp('ada', ok({ access: ADA }, 'sid=1')), vote({ cookie: 'sid=1', ...headers })]);
  expect(groups.map(({ length }) => length)).toEqual(counts);
});

test('a single user has no other, and an anonymous write has no user', () => {
  expect(usersOf([logIn('ada', ok({ access: ADA })), vote(bearer(ADA))])).toEqual([]);
  expect(usersOf([vote({ authorization: 'Basic YWRh' })])).toEqual([]);
  expect(groupsOf([signUp('ada'), vote({})])).toEqual([]);
  expect(groupsOf([{ target: '/', response: ok({}, `sid=${ADA}`) }, vote({ cookie: `sid=${ADA}` })])).toEqual([]);
});

test('a known user logs in with an address at any domain', async () => {
  const at = (name: string, token: string) => ({
    ...logIn(name, ok({ access: token })),
    body: { email: `${name}@acme.test`, password: 'secret' },
  });
  const users = usersOf([at('bob', BOB), at('ada', ADA), vote(bearer(ADA))]);
  expect((await linesOf(users?.[0]?.copies[0]))[0]).toContain('bob@acme.test');
});

test('a user who has only signed up logs in as the seeded one did', async () => {
  const users = usersOf([logIn('ada', ok({ access: ADA })), signUp('bob', ok({ access: BOB })), vote(bearer(ADA))]);
  expect((await linesOf(users?.[0]?.copies[0]))[0]).toBe('/login {"email":"bob@example.org","password":"bob-secret"}');
});

test('a wider choice of own steps is tried last, and an equal one not again', async () => {
  const add = { target: '/cart', body: {}, headers: bearer(ADA), response: ok() };
  const { template } = lastWriteOf([
    logIn('ada', ok({ access: ADA })),
    logIn('bob', ok({ access: BOB })),
    add,
    vote(bearer(ADA)),
  ]);
  const [users = []] = otherUsersOf(
    template.history,
    template,
    () => false,
    () => true,
  );
  const lines = await Promise.all(users.map(({ copies }) => linesOf(copies[0])));
  expect(lines.map((sent) => sent.includes(`/cart Bearer ${NEW} {}`))).toEqual([false, true]);
});

test('a refreshed token belongs to the user who logged in, and another user refreshes theirs', async () => {
  const [refresh, renewed] = ['refresh-0123456789', 'renewed-0123456789'];
  const groups = groupsOf([
    signUp('ada'),
    logIn('ada', ok({ access: ADA, refresh })),
    { target: '/me', headers: bearer(ADA), response: ok() },
    { target: '/auth/refresh', body: { refresh }, response: ok({ access: renewed }) },
    vote(bearer(renewed)),
  ]);
  expect(groups.map(({ length }) => length)).toEqual([1]);
  expect((await linesOf(groups[0]?.[0]?.copies[0], ok({ access: NEW, refresh: BOB }))).slice(2)).toEqual([
    `/auth/refresh {"refresh":"${BOB}"}`,
    `/polls/4/votes Bearer ${NEW} {}`,
  ]);
});

test.each([
  [
    'changes with each response',
    [
      logIn('ada', ok({}, `sid=${NEW}`)),
      logIn('bob', ok({}, `sid=${BOB}`)),
      { target: '/', headers: { cookie: `sid=${NEW}` }, response: ok({}, `sid=${ADA}`) },
    ],
  ],
  [
    'is older than the login',
    [
      { ...logIn('ada', ok()), headers: { cookie: `sid=${ADA}` } },
      { ...logIn('bob', ok()), headers: { cookie: `sid=${BOB}` } },
    ],
  ],
  [
    'needs no password',
    [
      { target: '/login', body: { username: 'ada' }, response: ok({}, `sid=${ADA}`) },
      { target: '/login', body: { username: 'bob' }, response: ok({}, `sid=${BOB}`) },
    ],
  ],
])('the other user is not the write’s own, if the cookie %s', async (_, entries) => {
  const [login] = await linesOf(usersOf([...entries, vote({ cookie: `sid=${ADA}` })])?.[0]?.copies[0]);
  expect(login).toMatch(/^\/login .*"bob/);
  expect(login).not.toContain(ADA);
});

test('a login may return its token in a header', async () => {
  const withToken = (token: string) => ({ ...ok(), headers: bearer(token) });
  const users = usersOf([signUp('ada'), logIn('ada', withToken(ADA)), vote(bearer(ADA))]);
  expect((await linesOf(users?.[0]?.copies[0], withToken(NEW))).at(-1)).toBe(`/polls/4/votes Bearer ${NEW} {}`);
});

test('a key that was refused names no user', () => {
  const refused = { target: '/me', headers: bearer(BOB), response: { ...ok(), status: 401 } };
  expect(usersOf([refused, vote(bearer(ADA))])).toEqual([]);
});

test.each([
  ['x-user', 'bob', 'ada', ['bob']],
  ['x-user-id', '7', '1', ['7', '2']],
  ['x-client-id', '1', '1', []],
  ['x-request-id', '1', '2', []],
  ['user-agent', 'curl', 'node', []],
])('%s: %s, and then %s, gives the other users %j', async (name, other, own, expected) => {
  const users = usersOf([{ target: '/', headers: { [name]: other }, response: ok() }, vote({ [name]: own })]) ?? [];
  const prepared = await Promise.all(users.map(async ({ copies }) => copies[0]?.prepare('', async () => null)));
  expect(prepared.map((one) => String(one?.request.spec.headers[name]))).toEqual(expected);
});

test.each([
  ['/patients', { email: 'ada@example.org', password: 'secret' }, ok({ id: `${ADA}-4222-8333` })],
  [`/invitations/${ADA}-abc/accept`, { name: 'Ada', password: 'secret' }, ok({}, `sid=${NEW}`)],
  ['/reset', { token: `${ADA}-abc`, password: 'secret' }, ok({}, `sid=${NEW}`)],
  ['/visitors/7/sign-out', {}, ok()],
])('%s is a write, and neither a login nor a logout', (target, body, response) => {
  const others = [
    { ...logIn('ada', ok({}, `sid=${ADA}`)), target: '/' },
    { target: '/users/sign_out', body: {}, response: ok() },
  ];
  expect(lastWriteOf([{ target, body, response }, ...others]).template.captured.target).toBe(target);
});

test('a new user is invited in the session of the host, and accepts the invitation that their list shows', async () => {
  const [ada, bob] = [{ cookie: `sid=${ADA}` }, { cookie: `sid=${BOB}` }];
  const invitedAs = (email: string) =>
    usersOf([
      signUp('ada', ok({}, ada.cookie)),
      signUp('bob', ok({}, bob.cookie)),
      { target: '/invite', body: { email, role: 'member' }, headers: ada, response: ok() },
      { target: '/invitations', headers: bob, response: ok([{ id: 7 }]) },
      { target: '/invitations/7/accept', body: {}, headers: bob, response: ok() },
    ]);
  expect((await linesOf(invitedAs('bob@example.org')?.[1]?.copies[0], ok([{ id: 8 }], `sid=${NEW}`))).slice(1)).toEqual(
    [
      `/invite sid=${ADA} {"email":"zqmark@example.com","role":"member"}`,
      `/invitations sid=${NEW}`,
      `/invitations/8/accept sid=${NEW} {}`,
    ],
  );
  expect(invitedAs('eve@example.org')).toHaveLength(1);
});

test('a new user gets what another has granted to the id of the first', async () => {
  const users = usersOf([
    signUp('bob', ok({ id: 7, access: BOB })),
    { target: '/users/7/credits', body: {}, headers: bearer(ADA), response: ok() },
    vote(bearer(BOB)),
  ]);
  expect((await linesOf(users?.[1]?.copies[0], ok({ id: 8, access: NEW }))).slice(1)).toEqual([
    `/users/8/credits Bearer ${ADA} {}`,
    `/polls/4/votes Bearer ${NEW} {}`,
  ]);
});

test('a login below the id of a tenant is no invitation', () => {
  const [tenant, access] = [`/tenants/${NEW}-abc`, `${ADA}-abc`];
  const login = { ...logIn('ada', ok({ access })), target: `${tenant}/sessions` };
  expect(usersOf([signUp('ada'), login, { ...vote(bearer(access)), target: `${tenant}/votes` }])).toHaveLength(1);
});
