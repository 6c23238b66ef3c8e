/** Test helpers that open a panel on a fake cluster and wait for its state. */
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { POOL_PORTS } from '#containers/shared/free-port.testing.ts';
import { clusterOptions } from '#contract/contract.ts';
import type { ClusterSnapshot, NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import type { JournalBody, JournalEvent, NodeState } from '#core/shared/state/journal.ts';
import { PLAN_TIMINGS, type PlanTimings } from '#core/cluster/reconcile/plan.ts';
import { FakeCluster, type FakeClusterOptions } from '../../cluster/supervisor/fake-cluster.testing.ts';
import { createPanel, type Panel } from './panel.ts';
import { openInThreadStore } from '../../shared/store/in-thread-store.testing.ts';
import { TEST_TIMEOUT_MS } from '../../../../scripts/test/timeouts.ts';

/** Short backoffs. Timeouts expire only in tests that set them, so that a busy machine triggers none. */
const TIMINGS = {
  ...PLAN_TIMINGS,
  restartDelayMs: 10,
  backoffFirstMs: 20,
  backoffMaxMs: 100,
  drainTimeoutMs: { worker: TEST_TIMEOUT_MS, datanode: TEST_TIMEOUT_MS },
};

type BenchOptions = FakeClusterOptions & {
  /** The data folder. Defaults to a new folder. */
  home?: string;
  readyTimeoutMs?: number;
  drainTimeoutMs?: PlanTimings['drainTimeoutMs'];
  isPortFree?: (port: number) => Promise<boolean>;
};

export class PanelBench {
  readonly home: string;
  readonly fake: FakeCluster;
  /** Every engine choice that the panels have requested. */
  readonly choices = new Set<unknown>();
  readonly #timings: PlanTimings;
  readonly #isPortFree: BenchOptions['isPortFree'];
  readonly #panels: Panel[] = [];

  constructor({
    home,
    readyTimeoutMs = TEST_TIMEOUT_MS,
    drainTimeoutMs = TIMINGS.drainTimeoutMs,
    isPortFree,
    ...options
  }: BenchOptions = {}) {
    this.home = home ?? mkdtempSync(path.join(tmpdir(), 'orrery-panel-'));
    this.fake = new FakeCluster(options);
    this.#timings = { ...TIMINGS, readyTimeoutMs, drainTimeoutMs };
    this.#isPortFree = isPortFree;
  }

  async open(ports = POOL_PORTS): Promise<Panel> {
    const findEngine = (choice: unknown) => {
      this.choices.add(choice);
      return Promise.resolve(this.fake.engine);
    };
    const panel = await createPanel({
      home: this.home,
      host: 'web',
      findEngine,
      timings: this.#timings,
      ports,
      openStore: openInThreadStore,
      ...(this.#isPortFree && { isPortFree: this.#isPortFree }),
    });
    this.#panels.push(panel);
    return panel;
  }

  /** A panel whose cluster (2 workers, 2 datanodes) is ready. */
  async running(): Promise<Panel> {
    const panel = await this.open();
    await start(panel);
    await ready(panel);
    return panel;
  }

  async close(): Promise<void> {
    for (const panel of this.#panels) await panel.close('leave').catch(() => null);
    await this.fake.close();
  }
}

export const start = (panel: Panel, options: object = {}) =>
  panel.handlers['cluster.start'](clusterOptions.parse({ workers: 2, datanodes: 2, ...options }));

export const snapshotOf = (panel: Panel): Promise<ClusterSnapshot> => panel.handlers['cluster.picture'](undefined);

/** Resolves with the first snapshot that satisfies the predicate. Checks after journal events; does not poll. */
export async function until(panel: Panel, predicate: (snapshot: ClusterSnapshot) => boolean): Promise<ClusterSnapshot> {
  const first = await snapshotOf(panel);
  if (predicate(first)) return first;
  const abort = new AbortController();
  try {
    for await (const events of panel.handlers['journal.follow']({ afterSeq: first.seq }, abort.signal)) {
      const now = await snapshotOf(panel);
      if (events.length > 0 && predicate(now)) return now;
    }
  } finally {
    abort.abort();
  }
  throw new Error('the journal ended');
}

export const ready = (panel: Panel) => until(panel, ({ phase }) => phase === 'running');

/** The last 1,000 journal events, oldest first. */
export async function past(panel: Panel): Promise<JournalEvent[]> {
  return (await panel.handlers['journal.page']({ beforeSeq: null, limit: 1_000 })).reverse();
}

export async function bodies<Type extends JournalBody['type']>(
  panel: Panel,
  type: Type,
): Promise<Extract<JournalBody, { type: Type }>[]> {
  const is = (body: JournalBody): body is Extract<JournalBody, { type: Type }> => body.type === type;
  return (await past(panel)).map(({ body }) => body).filter(is);
}

export const node = (now: ClusterSnapshot, name: string): NodeSnapshot | undefined =>
  now.nodes.find((candidate) => candidate.node === name);

export const stateIs = (name: string, state: NodeState) => (now: ClusterSnapshot) => node(now, name)?.state === state;
