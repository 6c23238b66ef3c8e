/** Delays the replication of the copy's stores. */
import type { ReplicaSet } from '../../resilience/experiments/cases/replicas.ts';
import type { Link, Network, Stores } from '../host.ts';

export class Replication {
  readonly #network: Network;
  /** The containers of each store that has replicas, the primary first. */
  readonly #members: string[][];

  constructor(network: Network, { stores }: Stores) {
    [this.#network, this.#members] = [network, stores.map(({ nodes }) => nodes).filter(({ length }) => length > 1)];
  }

  get sets(): ReplicaSet[] {
    return this.#members.map(([primary = '', ...followers]) => ({
      primary: this.#network.serviceOf(primary),
      followers: followers.map((node) => this.#network.serviceOf(node)),
    }));
  }

  /** Whether both are members of one store, so that their traffic is no call of the application. */
  connects(caller: string | null, callee: string): boolean {
    return this.#members.some((nodes) => caller !== null && nodes.includes(caller) && nodes.includes(callee));
  }

  /** Runs `work` while the replicas of the store that `service` belongs to get its data late. */
  delay<Result>(service: string, delayMs: number, work: (isComplete: boolean) => Promise<Result>): Promise<Result> {
    const nodes = this.#members.find((all) => all.some((node) => this.#network.serviceOf(node) === service)) ?? [];
    const links = nodes
      .slice(1)
      .map((node): Link => ({ node, direction: 'in', peers: nodes.filter((peer) => peer !== node) }));
    return this.#network.delay(links, delayMs, work);
  }
}
