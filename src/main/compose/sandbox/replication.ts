/** Delays the replication of the copy's stores. */
import type { ReplicaSet } from '#core/compose/resilience/experiments/replicas.ts';
import type { ProjectSession } from '../project/project-session.ts';
import type { TrackedStores } from './tracked-stores.ts';

const FAULT_ID = 'replication-lag';
/** The delay expires by itself, in case an experiment never ends. */
const LEASE_MS = 120_000;

export class Replication {
  readonly #session: ProjectSession;
  /** The containers of each store that has replicas, the primary first. */
  readonly #members: string[][];

  constructor(session: ProjectSession, { stores }: TrackedStores) {
    [this.#session, this.#members] = [session, stores.map(({ nodes }) => nodes).filter(({ length }) => length > 1)];
  }

  get sets(): ReplicaSet[] {
    return this.#members.map(([primary = '', ...followers]) => ({
      primary: this.#serviceOf(primary),
      followers: followers.map((node) => this.#serviceOf(node)),
    }));
  }

  /** Whether both are members of one store, so that their traffic is no call of the application. */
  connects(one: string | null, other: string): boolean {
    return this.#members.some((nodes) => one !== null && nodes.includes(one) && nodes.includes(other));
  }

  /**
   * Runs `work` while the replicas of the store that `service` belongs to get its data late. The fault goes straight to
   * the taps, because `faults.inject` waits seconds for traffic by which to measure it.
   */
  async delay<Result>(service: string, delayMs: number, work: () => Promise<Result>): Promise<Result> {
    const nodes = this.#members.find((all) => all.some((node) => this.#serviceOf(node) === service)) ?? [];
    const peers = (node: string): string[] =>
      nodes.flatMap((other) => (other === node ? [] : (this.#session.find(other)?.addresses ?? [])));
    const followers = await Promise.all(
      nodes.slice(1).map(async (node) => {
        const tap = await this.#session.taps.tapOf(node);
        if (tap === null) throw new Error(`the traffic of ${node} cannot be delayed`);
        return { tap, peers: peers(node) };
      }),
    );
    const effects = [{ kind: 'delay', delayMs, jitterMs: 0 } as const];
    try {
      for (const { tap, ...scope } of followers)
        await tap.apply({ id: FAULT_ID, direction: 'in', ...scope, effects, forMs: LEASE_MS });
      return await work();
    } finally {
      await Promise.allSettled(followers.map(({ tap }) => tap.heal(FAULT_ID)));
    }
  }

  #serviceOf(node: string): string {
    return this.#session.find(node)?.service || node;
  }
}
