/** Generates designs from a seed. Half of them get a defect. */
import { seededRandom } from '../../resilience/simulator/clock.testing.ts';
import { DEFECTS, EXTRAS, JOBS, STEPS, type Design } from './designs.testing.ts';

/** Some of them suggest a log, a cache, a queue or a state, which must not matter. */
const TABLES = ['orders', 'wallets', 'plans', 'audit_log', 'sessions', 'cache', 'jobs', 'settings', 'tmp', 'invoices'];
const COLUMNS = ['quantity', 'total', 'postage', 'estate', 'attempts', 'version', 'value', 'position', 'paid_until'];

/** What a defect needs to do harm. */
const NEEDS: Partial<Record<(typeof DEFECTS)[number], Partial<Design>>> = {
  'lost-update': { steps: ['balance'] },
  'early-removal': { extras: ['cart'] },
  'resent-credit': { extras: ['credit'] },
  'lost-job': { job: 'outbox' },
  'repeated-job': { job: 'outbox' },
};

export function generateDesign(seed: number): Design {
  const random = seededRandom(seed);
  const shuffled = <Item>(items: readonly Item[]): Item[] =>
    items
      .map((item) => [random(), item] as const)
      .toSorted(([a], [b]) => a - b)
      .map(([, item]) => item);
  const pick = <Item>(items: readonly Item[]): Item | undefined => shuffled(items)[0];
  const defect = random() < 0.5 ? pick(DEFECTS) : undefined;
  const [needs, tables] = [defect && NEEDS[defect], shuffled(TABLES)];
  const job = random() < 0.3 ? pick(JOBS) : undefined;
  // A large write takes the longest to simulate.
  const steps = shuffled(STEPS).filter((step) => step !== 'import' || random() < 0.25);
  const design: Design = {
    steps: [...new Set([...steps.slice(0, 1 + Math.floor(3 * random())), ...(needs?.steps ?? [])])],
    extras: [...new Set([...EXTRAS.filter(() => random() < 0.2), ...(needs?.extras ?? [])])],
    retries: random() < 0.6,
    job: job ?? needs?.job,
    defect,
    names: Object.fromEntries(STEPS.map((step, index) => [step, [tables[index], pick(COLUMNS)]])),
    times: pick(['iso', 'seconds', 'milliseconds'] as const) ?? 'iso',
    amount: pick([1, 1, 5, 7, 50]) ?? 1,
    backoffMs: pick([100, 500, 2_000, 8_000, 20_000]) ?? 0,
  };
  // Without a new order, a second request would charge for a record that is paid. The oracle would take that for intended.
  const needsOrder =
    design.extras?.includes('charge') && design.steps.some((step) => step === 'state' || step === 'fee');
  return needsOrder ? { ...design, steps: [...new Set([...design.steps, 'line' as const])] } : design;
}
