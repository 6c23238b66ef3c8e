/** Resilience recordings, baselines and reports that earlier releases wrote, replayed and compared by this one. */
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { reportText } from '#core/compose/resilience/formats/report-text.ts';
import type { ResilienceReport } from '#core/compose/resilience/result/report.ts';
import { SavedRuns } from '../../compose/resilience/saved-runs.ts';
import { fakePorts, RunningCommand } from '../command-line/command-line.testing.ts';

const folder = path.resolve(import.meta.dirname, '../../../../e2e/old-data');
const home = mkdtempSync(path.join(os.tmpdir(), 'orrery-older-resilience-'));
afterAll(() => rmSync(home, { recursive: true }));

/** The kinds of weak spot that each release reported, apart from those that it found by counting writes. */
const WEAK_SPOTS: Record<string, string[]> = {
  // An API that has no timeout, and exits at once on SIGTERM.
  c42178da: ['no-timeout', 'drops-requests'],
  // An API that inserts an order, and then with one retry a row of `print_jobs`.
  '2c20a8f8': [],
  // examples/tickets, audited through `--read`.
  '1a7a61bd': ['no-timeout'],
  // examples/orders, in a sandbox.
  '1d895793': ['race', 'partial-write', 'misleading-status'],
  // The same, with pasted writes.
  bb219a85: ['race', 'partial-write'],
};

const fileOf = (commit: string, extension: string): string => path.join(folder, `${commit}.${extension}`);

async function replay(commit: string, baseline: string) {
  const args = ['resilience', '--replay', fileOf(commit, 'jsonl.gz'), '--json', '--baseline', baseline];
  const { code, out } = await new RunningCommand(args, fakePorts(home)).ended;
  return { code, result: JSON.parse(out) as unknown };
}

/** Writes the commit's baseline as it would be if its run had not found this kind of weak spot. */
function baselineWithout(commit: string, kind: string): string {
  const isOfKind = (item: unknown): boolean => item === kind || (item as { kind?: string }).kind === kind;
  const baseline: unknown = JSON.parse(readFileSync(fileOf(commit, 'baseline'), 'utf8'), (_, value: unknown) =>
    Array.isArray(value) ? value.filter((item) => !isOfKind(item)) : value,
  );
  const file = path.join(home, `${commit}-${kind}.json`);
  writeFileSync(file, JSON.stringify(baseline));
  return file;
}

test('a recording fails until a baseline accepts each of its findings', async () => {
  const file = path.join(home, 'accepted.json');
  const run = (...args: string[]) =>
    new RunningCommand(['resilience', '--replay', fileOf('1d895793', 'jsonl.gz'), ...args], fakePorts(home)).ended;
  const { code, err } = await run();
  const ids = [...err.matchAll(/\d is (\w{6})/g)].map(([, id = '']) => id);
  expect([code, ids.length]).toEqual([1, 4]);
  expect((await run('--baseline', file, '--accept', ids[0] ?? '')).code, 'without a reason').toBe(2);
  const codes = [];
  for (const id of ids) codes.push((await run('--baseline', file, '--accept', id, '--reason', 'known')).code);
  expect([...codes, (await run('--baseline', file)).code]).toEqual([1, 1, 1, 0, 0]);
});

test('every recording has its weak spots listed', () => {
  const expected = Object.keys(WEAK_SPOTS).map((commit) => `${commit}.jsonl.gz`);
  expect(globSync('*.jsonl.gz', { cwd: folder }).sort()).toEqual(expected.sort());
});

describe.each(Object.entries(WEAK_SPOTS))('%s', (commit, kinds) => {
  test('its recording is no worse than its baseline, and nothing in it counts as fixed', async () => {
    expect(await replay(commit, fileOf(commit, 'baseline'))).toMatchObject({
      code: 0,
      result: { baseline: { worse: [], notCompared: [], fixed: [], isOutdated: true } },
    });
  });

  test.each(kinds)('its recording still shows %s, which is new to a baseline that lacks it', async (kind) => {
    const naming: unknown = expect.arrayContaining([expect.stringContaining(kind)]);
    expect(await replay(commit, baselineWithout(commit, kind))).toMatchObject({
      code: 3,
      result: { baseline: { notCompared: naming } },
    });
  });
});

test.each([
  ['2c20a8f8', /failed writes (?:was|were) missing in \S+ print_jobs, but stored elsewhere/],
  ['1a7a61bd', /stored more often than normal in web: GET \/bookings/],
])('the counts of %s are plain results', async (commit, count) => {
  expect(await replay(commit, fileOf(commit, 'baseline'))).toMatchObject({
    result: { notes: expect.arrayContaining([expect.stringMatching(count)]) },
  });
});

test.each(globSync('*.report', { cwd: folder }))(
  'the saved report %s is listed, and shows its findings',
  async (name) => {
    const [commit, text] = [path.parse(name).name, readFileSync(path.join(folder, name), 'utf8')];
    const { startedAtMs, project } = JSON.parse(text) as ResilienceReport;
    const runs = mkdtempSync(path.join(home, 'runs-'));
    writeFileSync(path.join(runs, `${Math.floor(startedAtMs)}.report.json`), text);
    const saved = new SavedRuns(runs);
    expect(await saved.list()).toMatchObject([{ project, startedAtMs }]);
    const shown = reportText((await saved.read(startedAtMs)) ?? expect.unreachable(), { width: 200 });
    for (const kind of WEAK_SPOTS[commit] ?? expect.unreachable()) expect(shown).toContain(`#${kind})`);
  },
);
