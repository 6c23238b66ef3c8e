/** What a run says while it waits. */
import { expect, test } from 'vitest';
import { CALM, shop } from '../simulator/cases.testing.ts';
import type { ProjectModel } from '../simulator/model.testing.ts';
import { simulate, type SimulationOptions } from '../simulator/simulate.testing.ts';
import { joinMessages } from '../texts/texts.ts';

/** `waits` has each wait that the progress showed, and when. */
function run(model: ProjectModel, { intercept = (inputs) => inputs, ...options }: SimulationOptions = {}) {
  const waits: { text: string; atMs: number }[] = [];
  let version = '';
  const simulation = simulate(model, {
    ...options,
    intercept(inputs, world, runner) {
      for (const { overdue, waitsFor } of runner.version === version ? [] : (runner.progress().waits ?? []))
        waits.push({ text: joinMessages([overdue ?? [], waitsFor].flat()), atMs: world.clock.nowMs });
      version = runner.version;
      return intercept(inputs, world, runner);
    },
  });
  return { ...simulation, waits };
}

test('a check says what it waits for once it has taken three times its estimate', () => {
  const options = { faults: ['stop'] } satisfies SimulationOptions;
  const { waits, events } = run(shop({ api: { migratesMs: 100_000 } })(CALM), options);
  expect(waits[0]?.text).toBe('stop: api takes longer than the estimated 8.0 s; waiting for api to recover');
  expect((waits[0]?.atMs ?? 0) - (events.find(({ type }) => type === 'trial')?.atMs ?? 0)).toBeLessThan(25_000);
  expect(run(shop({})(CALM), options).waits).toEqual([]);
});

test.each([
  ['ends', 0, undefined],
  ['names the service that is still starting', 100_000, expect.stringMatching(/^waiting for .*api/)],
])('within 20 s, a stopped run %s', (_, migratesMs, text) => {
  let stoppedMs = Infinity;
  const { waits, events } = run(shop({ api: { migratesMs } })(CALM), {
    faults: ['stop'],
    intercept(inputs, { clock }, { assessment }) {
      if (assessment.timeline.exits.length > 0) stoppedMs = Math.min(stoppedMs, clock.nowMs);
      return stoppedMs === Infinity ? inputs : [...inputs, { type: 'interrupt', by: 'stop' }];
    },
  });
  expect(waits[0]?.text).toEqual(text);
  expect((waits[0]?.atMs ?? events.at(-1)?.atMs ?? Infinity) - stoppedMs).toBeLessThan(20_000);
});
