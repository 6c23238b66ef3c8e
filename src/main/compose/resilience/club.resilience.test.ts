/** Learns the requests of a smoke test, as `--learn-from` does. Each of their secrets contains `s3cret`. */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { gunzipSync } from 'node:zlib';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { ScriptSettings } from '#contract/copy-schema.ts';
import type { ResilienceState } from '#contract/resilience-schema.ts';
import { baselineText } from '#core/compose/resilience/baseline/baseline.ts';
import { EXIT, type ExitCode } from '../../shared/command-line/exit.ts';
import { withLearned } from '../command-line/resilience-learn.ts';
import { openWeakProject, RUN_LIMIT_MS, statesOf, type WeakProject } from './weak-project.testing.ts';

const { signal } = new AbortController();
const SLOW = { timeout: RUN_LIMIT_MS };
let club: WeakProject;

let script: ScriptSettings;

beforeAll(async () => {
  club = await openWeakProject('club');
  ({ script } = await club.client.call('copy.open', { project: { name: club.name } }));
}, RUN_LIMIT_MS);
afterAll(() => club.close(), RUN_LIMIT_MS);

/** The copy, through its relay or at the original's port. */
async function site(port: 'host' | 'original' = 'host'): Promise<string> {
  const { nodes } = await club.client.call('cluster.picture', undefined);
  return `http://127.0.0.1:${nodes.flatMap(({ service }) => service?.ports ?? [])[0]?.[port]}`;
}

const smokeTest = async (): Promise<string> =>
  `"${process.execPath}" "${path.join(club.home, club.name, 'smoke.mjs')}" ${await site('original')}`;

async function learn(learnFrom: string, run: () => Promise<ExitCode> = () => expect.unreachable()) {
  let output = '';
  const print = (text: string): void => void (output += text);
  const ports = { stdout: print, stderr: print, confirm: null };
  const context = { ports, client: club.client, signal, options: { learnFrom, write: [] }, script };
  await club.client.call('sandbox.prepare', {});
  return { code: await withLearned(context, [], run), output };
}

async function runChecks(...writes: string[]): Promise<ResilienceState> {
  const sandbox = { faults: [], writes };
  await club.client.call('resilience.start', { faults: ['refused'], sandbox, requests: [], usesLearned: true });
  for await (const state of club.client.stream('resilience.follow', undefined, signal))
    if (state?.progress === null) return state;
  throw new Error('the run did not end');
}

const storedText = (): string =>
  readdirSync(path.join(club.home, 'panel'), { recursive: true, withFileTypes: true })
    .flatMap((entry) => (entry.isFile() ? path.join(entry.parentPath, entry.name) : []))
    .map((file) =>
      (file.endsWith('.jsonl.gz') ? gunzipSync(readFileSync(file)) : readFileSync(file)).toString('latin1'),
    )
    .join('\n');

test('repeats the reads and the named writes, and stores and prints none of their secrets', SLOW, async () => {
  const states: ResilienceState[] = [];
  const { code, output } = await learn(await smokeTest(), async () => {
    states.push(await runChecks('POST /events', 'POST /votes'));
    return EXIT.done;
  });
  const report = states[0]?.report ?? expect.unreachable(output);
  expect([code, statesOf(report, 'web')]).toEqual([EXIT.done, { refused: 'broken' }]);
  expect(JSON.parse(baselineText(report)).requests).toEqual([
    'GET web:8000/events/*?view=…',
    'POST web:8000/events',
    'POST web:8000/votes',
  ]);
  const failed = await (await fetch(`${await site()}/failed`)).text();
  expect(['/drafts', '/votes'].filter((step) => failed.includes(step))).toEqual(['/votes']);
  expect(await (await fetch(`${await site()}/deletions`)).text()).toBe('1');
  const journal = await club.client.call('journal.page', { beforeSeq: Number.MAX_SAFE_INTEGER, limit: 500 });
  const stored = storedText();
  expect(stored).toContain('"type":"calls"');
  expect([output, JSON.stringify([states, journal]), stored].map((text) => text.includes('s3cret'))).toEqual([
    false,
    false,
    false,
  ]);
});

test('does not begin if no named write was learned', SLOW, async () => {
  let state: ResilienceState | undefined;
  await learn(await smokeTest(), async () => ((state = await runChecks('POST /typo')), EXIT.done));
  expect(state?.failure).toMatchObject({ code: 'bad-usage', error: expect.stringContaining('POST /typo') });
});

test.for([
  ['fails', 'echo last words && exit 4', /ended with exit code 4\.\n.*\n.*\n {2}last words/],
  ['sends nothing', 'echo last words', /no request was learned\.\n.*\n {2}last words/],
] as const)('is inconclusive if the command %s', SLOW, async ([, command, expected]) => {
  expect(await learn(command)).toEqual({ code: EXIT.inconclusive, output: expect.stringMatching(expected) });
});
