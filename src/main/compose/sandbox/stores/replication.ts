/** Delays the replication of the copy's stores. */
import type { ReplicaSet } from '#core/compose/resilience/experiments/cases/replicas.ts';
import type { ProjectSession } from '../../project/project-session.ts';
import { withDelay, type Link } from './delays.ts';
import type { TrackedStores } from './tracked-stores.ts';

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

  /** Runs `work` while the replicas of the store that `service` belongs to get its data late. */
  delay<Result>(service: string, delayMs: number, work: (isComplete: boolean) => Promise<Result>): Promise<Result> {
    const nodes = this.#members.find((all) => all.some((node) => this.#serviceOf(node) === service)) ?? [];
    const links = nodes
      .slice(1)
      .map((node): Link => ({ node, direction: 'in', peers: nodes.filter((other) => other !== node) }));
    return withDelay(this.#session, links, delayMs, work);
  }

  #serviceOf(node: string): string {
    return this.#session.find(node)?.service || node;
  }
}
