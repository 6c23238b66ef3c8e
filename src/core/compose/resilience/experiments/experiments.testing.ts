/** Builds a sandbox's experiments by hand. */
import type { Row, RowChange } from '#protocol/store-changes.ts';
import type { EventOf, RecordedEvent } from '../recording/events.ts';
import type { ExperimentCall, ExperimentPlan, WriteFault } from '../recording/experiment-events.ts';
import { Values, type Circumstances } from './model/encode.ts';
import type { Recorded } from './noise/experiment-index.ts';
import { Experiments } from './judge/experiments.ts';

const tableOf = (name: string) => ({
  store: name.startsWith('redis.') ? 'redis' : 'db',
  table: name.replace('redis.', ''),
});
const keyOf = (row: Row): string[] => ('key' in row ? ['key'] : ['id']);

export const inserted = (name: string, after: Row): RowChange => ({
  ...tableOf(name),
  key: keyOf(after),
  before: null,
  after,
});
export const deleted = (name: string, before: Row): RowChange => ({
  ...tableOf(name),
  key: keyOf(before),
  before,
  after: null,
});
export const updated = (name: string, before: Row, changes: Row): RowChange => ({
  ...tableOf(name),
  key: keyOf(before),
  before,
  after: { ...before, ...changes },
});

/** `INSERT orders` goes from `api` to `db`, unless `more` says otherwise. */
export const call = (command: string, more: Partial<ExperimentCall> = {}): ExperimentCall => ({
  from: 'api',
  to: 'db',
  port: 1,
  name: command,
  command,
  role: command === 'BEGIN' ? 'begin' : command.startsWith('SELECT') ? 'read' : 'write',
  connection: 0,
  ...more,
});

export type Seen = {
  rows: RowChange[];
  shown?: RowChange[];
  interim?: RowChange[];
  statuses?: number[];
  calls?: ExperimentCall[];
  isInForce?: boolean;
} & Circumstances;

export class Notes {
  readonly events: RecordedEvent[];
  readonly experiments: Experiments;
  readonly values = new Values();

  constructor(writes: EventOf<'sandbox'>['writes'], more: Partial<EventOf<'sandbox'>> = {}) {
    const faults: WriteFault[] = ['cut', 'twice', 'kill', 'pair'];
    const stores = { stores: ['db', 'redis'], keyStores: ['redis'], ignored: [], background: [] };
    const setting: EventOf<'sandbox'> = { type: 'sandbox', atMs: 0, faults, ...stores, writes, ...more };
    this.events = [{ type: 'began', atMs: 0, project: 'shop', faults: [], only: [] }, setting];
    this.experiments = new Experiments(setting);
  }

  record(event: RecordedEvent): void {
    this.events.push(event);
    this.experiments.add(event);
  }

  run(
    plan: ExperimentPlan,
    { rows, shown, interim, statuses = plan.sent.map(() => 200), calls = [], isInForce = true, ...circumstances }: Seen,
  ): Recorded {
    const atMs = this.events.length * 1_000;
    const event: Recorded = {
      type: 'experiment',
      atMs,
      startMs: atMs - 500,
      endMs: atMs,
      ...plan,
      responses: statuses.map((status) => ({ status, isAcknowledged: status < 400 })),
      isInForce,
      calls,
      changes: this.values.encode(rows, { ...circumstances, statuses }),
      expiring: this.values.encodeExpiring(rows, 0),
      ...(shown && { shown: this.values.encode(shown) }),
      ...(interim && { interim: this.values.encode(interim) }),
      lateMs: 0,
      waitedMs: 100,
    };
    this.record(event);
    return event;
  }

  /** Two plain repeats. */
  learn(write: number, first: Seen, second = first): this {
    for (const seen of [first, second]) this.run({ write, sent: [write] }, seen);
    return this;
  }
}

export const at = (
  type: NonNullable<ExperimentPlan['action']>['type'],
  { from, to, port, name, command }: ExperimentCall,
) => ({
  type,
  point: { from, to, port, name, command, nth: 0, previous: null },
});
