/** Runs the clients of one trial. Records their writes and each member's role (leader or follower) on one clock. */
import { randomBytes } from 'node:crypto';
import { toOrreryError, type OrreryError } from '#protocol/errors.ts';
import type { ObservedWrite } from '#core/compose/failover/evaluate-trial.ts';
import { FAILOVER_CLIENTS, type FailoverClient, type RoleChange } from '#core/compose/failover/report.ts';
import type { StoreUnderTest } from './store-under-test.ts';

const ROLE_INTERVAL_MS = 200;
const VALUE_PREFIXES: Record<FailoverClient, string> = { 'client-1': 'a', 'client-2': 'b' };

export class TrialRecorder {
  readonly startedAtMs = Date.now();
  /** Random key under which this trial's values are written. */
  readonly key = randomBytes(4).toString('hex');
  readonly writes: ObservedWrite[] = [];
  readonly roles: RoleChange[] = [];
  /** Set if a client or the role polling failed, in which case `writes` or `roles` is incomplete. */
  failure: OrreryError | null = null;
  readonly #test: StoreUnderTest;
  readonly #closing = new AbortController();

  constructor(test: StoreUnderTest) {
    this.#test = test;
  }

  /** Milliseconds since the start of the trial. */
  get nowMs(): number {
    return Date.now() - this.startedAtMs;
  }

  /**
   * Starts both clients. For etcd, `client-1` is pinned to the leader and `client-2` to another member; clients of
   * other systems find the leader themselves.
   */
  async start(leader: string): Promise<void> {
    const { session, store, writers, options } = this.#test;
    this.#recordRoles().catch((error: unknown) => this.#fail(error));
    const other = store.members.find(({ node }) => node !== leader)?.node ?? leader;
    const starts = FAILOVER_CLIENTS.map(async (client) => {
      const writer = writers[client];
      const unsubscribe = writer.subscribe((push) => {
        for (const write of push.type === 'writes' ? push.writes : [])
          this.writes.push({
            ...write,
            client,
            startMs: write.startMs - this.startedAtMs,
            endMs: write.endMs - this.startedAtMs,
          });
      });
      this.#closing.signal.addEventListener('abort', unsubscribe);
      writer.ended.then((error) => this.#fail(error)).catch(() => undefined);
      const [prefix, home] = [VALUE_PREFIXES[client], client === 'client-1' ? leader : other];
      await writer.call('startWrites', {
        target: session.stores.target(store),
        leader,
        key: this.key,
        prefix,
        home,
        options,
      });
    });
    await Promise.all(starts);
  }

  /** Resolves once every write has ended and is recorded. */
  async stopWrites(): Promise<void> {
    const stops = Object.values(this.#test.writers).map((writer) => writer.call('stopWrites', {}));
    await Promise.all(stops.map((stop) => stop.catch((error: unknown) => this.#fail(error))));
  }

  close(): void {
    this.#closing.abort();
  }

  async #recordRoles(): Promise<void> {
    const { session, store } = this.#test;
    for await (const { atMs, members } of session.stores.watchRoles(store, this.#closing.signal, ROLE_INTERVAL_MS)) {
      // The first poll gives the initial roles, which count from time 0. After that, only changes are recorded.
      const sinceStartMs = this.roles.length === 0 ? 0 : atMs - this.startedAtMs;
      for (const { node, role } of members)
        if (this.roles.findLast((change) => change.node === node)?.role !== role)
          this.roles.push({ atMs: sinceStartMs, node, role });
    }
  }

  #fail(error: unknown): void {
    if (!this.#closing.signal.aborted) this.failure ??= toOrreryError(error);
  }
}
