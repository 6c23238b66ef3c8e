/**
 * Executes fault commands on a node: sets and removes rules in its in-process fault injector (the shim), and measures
 * their effect with pings and test writes.
 */
import type {
  FaultResponse,
  NodeFaultCommand,
  FaultRequest,
  PingReport,
  RuleReport,
} from '../../shared/protocol/faults.ts';
import { exhaustive } from '../../shared/protocol/step.ts';
import { PING } from './frames/connection.ts';
import type { FaultShim, RuleState } from './fault-shim.ts';
import type { Clock, Disk } from './ports.ts';

/** Size of each write that measures disk latency. It is about the size of a small record's log entry. */
const SYNCED_BYTES = 1_024;

export type NodeFaults = { execute(command: NodeFaultCommand): Promise<FaultResponse> };

/** Creates a node's fault command executor. `folder` is the node's data folder, or null if it stores nothing. */
export function createNodeFaults(options: {
  shim: FaultShim;
  clock: Clock;
  disk: Disk;
  folder: string | null;
}): NodeFaults {
  const { shim, clock, disk, folder } = options;
  const empty: FaultResponse = { rules: [], past: [], heard: [], pings: [], syncsMs: [] };
  const report = (state: RuleState): RuleReport => reportOf(state, clock.monotonicMs());
  const ruleListing = (): FaultResponse => ({
    ...empty,
    rules: shim.active().map(report),
    past: shim.past().map(report),
    heard: [...shim.connections.receivedFrom].map(([peer, pings]) => ({ peer, pings })),
  });
  return {
    async execute(command) {
      switch (command.do) {
        case 'set':
          for (const rule of command.rules) shim.set(ruleOf(rule, clock.monotonicMs()));
          return ruleListing();
        case 'heal':
          shim.heal(command.fault);
          return ruleListing();
        case 'list':
          return ruleListing();
        case 'ping':
          return { ...empty, pings: await Promise.all(command.peers.map((peer) => ping(peer, command, shim, clock))) };
        case 'sync':
          return { ...empty, ...(folder !== null && (await testWrites(command.count, folder, disk, clock))) };
        default:
          return exhaustive(command);
      }
    },
  };
}

function ruleOf({ forMs, ...rule }: FaultRequest, nowMs: number) {
  return { ...rule, endsAtMs: nowMs + forMs };
}

function reportOf({ rule: { endsAtMs, ...rule }, counts }: RuleState, nowMs: number): RuleReport {
  return { ...rule, leftMs: Math.max(0, endsAtMs - nowMs), in: { ...counts.in }, out: { ...counts.out } };
}

/** Sends `count` evenly spaced pings, each over whichever connection is open at the time. */
async function ping(
  peer: string,
  { count, spacingMs, timeoutMs }: Extract<NodeFaultCommand, { do: 'ping' }>,
  shim: FaultShim,
  clock: Clock,
): Promise<PingReport> {
  const pingReport: PingReport = { peer, connected: false, sent: 0, roundTripsMs: [] };
  const replies: Promise<unknown>[] = [];
  for (let sent = 0; sent < count; sent += 1) {
    if (sent > 0) await new Promise<void>((resolve) => clock.after(spacingMs, resolve));
    const connection = shim.connections.to(peer);
    if (connection === null) continue;
    pingReport.connected = true;
    pingReport.sent += 1;
    const fromMs = clock.monotonicMs();
    replies.push(
      connection.request({ t: PING }, { timeoutMs }).then(
        () => pingReport.roundTripsMs.push(clock.monotonicMs() - fromMs),
        // A lost ping is a result, not an error.
        () => null,
      ),
    );
  }
  await Promise.all(replies);
  return pingReport;
}

/** Makes small writes durable on the disk that the node uses, and measures how long each takes. */
async function testWrites(
  count: number,
  folder: string,
  disk: Disk,
  clock: Clock,
): Promise<Pick<FaultResponse, 'syncsMs' | 'refusedWrites'>> {
  const path = `${folder}/sync-measure`;
  const file = await disk.openForAppend(path);
  const syncsMs: number[] = [];
  let refusedWrites = 0;
  try {
    for (let done = 0; done < count; done += 1) {
      const fromMs = clock.monotonicMs();
      try {
        await file.write(new Uint8Array(SYNCED_BYTES));
        await file.sync();
        syncsMs.push(clock.monotonicMs() - fromMs);
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'ENOSPC') throw error;
        refusedWrites += 1;
      }
    }
  } finally {
    await file.close();
    await disk.remove(path);
  }
  return { syncsMs, refusedWrites };
}
