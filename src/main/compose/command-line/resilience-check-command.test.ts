import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { parseRequests } from '#core/compose/workload/parse-requests.ts';
import { commandFor } from './resilience-check-command.ts';

/** The arguments that a real shell passes on. */
const pasted = (command: string): string[] =>
  execFileSync('sh', ['-c', `printf '%s\\0' ${command}`], { encoding: 'utf8' })
    .split('\0')
    .slice(2, -1);
const withShell = test.skipIf(process.platform === 'win32');

withShell.each([
  'POST web:8000/orders -d note={value}&author=ann',
  'POST web:8000/orders --json {"note":"{value}","passenger":"Zoë"}',
  `curl http://localhost:8000/orders -H 'Idempotency-Key: {value}' --data-raw 'a=$HOME \`id\` \\ !'`,
  'POST web:8000/auth/users/17 --json @session.json',
  '@my requests.txt',
])('a shell gives back %s', (request) => {
  const { terminal, missing } = commandFor('my $shop', { request: [request] });
  expect([pasted(terminal), missing]).toEqual([['my $shop', '--request', request, '--update'], []]);
});

test.each([
  ['-u ann:hunter2', 'user:password'],
  ['-sSuann:hunter2', 'user:password'],
  ['--user=ann:hunter2', 'user:password'],
  ['-b id=hunter2', 'the cookies'],
  ['--oauth2-bearer hunter2', 'the token'],
  ['-H "X-Shop: hunter2"', 'the X-Shop header'],
  ['-d "a=1&user[password]=hunter2"', 'the value of user[password]'],
  ['--json {"login":{"apiKey":"a\\"hunter2"}}', 'the value of apiKey'],
  ['--json {"tokens":["hunter2"]}', 'the body'],
  ['-d "<password>hunter2</password>"', 'the body'],
  ['-d ref=9f3a71c0hunter2e4b8', 'a key or id'],
  ['--url http://ann:hunter2@localhost/', 'user:password'],
  ['--url http://localhost/?access_token=hunter2', 'the value of access_token'],
  ['\nGET web:8000/ -u ann:hunter2', 'the request'],
])('leaves out the credential of %j, and names it', (options, name) => {
  const { terminal, missing, file } = commandFor('.', { request: [`POST web:8000/orders ${options}`] });
  expect(terminal + file).not.toContain('hunter2');
  expect(missing).toEqual([name]);
});

withShell('with its gap filled in, a request is the same again', () => {
  const request = `POST web:8000/orders?a=1&b=2 -u ann:pw -H 'Accept: a/b; q=1' --json '{"note":"it costs $5 {value}"}'`;
  const [, , shown = ''] = pasted(commandFor('.', { request: [request] }).terminal.replace('…', 'ann:pw'));
  expect(parseRequests(shown)).toEqual(parseRequests(request));
});

test('repeats the options of the run, and keeps bodies and commands out of files', () => {
  const { terminal, file } = commandFor('shop', {
    request: ['POST web:8000/orders -d note={value}'],
    learnFrom: 'node smoke.mjs',
    expect: ['Thank you'],
    rate: '30/min',
    arrivalTimeout: '10s',
    inPlace: true,
    blockOutside: true,
  });
  const rest = '--rate 30/min --arrival-timeout 10s --in-place --block-outside --update';
  expect([terminal, file]).toEqual([
    `orrery resilience shop --request "POST web:8000/orders -d note={value}" --learn-from "node smoke.mjs" --expect "Thank you" ${rest}`,
    `orrery resilience shop --request … --learn-from … --expect … ${rest}`,
  ]);
});

test.each(['./smoke.sh ann hunter2', 'TOKEN=hunter2 npm test', 'node smoke.mjs --password test'])(
  'hides the command %s',
  (learnFrom) => {
    expect(commandFor('.', { learnFrom, password: 'hunter2', header: ['Cookie: hunter2'] })).toMatchObject({
      terminal: 'orrery resilience . --learn-from … --password … --header "Cookie: …" --update',
      missing: ['your --learn-from command', 'the store’s password', 'the Cookie header'],
    });
  },
);
