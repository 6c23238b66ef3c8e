/** The gates of a copy's containers, which their taps provide. */
import { randomUUID } from 'node:crypto';
import { toOrreryError } from '#protocol/errors.ts';
import type { GateListener, Link, Network } from '#core/compose/sandbox/host.ts';
import type { ProjectSession } from '../../project/project-session.ts';
import type { Tap } from '../../tap/tap.ts';

/** A delay expires by itself, in case an experiment never ends. */
const LEASE_MS = 120_000;

export class TapNetwork implements Network {
  readonly #session: ProjectSession;
  readonly #writingFunctions: string[];
  readonly #gated = new Map<string, Tap>();

  /** `writingFunctions` are the SQL functions that may change rows. */
  constructor(session: ProjectSession, writingFunctions: string[]) {
    [this.#session, this.#writingFunctions] = [session, writingFunctions];
  }

  serviceOf(node: string): string {
    return this.#session.find(node)?.service || node;
  }

  /** What the smoke test runs with `compose run` or `docker run` is a client, as the test itself is. */
  callerAt(address: string): ReturnType<Network['callerAt']> {
    const { containers } = this.#session;
    const caller = containers.find(
      ({ container }) => container.addresses.includes(address) && !container.oneOff && container.facts.service !== '',
    );
    if (caller === undefined) return null;
    const replicas = containers.filter(({ container }) => container.service === caller.container.service);
    return { node: caller.node, ...(replicas.length > 1 && { replica: replicas.indexOf(caller) }) };
  }

  isIgnored(address: string): boolean {
    return this.#session.taps.ignoredAddresses.has(address);
  }

  async open(listener: GateListener): Promise<void> {
    const { containers, taps } = this.#session;
    const serverPorts = [...new Set(containers.flatMap(({ node }) => taps.listeningPorts(node) ?? []))];
    await Promise.all(
      containers.map(async ({ node, container }) => {
        const tap = await taps.tapOf(node)?.catch(() => undefined);
        if (tap === undefined || this.#gated.get(node) === tap) return;
        listener.onOpen(node);
        const except = [...container.addresses, ...taps.ignoredAddresses];
        await tap.gate({ except, serverPorts, writingFunctions: this.#writingFunctions }, (event) =>
          listener.onEvent(node, event, (id, verdict) => tap.decide(id, verdict)),
        );
        this.#gated.set(node, tap);
      }),
    );
  }

  close(): Promise<void> {
    const closing = this.#onEachTap((tap) => tap.gate(null, () => undefined));
    this.#gated.clear();
    return closing;
  }

  /** A tap reports reads in batches, and any response ends its batch. */
  flush(): Promise<void> {
    return this.#onEachTap((tap) => tap.isListening());
  }

  holdRead(name: string | null): Promise<void> {
    return this.#onEachTap((tap) => tap.holdRead(name));
  }

  /** A tap that has exited holds nothing, so its failure is ignored. */
  async #onEachTap(call: (tap: Tap) => Promise<unknown>): Promise<void> {
    await Promise.allSettled([...this.#gated.values()].map(async (tap) => call(tap)));
  }

  /** The fault goes straight to the taps, because `faults.inject` waits seconds for traffic by which to measure it. */
  async delay<Result>(
    links: readonly Link[],
    delayMs: number,
    work: (isComplete: boolean) => Promise<Result>,
  ): Promise<Result> {
    const session = this.#session;
    const id = `sandbox-delay-${randomUUID()}`;
    const effects = [{ kind: 'delay', delayMs, jitterMs: 0 } as const];
    const delayed: Tap[] = [];
    let applied = 0;
    const apply = async ({ node, direction, peers }: Link): Promise<void> => {
      const tap = await session.taps.tapOf(node);
      if (tap === null && session.find(node)?.state !== 'running') return;
      if (tap === null) throw new Error(`the traffic of ${node} cannot be delayed`);
      const addresses = peers.flatMap((peer) => session.find(peer)?.addresses ?? []);
      delayed.push(tap);
      await tap.apply({ id, direction, peers: addresses, effects, forMs: LEASE_MS });
      applied += 1;
    };
    try {
      // An earlier fault may have crashed a worker, which then has no traffic to delay.
      for (const link of links)
        await apply(link).catch((error: unknown) => {
          if (toOrreryError(error).code !== 'container-gone') throw error;
        });
      return await work(applied === links.length);
    } finally {
      await Promise.allSettled(delayed.map((tap) => tap.heal(id)));
    }
  }
}
