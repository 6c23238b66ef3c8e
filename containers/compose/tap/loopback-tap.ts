/**
 * A tap on the host's loopback device, for containers on the host network. It attributes each packet to a container by
 * looking up which process owns the socket. It cannot inject faults.
 */
import { TAP_REPORT_INTERVAL_MS } from '../../shared/protocol/tap.ts';
import { LoopbackTraffic } from './loopback-core.ts';
import { PacketReader } from './packet-reader.ts';
import { ACK, SYN, TCP, type Packet } from './packet.ts';
import { serveCommands, send } from './panel-channel.ts';
import { readSockets } from './proc-net.ts';
import { SocketOwners } from './socket-owners.ts';

const SCAN_INTERVAL_MS = 1_000;
/**
 * Each new connection triggers a socket scan to find its container. This is the minimum interval between those scans.
 */
const SCAN_INTERVAL_MS_MIN = 15;
/**
 * Number of times the capture buffer is read per sampling window. More than one, so that a short connection is seen
 * while its socket still exists.
 */
const READS_PER_WINDOW = 2;

export function tapLoopback(): void {
  const traffic = new LoopbackTraffic();
  const owners = new SocketOwners();
  let scannedAtMs = 0;

  function scanSockets(): void {
    owners.update();
    traffic.setSockets(readSockets(), owners.ownerOf);
    scannedAtMs = performance.now();
  }

  function onPacket(packet: Packet, weight: number): void {
    // The loopback device shows every packet twice, as outgoing and as incoming.
    if (!packet.isOutgoing) return;
    const isOpening = packet.transport === TCP && (packet.flags & (SYN | ACK)) === SYN;
    if (isOpening && performance.now() - scannedAtMs > SCAN_INTERVAL_MS_MIN) scanSockets();
    traffic.add(packet, weight);
  }

  function report(): void {
    // Backpressure: skip the report while stdout is full. The counts carry over to the next report.
    if (process.stdout.writableNeedDrain) return;
    const atMs = Date.now();
    const missed = reader.takeMissed();
    for (const containerReport of traffic.take(atMs * 1_000))
      send({ type: 'report', atMs, ...containerReport, sampledOneIn: reader.sample.oneIn, missed, faults: [] });
  }

  const reader = new PacketReader('loopback', onPacket, READS_PER_WINDOW);
  reader.onSample = () => traffic.changeSample();
  reader.wholePorts = () => traffic.wholePorts;
  setInterval(report, TAP_REPORT_INTERVAL_MS);
  setInterval(() => {
    owners.findProcesses(traffic.containers);
    scanSockets();
  }, SCAN_INTERVAL_MS);
  serveCommands(
    (command) => {
      if (command.type === 'requests') {
        reader.follow(command.isOn);
        return traffic.logRequests(command.isOn, command.salt);
      }
      if (command.type !== 'watch') throw new Error('connections over loopback can be watched, not disturbed');
      traffic.watch(command.containers);
      owners.findProcesses(traffic.containers);
      scanSockets();
    },
    () => undefined,
  );
}
