/**
 * Runs a tap, a sidecar in one container's network namespace that reports the container's traffic and injects faults.
 */
import { TAP_REPORT_INTERVAL_MS, type TapListener } from '../protocol/tap.ts';
import { CaptureCorrections } from './capture-corrections.ts';
import { PacketFaultInjector } from './packet-fault-injector.ts';
import { PacketReader } from './packet-reader.ts';
import { serveCommands, send } from './panel-channel.ts';
import { hasNetwork, readSockets } from './proc-net.ts';
import { ownPorts, socketTable } from './socket-table.ts';
import { Traffic } from './traffic-core.ts';

const SOCKETS_INTERVAL_MS = 1_000;
/** Report interval while there is no traffic. */
const QUIET_INTERVAL_MS = 1_000;

export function tapContainer(): void {
  const traffic = new Traffic();
  const corrections = new CaptureCorrections(traffic);
  const reader = new PacketReader('network', (packet, weight) => corrections.add(packet, weight));
  reader.onSample = () => traffic.changeSample();
  reader.wholePorts = () => traffic.wholePorts;
  const injector = new PacketFaultInjector((held) => traffic.directionOf(held), corrections);
  reader.beforeRead = () => injector.drain();
  reader.afterRead = (atMs) => corrections.flush(atMs * 1_000);
  const hadNetwork = hasNetwork();
  let reportedAtMs = Date.now();
  let listeners: TapListener[] = [];
  let loopbackPorts: number[] = [];

  function scanSockets(): void {
    const rows = readSockets();
    const table = socketTable(rows);
    traffic.setSockets(table);
    ({ listeners } = table);
    loopbackPorts = ownPorts(rows);
    // The network device disappears when the observed container stops.
    if (hadNetwork && !hasNetwork()) send({ type: 'end' }, () => process.exit(0));
  }

  function report(): void {
    const atMs = Date.now();
    const isDue = traffic.hasTraffic || atMs - reportedAtMs >= QUIET_INTERVAL_MS;
    // Backpressure: skip the report while stdout is full. The counts carry over to the next report.
    if (!isDue || process.stdout.writableNeedDrain) return;
    reportedAtMs = atMs;
    const flows = traffic.take(atMs * 1_000);
    const missed = reader.takeMissed();
    send({
      type: 'report',
      atMs,
      flows,
      failedHosts: traffic.lookups.take(atMs * 1_000),
      listeners,
      ownPorts: loopbackPorts,
      sampledOneIn: reader.sample.oneIn,
      missed,
      faults: injector.states(),
      ...(traffic.log.isOn && traffic.log.take(atMs * 1_000)),
    });
  }

  scanSockets();
  setInterval(report, TAP_REPORT_INTERVAL_MS);
  setInterval(scanSockets, SOCKETS_INTERVAL_MS);
  serveCommands(
    (command) => {
      if (command.type === 'count-rules') return injector.countRules();
      if (command.type === 'probe') injector.probe();
      else if (command.type === 'apply') injector.apply(command.fault);
      else if (command.type === 'heal') injector.heal(command.id);
      else if (command.type === 'requests') {
        traffic.log.switch(command.isOn, command.salt);
        reader.follow(command.isOn);
      }
      return undefined;
    },
    () => injector.close(),
  );
}
