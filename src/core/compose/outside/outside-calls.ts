/** Counts the calls that leave a project, from the reports of its taps. Pure. */
import type { TapFlow, TapProtocol } from '#protocol/tap.ts';

/** `host` is a name or an address, with the port. */
export type OutsideCall = { service: string; host: string; calls: number };
type Count = Pick<TapFlow, 'peer' | 'protocol' | 'requests' | 'opened'> & Omit<OutsideCall, 'calls'>;

const DNS_PORT = 53;
/** Here one call, such as a mail, can be a dialogue of many messages. New connections are the better measure. */
const OPAQUE: readonly TapProtocol[] = ['tcp', 'tls'];

export class OutsideCalls {
  readonly #insideAddresses: () => readonly string[];
  readonly #counts = new Map<string, Count>();

  constructor(insideAddresses: () => readonly string[]) {
    this.#insideAddresses = insideAddresses;
  }

  add(service: string, flows: readonly TapFlow[]): void {
    for (const { direction, group, peer, peerName, port, protocol, ...flow } of flows) {
      const [requests, opened] = [flow.requests - flow.pushed, flow.opened + flow.refused];
      if (direction === 'in' || group !== null || port === DNS_PORT || requests + opened === 0) continue;
      const host = `${peerName ?? (peer.includes(':') ? `[${peer}]` : peer)}:${port}`;
      const key = `${service} ${peer} ${port}`;
      const before = this.#counts.get(key) ?? { requests: 0, opened: 0 };
      this.#counts.set(key, {
        service,
        host,
        peer,
        protocol,
        requests: before.requests + requests,
        opened: before.opened + opened,
      });
    }
  }

  /** Addresses are looked up only now, because a container can be called before Orrery knows its address. */
  get list(): OutsideCall[] {
    const inside = this.#insideAddresses();
    const outside = [...this.#counts.values()].filter(({ peer }) => !inside.includes(peer));
    return [...Map.groupBy(outside, ({ service, host }) => `${service} ${host}`).values()].map((counts) => {
      const [{ service, host }] = counts as [Count];
      return { service, host, calls: counts.reduce((sum, count) => sum + callsOf(count), 0) };
    });
  }

  clear(): void {
    this.#counts.clear();
  }
}

const callsOf = ({ protocol, requests, opened }: Count): number =>
  OPAQUE.includes(protocol) && opened > 0 ? opened : Math.max(requests, opened);
