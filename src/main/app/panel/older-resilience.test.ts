/** Resilience recordings and baselines that earlier releases wrote, replayed and compared by this one. */
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { fakePorts, RunningCommand } from '../command-line/command-line.testing.ts';

const folder = path.resolve(import.meta.dirname, '../../../../e2e/old-data');
const home = mkdtempSync(path.join(os.tmpdir(), 'orrery-older-resilience-'));
afterAll(() => rmSync(home, { recursive: true }));

/** What each release reported, and what it missed. */
const WEAK_SPOTS: Record<string, Record<'reported' | 'missed', string[]>> = {
  // An API that has no timeout, and exits at once on SIGTERM.
  c42178da: { reported: ['no-timeout', 'drops-requests'], missed: [] },
  // An API that inserts an order, and then with one retry a row of `print_jobs`.
  '2c20a8f8': { reported: ['partial-write'], missed: ['repeated-write'] },
  // examples/tickets, audited through `--read`.
  '1a7a61bd': { reported: ['repeated-write', 'no-timeout'], missed: [] },
};

test('every recording has its weak spots listed', () => {
  const expected = Object.keys(WEAK_SPOTS).map((commit) => `${commit}.jsonl.gz`);
  expect(globSync('*.jsonl.gz', { cwd: folder }).sort()).toEqual(expected.sort());
});

describe.each(Object.entries(WEAK_SPOTS))('%s', (commit, { reported, missed }) => {
  const baseline = path.join(folder, `${commit}.baseline`);
  const replay = (...options: string[]) => {
    const args = ['resilience', '--replay', path.join(folder, `${commit}.jsonl.gz`), '--json', ...options];
    return new RunningCommand(args, fakePorts(home)).ended;
  };

  test('its recording is no worse than its baseline, and nothing in it counts as fixed', async () => {
    const { code, out } = await replay('--baseline', baseline);
    const added = missed.map((kind) => expect.stringContaining(kind));
    expect(JSON.parse(out)).toMatchObject({ baseline: { worse: [], notCompared: [], added, fixed: [] } });
    expect(code).toBe(0);
  });

  test.each(reported)('its recording still shows %s, which fails a baseline that lacks it', async (kind) => {
    const stricter = path.join(home, `${commit}-${kind}.json`);
    writeFileSync(stricter, readFileSync(baseline, 'utf8').replace(`"${kind}"`, ''));
    const { code, out } = await replay('--baseline', stricter);
    expect(JSON.parse(out)).toMatchObject({ worse: [expect.any(String)] });
    expect(code).toBe(1);
  });
});
