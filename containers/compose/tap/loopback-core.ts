/**
 * Attributes loopback traffic to containers on the host network. These containers share one address, so each end of a
 * connection is identified by the owner of its socket. Each container gets its own `Traffic` object, which tells peers
 * apart by address. So packets are rewritten with a pseudo-address for each container (`0.0.0.N`), and reports convert
 * that address back to the container id. Pure.
 */
import { MACHINE, type TapFlow, type TapListener, type TapReport } from '../../shared/protocol/tap.ts';
import { ACK, SYN, TCP, UDP, type Packet } from './packet.ts';
import { isEstablished, isListening, type SocketRows } from './socket-table.ts';
import { Traffic } from './traffic-core.ts';

/** Returns the container that owns a socket, or null if a host process owns it. */
export type OwnerOf = (inode: number) => string | null;

type Report = { container: string; flows: TapFlow[]; listeners: TapListener[] } & Pick<
  TapReport,
  'failedHosts' | 'requests' | 'requestsLeftOut'
>;
/** The containers at both ends of a connection; null for a host process or an unknown owner. */
type Ends = { callee: string | null; caller: string | null };

const CONNECTIONS_MAX = 10_000;
const UDP_PORTS = 65_536;
/** Packs a transport and two ports into one number. A listener's key has `from` 0. */
const keyOf = (transport: number, from: number, to: number) =>
  ((transport === UDP ? UDP_PORTS : 0) + from) * 65_536 + to;

export class LoopbackTraffic {
  #traffic = new Map<string, Traffic>();
  /** Container ids. A container's index in this list serves as its pseudo-address; index 0 is the host. */
  #containerIds: string[] = [MACHINE];
  /** The container that owns each connected TCP socket, by local and peer port. */
  #socketOwners = new Map<number, string | null>();
  /** The container that listens on each port; null for a host process. */
  #listenerOwners = new Map<number, string | null>();
  #listeners = new Map<string, TapListener[]>();
  #ends = new Map<number, Ends>();
  #isLogging = false;
  #salt = '';

