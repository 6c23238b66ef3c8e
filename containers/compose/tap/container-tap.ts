/**
 * Runs a tap, a sidecar in one container's network namespace that reports the container's traffic and injects faults.
 */
import {
  TAP_REPORT_INTERVAL_MS,
  type TapCommand,
  type TapListener,
  type TapRuleCounts,
} from '../../shared/protocol/tap.ts';
import { CAPTURE_LAG_US, CaptureCorrections } from './capture-corrections.ts';
import { addDefaultRoute } from './default-route.ts';
import { Learner } from './learner.ts';
import { PacketFaultInjector } from './packet-fault-injector.ts';
import { PacketReader } from './packet-reader.ts';
import { send, sendSoon, serveCommands } from './panel-channel.ts';
import { hasNetwork, readSockets, socketCounts } from './proc-net.ts';
import { isReachable, ownPorts, socketTable } from './socket-table.ts';
import { SocketWatch } from './socket-watch.ts';
import { Traffic } from './traffic-core.ts';

/** Interval of reports while there is no traffic, and of checks for new sockets. */
const QUIET_INTERVAL_MS = 1_000;

class ContainerTap {
  readonly #traffic = new Traffic();
  readonly #sockets = new SocketWatch();
  readonly #corrections = new CaptureCorrections(this.#traffic);
  readonly #injector = new PacketFaultInjector((held) => this.#traffic.directionOf(held), this.#corrections);
  readonly #reader = new PacketReader('network', (packet, weight) => {
    this.#corrections.add(packet, weight);
    this.#reportSoon();
  });
  readonly #hadNetwork = hasNetwork();
  #learner: Learner | null = null;
  #listeners: TapListener[] = [];
  #ownPorts: number[] = [];
  /** The socket counts at the last successful check for a listener. An exit changes them. */
  #listeningCounts: string | null = null;
  #reportedAtMs = performance.now();
  /** Set while captured packets wait for their report. */
  #busyReport: NodeJS.Timeout | null = null;

  constructor() {
    this.#traffic.sockets = this.#sockets;
    this.#reader.onSample = () => this.#traffic.changeSample();
    this.#reader.wholePorts = () => this.#traffic.wholePorts;
    this.#reader.beforeRead = () => this.#injector.drain();
    this.#checkSockets();
    setInterval(() => {
      this.#checkSockets();
      if (this.#busyReport === null && this.#msUntilReport() === 0) this.#report();
    }, QUIET_INTERVAL_MS);
  }

  execute(command: TapCommand): TapRuleCounts | undefined {
    if (command.type === 'count-rules') return this.#injector.countRules();
    if (command.type === 'probe') this.#injector.probe();
    else if (command.type === 'check-listening') this.#checkListening();
    else if (command.type === 'apply') this.#injector.apply(command.fault);
    else if (command.type === 'heal') this.#injector.heal(command.id);
    else if (command.type === 'gate')
      this.#injector.setGate(command.scope, command.salt, (event, mayWait) =>
        (mayWait ? sendSoon : send)({ type: 'gated', event }),
      );
    else if (command.type === 'route') addDefaultRoute(command.nextHops);
    else if (command.type === 'hold-read') this.#injector.holdRead(command.name);
    else if (command.type === 'verdict') this.#injector.decideCall(command.id, command.verdict);
    else if (command.type === 'requests') {
      this.#traffic.log.switch(command.isOn, command.salt);
      this.#reader.follow(command.isOn);
    } else if (command.type === 'learn') {
      this.#learner?.close();
      // If the new one cannot be created, the closed one must not remain.
      this.#learner = null;
      if (command.scope !== null) this.#learner = new Learner(command.scope);
    }
    return undefined;
  }

  async close(): Promise<void> {
    this.#injector.close();
    if (!this.#traffic.log.isOn) return;
    // The last requests of a container show whether it finished them.
    await new Promise((resolve) => setTimeout(resolve, CAPTURE_LAG_US / 1_000));
    this.#report();
  }

  #checkListening(): void {
    const counts = socketCounts();
    if (counts === this.#listeningCounts) return;
    this.#listeningCounts = isReachable(readSockets()) ? counts : null;
    if (this.#listeningCounts === null) throw new Error('no port is open');
  }

  #msUntilReport(): number {
    return Math.max(0, this.#reportedAtMs + TAP_REPORT_INTERVAL_MS - performance.now());
  }

  #checkSockets(): void {
    // The network device disappears when the observed container stops.
    if (this.#hadNetwork && !hasNetwork()) {
      this.#report();
      send({ type: 'end' }, () => process.exit(0));
    }
    if (!this.#sockets.isDue(socketCounts(), performance.now())) return;
    const cpuBefore = process.cpuUsage();
    const rows = readSockets();
    // Only the kernel's time: the first parse also includes compilation.
    this.#sockets.noteScanCost(process.cpuUsage(cpuBefore).system / 1_000);
    const table = socketTable(rows);
    this.#traffic.setSockets(table);
    this.#listeners = table.listeners;
    this.#ownPorts = ownPorts(rows);
  }

  #reportSoon(): void {
    this.#busyReport ??= setTimeout(() => {
      this.#report();
      this.#busyReport = null;
      if (this.#traffic.hasTraffic) this.#reportSoon();
    }, this.#msUntilReport());
  }

  #report(): void {
    this.#reportedAtMs = performance.now();
    // Backpressure: skip the report while stdout is full. The counts carry over to the next report.
    if (process.stdout.writableNeedDrain) return;
    const atMs = Date.now();
    const [traffic, atUs] = [this.#traffic, atMs * 1_000];
    this.#reader.read();
    this.#corrections.flush(atUs);
    send({
      type: 'report',
      atMs,
      flows: traffic.take(atUs),
      failedHosts: traffic.lookups.take(atUs),
      listeners: this.#listeners,
      ownPorts: this.#ownPorts,
      sampledOneIn: this.#reader.sample.oneIn,
      missed: this.#reader.takeMissed(),
      faults: this.#injector.states(),
      ...(traffic.log.isOn && traffic.log.take(atUs)),
    });
  }
}

export function tapContainer(): void {
  const tap = new ContainerTap();
  serveCommands(
    (command) => tap.execute(command),
    () => tap.close(),
  );
}
