/** Carries calls between simulated processes, and applies the network faults to them. */
import { OUTSIDE } from '../../../shared/services/traffic.ts';
import type { FaultSpec } from '../../../shared/faults/fault.ts';
import type { Call } from '../recording/events.ts';
import type { ResponseFlags } from '../recording/response-classifier.ts';
import { Future, resultOf, type Task } from './clock.testing.ts';
import type { Cutter } from './cutter.testing.ts';
import type { Step } from './model.testing.ts';
import type { Process } from './process.testing.ts';
import type { EndReport } from './tap.testing.ts';
import type { World } from './world.testing.ts';

export type LinkSpec = Extract<FaultSpec, { kind: 'link' }>;
export type LinkFault = { spec: LinkSpec; cutter: Cutter; healed: Future<void> };

/** `timeout`: the client has moved on, and left the socket open. */
export type Reply = {
  outcome: Call['outcome'] | 'timeout';
  status?: number;
  flags?: ResponseFlags & { trace: number };
};
/** One TCP connection. */
export type Socket = { port: number; predatesCapture: boolean; closed: Future<void>; isClosed: boolean };
/** The request from outside on whose behalf a call is made, however many services lie between. */
export type Cause = { id: number };
/** A call on its way. `own` is the index of the user's request of which it is a copy. */
export type Message = { from: string; step: Step; socket: Socket; cause?: Cause | undefined; own?: number };

type Receiver = Record<'respond' | 'receiveHalf', (reply: Reply) => void>;

export class Network {
  readonly #world: World;
  /** The connections that outlast a call. */
  readonly #lasting = new Map<Socket, { from: string; to: string }>();
  #lastPort = 0;

  constructor(world: World) {
    this.#world = world;
  }

  /** A socket for one call or, with `link`, one that stays open until something closes it. */
  open(link?: { from: string; to: string }, predatesCapture = false): Socket {
    const socket = { port: ++this.#lastPort, predatesCapture, closed: new Future<void>(), isClosed: false };
    if (link) this.#lasting.set(socket, link);
    return socket;
  }

  close(socket: Socket): void {
    this.#lasting.delete(socket);
    socket.isClosed = true;
    socket.closed.resolve();
  }

  closeAll(isSelected: (link: { from: string; to: string }) => boolean): void {
    for (const [socket, link] of Array.from(this.#lasting)) if (isSelected(link)) this.close(socket);
  }

  faultsOn(from: string, to: string): LinkFault[] {
    return [...this.#world.faults.values()]
      .flat()
      .filter(({ spec }) => spec.from.includes(from) && spec.to.includes(to));
  }

  /** `caller` is null for a request from outside. */
  *call(caller: Process | null, message: Message): Task<Reply> {
    const { clock, tap, processes } = this.#world;
    const { to, timeoutMs, abandons, body } = message.step;
    const [callee, faults, reply] = [processes.get(to), this.faultsOn(message.from, to), new Future<Reply>()];
    const isAstray = caller !== null && caller.resolve(to) !== callee?.address;
    const isRefused = !callee?.isListening || faults.some(({ spec }) => spec.refusalShare);
    const details = {
      ...((isAstray || isRefused) && { command: null }),
      ...(isAstray ? { isAstray } : callee?.isAddressKnown === false && isRefused && { to: OUTSIDE }),
    };
    const endAtCaller: EndReport = caller === null ? () => undefined : tap.begin(message, 'caller', details);
    const abort = (): void => endAtCaller({ outcome: 'gave-up' });
    let isTimerCleared = false;
    const receiveHalf = (result: Reply): void => {
      isTimerCleared = body !== undefined;
      if (faults.some(({ spec }) => spec.hangShare)) endAtCaller({ outcome: 'waiting' }, { isStalled: true });
      if (body === 'ignored') reply.resolve(result);
    };
    const end = (result: Reply): void => {
      caller?.onExit.delete(abort);
      endAtCaller(result);
      if (!(isTimerCleared && body === 'stranded' && result.outcome === 'reset')) reply.resolve(result);
    };
    caller?.onExit.add(abort);
    clock.after(
      timeoutMs,
      () => isTimerCleared || (abandons ? reply.resolve({ outcome: 'timeout' }) : end({ outcome: 'gave-up' })),
    );
    if (isAstray) clock.after(1_000, () => end({ outcome: 'unanswered' }));
    else if (isRefused) {
      if (callee?.isAlive && callee.isAddressKnown) tap.begin(message, 'callee', details)({ outcome: 'refused' });
      clock.after(0.3, () => end({ outcome: 'refused' }));
    } else clock.spawn(this.#deliver(callee, message, faults, { respond: end, receiveHalf }));
    return yield* resultOf(reply);
  }

  *#deliver(callee: Process, message: Message, faults: LinkFault[], { respond, receiveHalf }: Receiver): Task {
    const { clock, tap } = this.#world;
    const endAtCallee = tap.begin(message, 'callee');
    const delayMs = faults.reduce((ms, { spec }) => ms + (spec.delayMs ?? 0), 0);
    if (message.step.publish === 'one-way') {
      for (const end of [endAtCallee, respond]) end({ outcome: 'sent' });
      yield* callee.serve(message, delayMs);
      return;
    }
    const cut = faults.find(({ spec }) => spec.cutShare)?.cutter.decide(message.step.command, clock.nowMs);
    if (cut === 'before') {
      endAtCallee({ outcome: 'reset' }, { isUnserved: true });
      return clock.after(0.2, () => respond({ outcome: 'reset' }));
    }
    const reply = yield* this.#world.responder.serve(message, callee.serve(message, delayMs));
    const hang = faults.find(({ spec }) => spec.hangShare);
    const isCut = cut === 'after';
    const mayHalve = hang?.spec.halfway !== undefined || (isCut && message.step.write === undefined);
    if (mayHalve && this.#world.count(`halves ${message.from} ${callee.service}`) % 4 >= 2) receiveHalf(reply);
    if (hang) yield* resultOf(hang.healed);
    endAtCallee(reply, isCut ? { isCut } : {});
    clock.after(0.2, () => respond(isCut ? { outcome: 'reset' } : reply));
  }
}
