/** One run on several copies. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, test, vi } from 'vitest';
import { whyNotOwn } from '#core/compose/resilience/experiments/model/shards.ts';
import { readRecording } from '../../resilience/recording-file.ts';
import { RUN_LIMIT_MS } from '../../resilience/weak-project.testing.ts';
import { checksIn, openMarket } from './market.testing.ts';

const SLOW = { tags: ['postgres'], timeout: RUN_LIMIT_MS };
const QUICK_FAULTS = ['--faults', 'cut,twice', '--arrival-timeout', '1s', '--copies', '2'];
const WEAK = [
  'POST /members twice',
  'POST /transfers cut',
  'POST /webhook cut',
  'POST /webhook twice',
  'POST /invoices cut',
];

test('two copies give one report and one recording, and a retest knows the findings of both', SLOW, async () => {
  const market = openMarket('short-smoke.mjs');
  const recording = path.join(market.home, 'run.jsonl.gz');
  const report = await market.test(...QUICK_FAULTS, '--save', recording);
  expect(checksIn(report, 'weak')).toEqual(WEAK);
  expect(checksIn(report, 'unclear')).toEqual([]);
  const sections = readRecording(readFileSync(recording), recording).flatMap((event) =>
    event.type === 'sandbox' ? event : [],
  );
  const ownWrites = sections.map((one) => one.writes.filter(({ request }) => !whyNotOwn(request, one)).length);
  expect(ownWrites.map((count) => count > 0)).toEqual([true, true]);
  expect((await market.run('--replay', recording)).writes).toEqual(report.writes);

  vi.stubEnv('FIXED', '1');
  const retest = await market.test(...QUICK_FAULTS, '--update');
  const fixed = retest.fixed.map((line) => line.replace(/^Fixed: POST api:8000(\S+), (\w+):.*/s, 'POST $1 $2'));
  expect(new Set(fixed)).toEqual(new Set(WEAK));
});

test('copies try an outage on the writes that a single copy chooses', SLOW, async () => {
  const market = openMarket('short-smoke.mjs', '', { hasTraffic: false });
  const outagesOn = async (copies: string) => {
    const report = await market.test('--faults', 'refused', '--arrival-timeout', '1s', '--copies', copies);
    return ['fine', 'review', 'weak', 'unclear'].map((state) => checksIn(report, state));
  };
  const alone = await outagesOn('1');
  expect(alone.flat()).not.toEqual([]);
  // The first of them is kept for the traffic.
  expect(await outagesOn('3')).toEqual(alone);
});

test('a copy whose smoke test goes differently is left out, and the first tests every write', SLOW, async () => {
  const market = openMarket('short-smoke.mjs');
  const once = `mkdir "${path.join(market.home, 'ran')}" && "${process.execPath}" "${path.join(market.folder, 'short-smoke.mjs')}"`;
  expect(checksIn(await market.run(market.folder, '--learn-from', once, ...QUICK_FAULTS), 'weak')).toEqual(WEAK);
});