  watch(containers: readonly string[]): void {
    for (const existing of this.#traffic.keys()) if (!containers.includes(existing)) this.#traffic.delete(existing);
    for (const container of containers) {
      if (this.#traffic.has(container)) continue;
      const traffic = new Traffic();
      traffic.log.switch(this.#isLogging, this.#salt);
      this.#traffic.set(container, traffic);
    }
  }

  get containers(): ReadonlySet<string> {
    return new Set(this.#traffic.keys());
  }

  get wholePorts(): number[] {
    return [...new Set([...this.#traffic.values()].flatMap((traffic) => traffic.wholePorts))];
  }

  /** Turns logging of individual requests on or off. */
  logRequests(isOn: boolean, salt: string): void {
    this.#salt = salt;
    this.#isLogging = isOn;
    for (const traffic of this.#traffic.values()) traffic.log.switch(isOn, salt);
  }

  changeSample(): void {
    for (const traffic of this.#traffic.values()) traffic.changeSample();
  }

  /** Rebuilds, from the socket table, which container owns each port and which connections are open. */
  setSockets({ tcp, udp }: SocketRows, ownerOf: OwnerOf): void {
    this.#socketOwners.clear();
    this.#listenerOwners.clear();
    this.#listeners.clear();
    for (const row of tcp) {
      const owner = ownerOf(row.inode);
      if (isListening(row)) this.#listen('tcp', row.port, owner);
      else if (owner !== null) this.#socketOwners.set(keyOf(TCP, row.port, row.peerPort), owner);
    }
    for (const { port, inode } of udp) this.#listen('udp', port, ownerOf(inode));
    // Forget connections with an unknown owner, so that they are resolved again from the new socket table.
    for (const [key, { caller, callee }] of this.#ends) if (!caller || !callee) this.#ends.delete(key);
    const connections = Map.groupBy(tcp.filter(isEstablished), ({ port, peerPort }) => this.#serverOf(port, peerPort));
    for (const [container, traffic] of this.#traffic) {
      const inbound = (connections.get(container) ?? []).flatMap(({ port, peerPort }) => {
        const { caller } = this.#endsOf(TCP, peerPort, port);
        const peer = `0.0.0.${this.#addressOf(caller)}`;
        return caller === container ? [] : [{ direction: 'in' as const, peer, port }];
      });
      traffic.setSockets({ listeners: this.#listeners.get(container) ?? [], connections: inbound });
    }
  }

  /**
   * Attributes a packet to the callee's container. If the callee is a host process, uses the caller's container
   * instead. Rewrites the packet as that container would see it. The loopback device shows each packet twice, so pass
   * only the outgoing copy.
   */
  add(packet: Packet, weight: number): void {
    const { transport, localPort: source, peerPort: destination, flags } = packet;
    const isOpening = transport === TCP && (flags & (SYN | ACK)) === SYN;
    const isToCallee = isOpening || this.#isToCallee(transport, source, destination);
    const [callerPort, calleePort] = isToCallee ? [source, destination] : [destination, source];
    // A new connection may reuse the ports of an old one that had other owners.
    if (isOpening) this.#ends.delete(keyOf(transport, callerPort, calleePort));
    const ends = this.#endsOf(transport, callerPort, calleePort);
    // Skip traffic within one container, or between two host processes.
    if (ends.caller === ends.callee) return;
    const observed = ends.callee ?? ends.caller ?? '';
    const isCalleeObserved = ends.callee !== null;
    packet.isOutgoing = isCalleeObserved ? !isToCallee : isToCallee;
    packet.localPort = isCalleeObserved ? calleePort : callerPort;
    packet.peerPort = isCalleeObserved ? callerPort : calleePort;
    packet.peer = isCalleeObserved ? this.#addressOf(ends.caller) : 0;
    this.#traffic.get(observed)?.add(packet, weight);
  }

  /** Returns and resets the counts of each container. */
  take(nowUs: number): Report[] {
    return [...this.#traffic].map(([container, traffic]) => {
      const nameOf = (address: string) => this.#containerIds[Number(address.split('.')[3])] ?? MACHINE;
      const flows = traffic.take(nowUs).map((flow) => ({ ...flow, peer: nameOf(flow.peer) }));
      const failedHosts = traffic.lookups.take(nowUs);
      const listeners = this.#listeners.get(container) ?? [];
      if (!traffic.log.isOn) return { container, flows, failedHosts, listeners };
      const { requests, requestsLeftOut } = traffic.log.take(nowUs);
      const named = requests.map((request) => ({ ...request, peer: nameOf(request.peer) }));
      return { container, flows, failedHosts, listeners, requests: named, requestsLeftOut };
    });
  }

  #listen(transport: 'tcp' | 'udp', port: number, owner: string | null): void {
    const key = keyOf(transport === 'tcp' ? TCP : UDP, 0, port);
    this.#listenerOwners.set(key, owner ?? this.#listenerOwners.get(key) ?? null);
    if (owner === null) return;
    const ownerListeners = this.#listeners.get(owner) ?? [];
    if (!ownerListeners.some((existing) => existing.transport === transport && existing.port === port))
      this.#listeners.set(owner, [...ownerListeners, { transport, port }]);
  }

  /** Returns the server's container if `port` is the listening end of the connection; otherwise null. */
  #serverOf(port: number, peerPort: number): string | null {
    const isCallee = this.#listenerOwners.has(keyOf(TCP, 0, port));
    return isCallee ? this.#endsOf(TCP, peerPort, port).callee : null;
  }

  /** Whether a packet between these ports goes from the caller to the callee, which is the end that listens. */
  #isToCallee(transport: number, source: number, destination: number): boolean {
    const isFromListener = this.#listenerOwners.has(keyOf(transport, 0, source));
    const isToListener = this.#listenerOwners.has(keyOf(transport, 0, destination));
    // If both ports are bound, as with UDP, or neither is, assume that the caller has the higher port.
    return isFromListener === isToListener ? destination < source : isToListener;
  }

  /** Finds the containers at both ends of a connection, and caches the result. */
  #endsOf(transport: number, callerPort: number, calleePort: number): Ends {
    const key = keyOf(transport, callerPort, calleePort);
    const existing = this.#ends.get(key);
    if (existing !== undefined) return existing;
    const ownerAt = (port: number, peerPort: number) =>
      this.#socketOwners.get(keyOf(transport, port, peerPort)) ??
      this.#listenerOwners.get(keyOf(transport, 0, port)) ??
      null;
    const ends = { callee: ownerAt(calleePort, callerPort), caller: ownerAt(callerPort, calleePort) };
    if (this.#ends.size >= CONNECTIONS_MAX) this.#ends.clear();
    this.#ends.set(key, ends);
    return ends;
  }

  #addressOf(container: string | null): number {
    if (container === null) return 0;
    const existing = this.#containerIds.indexOf(container);
    return existing === -1 ? this.#containerIds.push(container) - 1 : existing;
  }
}
