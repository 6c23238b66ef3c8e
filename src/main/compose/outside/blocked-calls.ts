/** Names the hosts outside the project that a copy has tried to call. */
import { OutsideCalls, type OutsideCall } from '#core/compose/outside/outside-calls.ts';
import { message, type ResilienceMessage } from '#core/compose/resilience/message.ts';
import type { ProjectSession } from '../project/project-session.ts';
import { insideAddresses } from './members.ts';

export class BlockedCalls implements Disposable {
  readonly #stopWatching: () => void;
  readonly #session: ProjectSession;
  readonly #calls: OutsideCalls;
  readonly #lookups: ReadonlyMap<string, number> | null;

  /** `lookups` has the name server's counts by `address host`; null if the copy may call the outside. */
  constructor(session: ProjectSession, lookups: ReadonlyMap<string, number> | null) {
    [this.#session, this.#lookups] = [session, lookups];
    this.#calls = new OutsideCalls(() => insideAddresses(session));
    this.#stopWatching = session.taps.watchFlows((node, flows) => {
      if (lookups !== null) this.#calls.add(session.find(node)?.service || node, flows);
    });
  }

  [Symbol.dispose](): void {
    this.#stopWatching();
  }

  /** All so far. A host has no port if only its lookup was seen, as before a container has its tap. */
  get list(): OutsideCall[] {
    const calls = this.#calls.list;
    for (const [key, count] of this.#lookups ?? []) {
      const [address = '', host = ''] = key.split(' ');
      const service = this.#serviceAt(address);
      const known = calls.find((call) => call.service === service && call.host.replace(/:\d+$/, '') === host);
      if (known === undefined) calls.push({ service, host, calls: count });
      else known.calls += count;
    }
    return calls;
  }

  get notes(): ResilienceMessage[] {
    return this.list.map(({ service, host }) => message('resilience.copy.blocked', { service, host }));
  }

  /** A one-off container may have gone before its address was known. */
  #serviceAt(address: string): string {
    const { containers, taps } = this.#session;
    const owner = containers.find(({ node }) => taps.addressesOf([node]).includes(address));
    return owner?.container.service ?? 'A container';
  }
}
