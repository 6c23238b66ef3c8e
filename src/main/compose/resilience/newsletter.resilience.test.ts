/** A run in place, whose requests call a container outside the project. That container's log is the ground truth. */
import { afterAll, afterEach, beforeAll, beforeEach, expect, onTestFinished, test } from 'vitest';
import { PROGRAM_POLL } from '#scripts/test/timeouts.ts';
import type { OutsidePolicy, OutsideQuestion } from '#contract/outside-schema.ts';
import type { ResilienceState } from '#contract/resilience-schema.ts';
import { docker } from '../tap/tapped-project.testing.ts';
import { findRequests } from './find-requests.ts';
import { openWeakProject, RUN_LIMIT_MS, type WeakProject } from './weak-project.testing.ts';

const { signal } = new AbortController();
const SLOW = { timeout: RUN_LIMIT_MS };
const PROVIDER = `require('http').createServer((_, response) => (console.log('mail'), response.end()))
  .listen(8000, () => console.log('listening'))`;
let project: WeakProject;

const logged = async (container: string, word: string): Promise<number> =>
  (await docker('logs', `${project.name}-${container}`)).split(word).length - 1;

beforeAll(async () => {
  const { name } = (project = await openWeakProject('newsletter'));
  const image = await docker('inspect', '--format', '{{.Image}}', `${name}-web-1`);
  const network = ['--network', `${name}_default`, '--network-alias', 'provider'];
  await docker(
    'run',
    '-d',
    '--name',
    `${name}-provider`,
    ...network,
    '--entrypoint',
    '/usr/local/bin/node',
    image,
    '-e',
    PROVIDER,
  );
}, RUN_LIMIT_MS);
beforeEach(() => expect.poll(() => logged('provider', 'listening')).toBe(1));
afterEach(() => project.client.call('resilience.stop', undefined), RUN_LIMIT_MS);
afterAll(async () => {
  await docker('rm', '--force', `${project.name}-provider`);
  await project.close();
}, RUN_LIMIT_MS);

const start = (path: string, outside?: OutsidePolicy) =>
  project.client.call('resilience.start', {
    faults: ['stop'],
    only: ['worker'],
    requests: [`GET web:8000${path}`],
    outside,
  });

async function until(isReached: (state: ResilienceState) => unknown): Promise<ResilienceState> {
  for await (const state of project.client.stream('resilience.follow', undefined, signal))
    if (state !== null && (state.progress === null || isReached(state))) return state;
  throw new Error('the stream ended');
}

async function question(): Promise<OutsideQuestion> {
  for await (const one of project.client.stream('outside.follow', undefined, signal)) if (one !== null) return one;
  throw new Error('the stream ended');
}

test('a read that stays in the project gets no warning', SLOW, async () => {
  await start('/likes');
  expect(await until(({ progress }) => progress?.step === 'watching')).toMatchObject({ progress: { warnings: [] } });
});

test('a write is refused', async () => {
  const start = { faults: ['stop' as const], requests: ['POST web:8000/signups'] };
  await expect(project.client.call('resilience.start', start)).rejects.toThrow(/writes are tested only on a copy/);
});

async function mailsDuring(work: () => Promise<unknown>): Promise<number> {
  const before = await logged('provider', 'mail');
  await work();
  return (await logged('provider', 'mail')) - before;
}

test('a named read that calls outside is sent once, and then needs consent', SLOW, async () => {
  const mails = await mailsDuring(async () => {
    await project.client.call('resilience.start', {
      faults: ['stop'],
      requests: ['GET web:8000/resend'],
      outside: 'ask',
    });
    const { id, messages } = await question();
    expect(messages).toMatchObject([{ values: { request: 'GET web:8000/resend', host: 'provider:8000' } }]);
    await project.client.call('outside.answer', { id, answer: 'cancel' });
    await until(() => false);
  });
  expect(mails).toBe(1);
});

test.for([
  ['sends mail is never repeated', '/resend', 1],
  ['has a job send mail is repeated once, to find that out', '/signups?after=0', 2],
] as const)('a learned GET that %s', SLOW, async ([, path, expected]) => {
  const { client } = project;
  const closing = new AbortController();
  onTestFinished(() => closing.abort());
  const mails = await mailsDuring(async () => {
    const started = await client.stream('learning.capture', undefined, closing.signal)[Symbol.asyncIterator]().next();
    const [site, before] = [started.done ? '' : started.value.addresses[0], await logged('provider', 'mail')];
    await fetch(`${site}/about`);
    await fetch(`${site}${path}`);
    await expect.poll(() => logged('provider', 'mail')).toBe(before + 1);
    const { requests } = await client.call('learning.propose', {});
    expect(requests).toMatchObject([
      { isWrite: false },
      {
        isWrite: true,
        isChosen: false,
        said: [{ text: 'resilience.learn.leaves' }, { values: { host: 'provider:8000' } }],
      },
    ]);
  });
  expect(mails).toBe(expected);
});

test('the block holds through a restart, and ends with the run', SLOW, async () => {
  const [mails, worker] = [await logged('provider', 'mail'), `${project.name}-worker-1`];
  const moreFailures = async (): Promise<void> => {
    const failures = await logged('worker-1', 'failed');
    await expect.poll(() => logged('worker-1', 'failed'), PROGRAM_POLL).toBeGreaterThan(failures + 5);
  };
  await start('/signups', 'block');
  await until(({ progress }) => progress?.step === 'watching');
  // Only a container that has been seen to call the outside is kept from its work while it starts.
  await moreFailures();
  await docker('restart', worker);
  await moreFailures();
  expect(await logged('provider', 'mail')).toBe(mails);
  await project.client.call('resilience.stop', undefined);
  expect(await logged('provider', 'mail')).toBe(mails);
  expect(await project.client.call('faults.heal', { fault: 'all' })).toMatchObject({ clean: true });
});

test('a script is warned before the first fault', SLOW, async () => {
  await start('/resend');
  const { progress } = await until((state) => state.progress?.warnings?.length);
  expect(progress).toMatchObject({
    trial: null,
    warnings: [{ values: { service: 'web', host: 'provider:8000' } }, { text: 'resilience.outside.options' }],
  });
});

test('a home page that calls outside is not repeated unasked', SLOW, async () => {
  // Its polling would make the port count as busy.
  await docker('stop', `${project.name}-worker-1`);
  await fetch(`http://${(await docker('port', `${project.name}-web-1`, '8000')).trim()}/greet`, { method: 'POST' });
  const { notes } = await findRequests(project.client, signal);
  expect(notes).toContainEqual({ text: 'resilience.discovery.outside', values: { names: 'web:8000/' } });
});
