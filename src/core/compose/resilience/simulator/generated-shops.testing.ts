/** Generates shops whose order makes several changes, of which one has a defect. */
import fc from 'fast-check';
import type { FaultName } from '../recording/events.ts';
import type { ProjectModel, Step } from './model.testing.ts';
import { add, atomically, IGNORES, insert, RETRIES, update } from './shops.testing.ts';
import { simulate, type Simulation } from './simulate.testing.ts';

/** What happens to the change when its call fails. A `stuck` row keeps its first state. */
export const DEFECTS = ['lost', 'halved', 'doubled', 'stuck'] as const;
type Defect = (typeof DEFECTS)[number];

/** The ways in which a write changes a table. */
const CHANGES = {
  'marked row': (table) => insert(table),
  'unmarked row': (table) => insert(table, { isAnonymous: true }),
  number: (table) => add(table, -3),
  'number beside a mark': (table) => add(table, -3, { stores: { table, keeps: 1 } }),
  transfer: (table) => atomically(add(table, -3, {}, 'a'), add(table, 3, {}, 'b')),
} satisfies Record<string, (table: string) => Step>;
type Change = keyof typeof CHANGES;

export const changes = fc.constantFrom(...(Object.keys(CHANGES) as Change[]));

export type Shop = {
  seed: number;
  defect: Defect;
  fault: FaultName;
  /** The change that has the defect, in a store of its own. It may precede the order. */
  change: Change;
  isFirst: boolean;
  /** Further changes, in the order's transaction. */
  others: Change[];
  isMarked?: boolean;
  names?: { table: string; store: string; open: string; closed: string };
  /** So often, the defect needs no fault. */
  every?: number;
  /** Only so often, it needs one. */
  spares?: number;
  /** A restart also empties the second store. */
  forgets?: boolean;
  /** A second defect: the error of this further change is ignored. */
  alsoLoses?: Change;
};

export const shopsWith = (defect: Defect): fc.Arbitrary<Shop> =>
  fc
    .record({
      seed: fc.nat(1_000),
      fault: defect === 'doubled' ? fc.constant('cut') : fc.constantFrom('refused', 'cut'),
      change: defect === 'stuck' ? fc.constant('marked row') : changes,
      isFirst: fc.boolean(),
      others: fc.array(changes, { maxLength: 3 }),
    })
    .map((shop) => ({
      ...shop,
      defect,
      // An outage fails a first call before anything is stored, and both calls of a transfer alike.
      fault: shop.change === 'transfer' || (shop.isFirst && defect === 'halved') ? 'cut' : shop.fault,
    }));

const NAMES = { table: 'receipts', store: 'archive', open: 'open', closed: 'closed' };

function defectiveSteps({ defect, change, names = NAMES, every, spares }: Shop): Step[] {
  const { table, store, open } = names;
  const call = { to: store, timeoutMs: 1_000 };
  const often = (step: Step, edit: Partial<Step>): Step => {
    const undone = Object.fromEntries(Object.keys(edit).map((key) => [key, step[key as keyof Step]]));
    if (spares !== undefined) return { ...step, ...edit, rarely: { every: spares, ...undone } };
    return every === undefined ? step : { ...step, rarely: { every, ...edit } };
  };
  if (defect === 'stuck')
    return [
      insert(table, { state: open }),
      often({ ...call, command: 'POST /close', ...IGNORES }, { command: 'POST /skip' }),
    ];
  // Only the credit of a transfer has the defect.
  const [own, ...debit] = (CHANGES[change](table).includes?.toReversed() ?? [CHANGES[change](table)]).map((step) => ({
    ...step,
    ...call,
  })) as [Step, ...Step[]];
  const write = { ...call, command: `CALL ${table}`, includes: [own] };
  if (defect === 'doubled')
    return [...debit, { ...write, ...RETRIES }, often({ ...call, command: 'SELECT prices' }, write)];
  return [...debit, often({ ...write, ...(defect === 'lost' && IGNORES) }, { includes: [] })];
}

function modelOf(shop: Shop): ProjectModel {
  const { defect, isFirst, others, isMarked = true, names = NAMES, forgets = false, alsoLoses } = shop;
  const order = atomically(insert('orders'), ...others.map((change, index) => CHANGES[change](`extras${index}`)));
  const steps = isFirst ? [...defectiveSteps(shop), order] : [order, ...defectiveSteps(shop)];
  const further = alsoLoses && { ...CHANGES[alsoLoses]('notes'), to: names.store, ...IGNORES };
  const closing = { routes: { 'POST /close': [update(names.table, names.closed)] } };
  return {
    services: {
      api: { routes: { 'POST /orders': [...steps, ...(further && defect !== 'stuck' ? [further] : [])] } },
      db: { protocol: 'postgres' },
      [names.store]: defect === 'stuck' ? closing : { protocol: 'postgres', forgets },
    },
    requests: [{ to: 'api', command: 'POST /orders', everyMs: 200 }],
    audit: { isMarked },
  };
}

export const run = (shop: Shop, ...laterFaults: FaultName[]): Simulation =>
  simulate(modelOf(shop), {
    seed: shop.seed,
    faults: [shop.fault, ...laterFaults],
    only: [`api -> ${(shop.names ?? NAMES).store}`],
  });
