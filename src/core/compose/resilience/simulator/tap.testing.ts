/** Reports simulated traffic as the taps would: late, and without what the protocol hides. */
import type { Call, KnownConnection } from '../recording/events.ts';
import type { Message, Reply } from './network.testing.ts';
import type { World } from './world.testing.ts';

const PORT = 8_000;
/** A call that is still in flight after this long is reported so. */
const WAITING_MS = 1_000;
const REPORT_MS = 500;

/** Reports the end of a call. Only the first end counts. With the outcome `waiting`, it only adds the details. */
export type EndReport = (reply: Reply, details?: Pick<Call, 'isCut' | 'isUnserved' | 'isStalled'>) => void;
type Link = Pick<Call, 'from' | 'to'>;

export class Tap {
  readonly #world: World;
  readonly #connections = new Map<string, KnownConnection>();
  #lastId = 0;

  constructor(world: World) {
    this.#world = world;
  }

  /** Reports a call as one end sees it. `details` replace what the message shows. */
  begin(message: Message, seenBy: Call['seenBy'], details: Partial<Call> = {}): EndReport {
    const { clock, inbox, machine } = this.#world;
    const { from, step, socket, own, cause } = message;
    const protocol = this.#protocolOf(step.to);
    const call: Call = {
      id: ++this.#lastId,
      from,
      to: step.to,
      port: PORT,
      seenBy,
      protocol,
      callerPort: socket.port,
      outcome: 'waiting',
      startMs: clock.nowMs,
      endMs: null,
      ...(details.command === null ? { command: null } : contentOf(message, protocol)),
      ...(own !== undefined && { own }),
      ...(cause && this.#world.modelOf(own === undefined ? from : step.to).isTraced && { trace: cause.id }),
      ...details,
    };
    const emit = (one: Call): number => inbox.push({ type: 'calls', atMs: clock.nowMs, calls: [one], lost: [] });
    if (call.to === step.to) this.connection(call);
    let hasEnded = false;
    clock.after(WAITING_MS, () => hasEnded || emit(call));
    return (reply, more) => {
      if (hasEnded || reply.outcome === 'timeout') return;
      Object.assign(call, more);
      if (reply.outcome === 'waiting') return;
      hasEnded = true;
      const ended = { ...call, endMs: clock.nowMs, ...resultOf(reply.outcome, reply.status, protocol) };
      clock.after(REPORT_MS * machine.random(), () => emit(ended));
    };
  }

  /** Reports a connection when it is first seen, and whenever it changes. */
  connection({ from, to }: Link, changes: Partial<KnownConnection> = {}): void {
    const known = this.#connections.get(`${from} ${to}`);
    if (known && Object.entries(changes).every(([key, value]) => known[key as keyof KnownConnection] === value)) return;
    const usual = { isOpen: true, hasServed: true, hasFailed: false, hasPushed: false };
    const connection = { from, to, port: PORT, protocol: this.#protocolOf(to), ...usual, ...known, ...changes };
    this.#connections.set(`${from} ${to}`, connection);
    this.#world.inbox.push({ type: 'connection', atMs: this.#world.clock.nowMs, connection });
  }

  /** Counts a message that `to` pushes to its subscriber `from`. */
  pushed({ from, to }: Link): void {
    const { clock, inbox } = this.#world;
    this.connection({ from, to }, { hasPushed: true });
    clock.after(REPORT_MS - (clock.nowMs % REPORT_MS), () =>
      inbox.push({ type: 'messages', atMs: clock.nowMs, from, to, port: PORT, flow: 'pushed', count: 1 }),
    );
  }

  #protocolOf(service: string): Call['protocol'] {
    return this.#world.modelOf(service).protocol ?? 'http';
  }
}

function contentOf({ step, socket }: Message, protocol: Call['protocol']): Pick<Call, 'command' | 'write' | 'hash'> {
  const { command, write } = step;
  if (protocol === 'tls') return { command: null };
  if (step.isPrepared && socket.predatesCapture) return { command: '?' };
  // Every gRPC call is a POST, whatever it does.
  if (protocol === 'http2' || write === undefined) return { command };
  return { command, write, ...(write === 'once' && { hash: command }) };
}

function resultOf(outcome: Call['outcome'], status: number | undefined, protocol: Call['protocol']) {
  if (protocol === 'tls' && outcome === 'error') return { outcome: 'answered' as const };
  return { outcome, ...(protocol === 'http' && status !== undefined && { status }) };
}
