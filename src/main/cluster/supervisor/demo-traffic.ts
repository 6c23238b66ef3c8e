/**
 * Demo traffic: a few requests per second to the built-in cluster, so that the graph and the charts have data. It runs
 * only while the user has it switched on and a window is subscribed to its state. It stores nothing in the cluster: the
 * master discards its tasks when they end (see DEMO_TENANT), and its record requests are reads.
 */
import { DEADLINE_HEADER } from '#protocol/balancing.ts';
import { DEMO_TENANT, TENANT_HEADER } from '#protocol/tasks.ts';
import type { SamplePush } from '#contract/contract.ts';
import { blockerOf, DEMO_RATES, type DemoTrafficState } from '#core/shared/load/demo-traffic.ts';
import type { ClusterSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import type { JournalEvent } from '#core/shared/state/journal.ts';
import { Latest } from '../../shared/latest.ts';
import { exchange, type NodeCall } from '../../shared/system/node-http.ts';
import type { Store } from '../../shared/store/store.ts';
import type { Clusters } from './clusters.ts';
import type { SampleHub } from '../../shared/system/samples.ts';

/** Key of the setting that stores whether the user switched demo traffic on. Absent if the user has not chosen yet. */
const DEMO_SETTING = 'demo-traffic';

/**
 * Range of a demo task's random sleep time. Sleeping uses no CPU. The times are short, so that remaining demo tasks
 * finish quickly when a load test starts.
 */
const SERVICE_MS = { min: 20, max: 80 };
/** The master drops a demo task that has not finished within this time. */
const DEADLINE_MS = 2_000;
const TIMEOUT_MS = 5_000;
/** Number of distinct keys that are read, enough to reach every datanode. */
const KEYS = 64;

type DemoTrafficPorts = {
  journal: { snapshot(): ClusterSnapshot; onEvent(listener: (event: JournalEvent) => void): () => unknown };
  /** Whether the running cluster belongs to a script (`orrery up`) or a scenario. */
  isScripted(): boolean;
  saveChoice(isOn: boolean): Promise<unknown>;
  send?: (call: NodeCall) => Promise<unknown>;
};

/** Creates the panel's demo traffic, switched on or off as the user last chose. */
export async function openDemoTraffic(services: {
  clusters: Clusters;
  journal: DemoTrafficPorts['journal'];
  samples: SampleHub;
  store: Store;
}): Promise<DemoTraffic> {
  const { clusters, journal, samples, store } = services;
  const settings: Record<string, unknown> = await store.request('settings', 'read').catch(() => ({}));
  const ports: DemoTrafficPorts = {
    journal,
    isScripted: () => clusters.file?.disposable !== undefined,
    saveChoice: (value) => store.request('settings', 'write', { name: DEMO_SETTING, value }),
  };
  const demo = new DemoTraffic(ports, settings[DEMO_SETTING]);
  samples.onSample((push) => demo.observe(push));
  return demo;
}

export class DemoTraffic {
  readonly #ports: DemoTrafficPorts;
  readonly #state: Latest<DemoTrafficState>;
  readonly #unsubscribe: () => unknown;
  #openStreams = 0;
  #isLoadTestRunning = false;
  #isAutoscaling = false;
  #timers: NodeJS.Timeout[] = [];

  /** `savedChoice` is the stored value of DEMO_SETTING. */
  constructor(ports: DemoTrafficPorts, savedChoice: unknown) {
    this.#ports = ports;
    const isOn = typeof savedChoice === 'boolean' ? savedChoice : null;
    this.#state = new Latest<DemoTrafficState>({ isOn, blocker: 'unavailable' });
    this.#unsubscribe = ports.journal.onEvent(({ body }) => {
      if (body.type === 'load-started' || body.type === 'load-finished')
        this.#isLoadTestRunning = body.type === 'load-started';
      this.#update();
    });
    this.#update();
  }

  /** Updates whether the autoscaler is enabled, from the metrics sample that the master pushes. */
  observe({ sample }: SamplePush): void {
    if (sample.autoscaler === undefined || sample.autoscaler.settings.enabled === this.#isAutoscaling) return;
    this.#isAutoscaling = sample.autoscaler.settings.enabled;
    this.#update();
  }

  async set(isOn: boolean): Promise<null> {
    this.#update(isOn);
    await this.#ports.saveChoice(isOn);
    return null;
  }

  /** Streams the demo traffic's state. Demo requests are sent only while at least one of these streams is open. */
  async *follow(signal: AbortSignal): AsyncGenerator<DemoTrafficState> {
    this.#openStreams += 1;
    try {
      this.#update();
      yield* this.#state.follow(signal);
    } finally {
      this.#openStreams -= 1;
      this.#update();
    }
  }

  close(): void {
    this.#unsubscribe();
    this.#update(false);
  }

  /**
   * Publishes the state and starts or stops the request timers. `isOn` is null until the user has chosen. `blocker` is
   * the reason why no demo traffic may be sent now, or null.
   */
  #update(isOn = this.#state.value.isOn): void {
    const blocker = blockerOf(this.#ports.journal.snapshot(), {
      isScripted: this.#ports.isScripted(),
      isLoadTestRunning: this.#isLoadTestRunning,
      isAutoscaling: this.#isAutoscaling,
    });
    const before = this.#state.value;
    if (isOn !== before.isOn || blocker !== before.blocker) this.#state.set({ isOn, blocker });
    const shouldSend = isOn === true && blocker === null && this.#openStreams > 0;
    if (!shouldSend) for (const timer of this.#timers.splice(0)) clearInterval(timer);
    else if (this.#timers.length === 0)
      this.#timers = [this.#repeat(DEMO_RATES.tasks, 'worker', task), this.#repeat(DEMO_RATES.reads, 'datanode', read)];
  }

  /** Sends `request` at a fixed rate, with at most one in flight, while a node of `role` can serve it. */
  #repeat(perSecond: number, role: 'worker' | 'datanode', request: () => DemoRequest): NodeJS.Timeout {
    const { journal, send = exchange } = this.#ports;
    let isInFlight = false;
    const tick = (): void => {
      const { endpoints, nodes } = journal.snapshot();
      if (isInFlight || endpoints === null || !nodes.some((node) => node.role === role && node.state === 'ready'))
        return;
      isInFlight = true;
      // Ignore failures: the cluster counts them itself, and the window shows them on the graph's edges.
      const release = (): void => void (isInFlight = false);
      send({ ...request(), base: endpoints.master, timeoutMs: TIMEOUT_MS }).then(release, release);
    };
    return setInterval(tick, 1_000 / perSecond);
  }
}

type DemoRequest = Omit<NodeCall, 'base' | 'timeoutMs'>;

const randomInt = (min: number, max: number): number => min + Math.floor(Math.random() * (max - min + 1));

const task = (): DemoRequest => ({
  method: 'POST',
  path: `/submit-task?wait=${TIMEOUT_MS}ms`,
  headers: { 'Content-Type': 'application/json', [DEADLINE_HEADER]: String(DEADLINE_MS) },
  body: JSON.stringify({
    kind: 'work',
    payload: { serviceMs: randomInt(SERVICE_MS.min, SERVICE_MS.max) },
    tenant: DEMO_TENANT,
  }),
});

/** Builds a read of a key that does not exist. Such a read takes the same path through the store as any other. */
const read = (): DemoRequest => ({
  method: 'GET',
  path: `/records/demo-traffic/${randomInt(1, KEYS)}`,
  headers: { [TENANT_HEADER]: DEMO_TENANT },
});
