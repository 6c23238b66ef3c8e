/** Tracks the host names that the observed container resolves, or fails to. Pure. */
import { DNS_PORT, lookupIn } from './decoders/dns.ts';
import { UDP, type Packet } from './packet.ts';
import { addressOf } from './socket-table.ts';

/**
 * Address of Docker's embedded DNS server (127.0.0.11). The server forwards queries from the host's network, where the
 * tap cannot see them. Failed lookups are visible only in its responses on loopback.
 */
export const DOCKER_DNS = 0x7f00_000b;

/** Time to let a resolver finish trying A, AAAA and its search domains. */
const SETTLED_US = 500_000;
const NAMES_MAX = 100;
const ADDRESSES_MAX = 1_000;
/** A DNS label can hold any bytes, and these names are printed. */
const HOST_NAME = /^[\w.-]{1,253}$/;

export class Lookups {
  /** Time of the first response for each name, and whether any response succeeded. */
  readonly #names = new Map<string, { sinceUs: number; isFound: boolean }>();
  readonly #namesByAddress = new Map<string, string>();

  nameOf(address: string): string | undefined {
    return this.#namesByAddress.get(address);
  }

  /** Records a DNS response. */
  observe({ transport, isOutgoing, peer, peerPort, bytes, payloadStart, payloadEnd, atUs }: Packet): void {
    if (transport !== UDP || isOutgoing || (peerPort !== DNS_PORT && peer !== DOCKER_DNS)) return;
    const lookup = lookupIn(bytes, payloadStart, payloadEnd);
    if (lookup === null) return;
    const { host, isFound, addresses } = lookup;
    if (this.#namesByAddress.size >= ADDRESSES_MAX) this.#namesByAddress.clear();
    if (HOST_NAME.test(host)) for (const address of addresses) this.#namesByAddress.set(addressOf(address), host);
    const existing = this.#names.get(host);
    if (existing !== undefined) existing.isFound ||= isFound;
    else if (this.#names.size < NAMES_MAX) this.#names.set(host, { sinceUs: atUs, isFound });
  }

  /** Returns and forgets the names whose lookups have all failed. */
  take(nowUs: number): string[] {
    const failed: string[] = [];
    for (const [name, { sinceUs, isFound }] of this.#names) {
      if (nowUs - sinceUs < SETTLED_US) continue;
      const names = [...this.#names.keys()];
      // Resolvers also try a name with search domains appended, such as `db.lan` for `db`. Report only the short name,
      // and only if every variant failed.
      const hasSearchDomain = names.some((other) => name.startsWith(`${other}.`));
      const variants = names.filter((other) => other.startsWith(`${name}.`));
      const isFoundSomewhere = isFound || variants.some((other) => this.#names.get(other)?.isFound === true);
      if (!isFoundSomewhere && !hasSearchDomain) failed.push(name);
      for (const variant of [name, ...variants]) this.#names.delete(variant);
    }
    return failed;
  }
}
