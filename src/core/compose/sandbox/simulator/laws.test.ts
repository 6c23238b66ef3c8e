/**
 * The two laws, on generated applications. The full tests raise their number.
 * @module-tag slow
 */
import { expect, test } from 'vitest';
import { applicationOf, ROUTE } from './designs.testing.ts';
import { generateDesign } from './generator.testing.ts';
import { JUDGED_FAULTS, wrongStatesOf } from './oracle.testing.ts';
import { simulate, statesOf } from './simulate.testing.ts';

const [COUNT, BATCH] = [Number(process.env['ORRERY_GENERATED_APPLICATIONS'] ?? 100), 25];

async function checksOf(seed: number) {
  const application = applicationOf(generateDesign(seed));
  const wrong = await wrongStatesOf(application);
  const states = statesOf((await simulate(application, { seed })).report)[ROUTE] ?? {};
  return JUDGED_FAULTS.map((fault) => ({ seed, fault, state: states[fault] ?? 'untested', wrong: wrong[fault] }));
}

test.each(Array.from({ length: COUNT / BATCH }, (_, batch) => batch * BATCH + 1))(
  'from seed %i, no wrong final state passes, and no right one is a weak spot',
  async (first) => {
    const checks: Awaited<ReturnType<typeof checksOf>> = [];
    for (let seed = first; seed < first + BATCH; seed += 1) checks.push(...(await checksOf(seed)));
    const isFalse = ({ state, wrong }: (typeof checks)[0]) => (wrong ? ['fine', 'none'] : ['weak']).includes(state);
    expect(checks.filter(isFalse)).toEqual([]);
    // Both laws would also hold without any verdict.
    expect(checks.filter(({ state }) => state === 'unclear' || state === 'untested').length).toBeLessThan(
      checks.length / 10,
    );
  },
);
