/**
 * The panel's client of one tap: a sidecar in a container's network namespace that reports its traffic and injects
 * faults. Both sides write JSON lines. The tap acknowledges each numbered command with a `done` message, whose
 * `refusal` is null on success and otherwise the reason for the failure. All times that it passes on are on the
 * panel's clock.
 */
import { randomBytes } from 'node:crypto';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { GateEvent, GateScope, GateVerdict } from '#protocol/call-gate.ts';
import { OrreryError, toOrreryError } from '#protocol/errors.ts';
import {
  MACHINE,
  type TapCommand,
  type TapFault,
  type TapLearning,
  type TapLesson,
  type TapMessage,
  type TapReport,
  type TapRuleCounts,
} from '#protocol/tap.ts';
import type { TapClockReading, TapClockRequest } from '#protocol/tap-clock.ts';
import { EventHub } from '../../shared/engine/event-queue.ts';
import { SidecarClock } from '../../shared/engine/sidecar-clock.ts';
import type { TapProcess, TapHost } from '../../shared/engine/tap-host.ts';
import { lessonInPanelTime, reportInPanelTime } from './tap-times.ts';

export type TapTarget = { host: Pick<TapHost, 'startTap'>; container: string | null };

export type LessonListener = { onStarted(): void; onLesson(lesson: TapLesson): void };

export interface Tap {
  /**
   * Yields future reports, at most four a second, until `signal` aborts or the container stops.
   * @throws tap-refused if the tap exits unexpectedly while the container is running
   */
  reports(signal: AbortSignal): AsyncIterable<TapReport>;
  /**
   * Injects a fault into new and open connections. Resolves once the fault is active; the reports show its effects.
   * @throws fault-not-possible (the engine's kernel does not support it), container-gone
   */
  apply(fault: TapFault): Promise<void>;
  /**
   * Ends a fault. Also succeeds if the fault is already over.
   * @throws tap-refused if the tap died, which ended the fault early
   */
  heal(id: string): Promise<void>;
  /** Tests whether the kernel supports network faults. Resolves to null if it does, and otherwise to the reason. */
  probe(): Promise<string | null>;
  /** Makes the calls of a container in internal networks visible, by a default route through one of these addresses. */
  route(nextHops: readonly string[]): Promise<void>;
  /** Whether the container accepts TCP connections now. A report may be a second old. */
  isListening(): Promise<boolean>;
  /** Counts the fault rules that are actually installed in the kernel. */
  countRules(): Promise<TapRuleCounts>;
  /** Turns logging of individual requests on or off. */
  logRequests(isOn: boolean): Promise<void>;
  /**
   * Captures whole requests, with their secrets, until `signal` aborts or the tap exits.
   * @throws tap-refused, container-gone
   */
  learn(scope: TapLearning, listener: LessonListener, signal: AbortSignal): Promise<void>;
  /**
   * Reports each call that the container receives, and holds each write until `decide`. A null `scope` ends that.
   * @throws fault-not-possible, container-gone
   */
  gate(scope: GateScope | null, listener: (event: GateEvent) => void): Promise<void>;
  /**
   * Makes the open gate hold the reads of this name too. Null ends that.
   * @throws container-gone
   */
  holdRead(name: string | null): Promise<void>;
  /** Does nothing if the tap has exited. */
  decide(id: number, verdict: GateVerdict): void;
  /**
   * Sets the ids of the containers whose connections the tap reports from now on. Only for the tap on the host's
   * loopback device.
   */
  watch(containers: readonly string[]): Promise<void>;
  /** Heals everything and removes the tap. Connections of the observed container are not affected. */
  close(): Promise<void>;
}

/** Starts a tap and resolves once it is ready. See `TapHost.startTap` for the errors. */
export async function attachTap({ host, container }: TapTarget): Promise<Tap> {
  const tap = new AttachedTap(await host.startTap(container), container ?? MACHINE);
  try {
    await tap.started;
    return tap;
  } catch (error) {
    await tap.close().catch(() => undefined);
    throw error;
  }
}

/** Shared by all taps of this process, and never stored. */
const SALT = randomBytes(16).toString('hex');

/** A command before `#send` has assigned its sequence number. */
type UnnumberedCommand<Command = TapCommand> = Command extends { command: number } ? Omit<Command, 'command'> : never;

type Done = Extract<TapMessage, { type: 'done' }>;

const EXITED = new Error('the tap has exited');

class AttachedTap implements Tap {
  readonly started: Promise<void>;
  readonly #process: TapProcess;
  readonly #container: string;
  readonly #ready = Promise.withResolvers<void>();
  readonly #pendingCommands = new Map<number, PromiseWithResolvers<Done>>();
  readonly #reports = new EventHub<TapReport>();
  readonly #clock: SidecarClock | undefined;
  /** Receivers of the requested clock readings, in order; null once the tap's output has ended. */
  #clockReaders: PromiseWithResolvers<number>[] | null = [];
  readonly #bodyParts: string[] = [];
  #learning: { listener: LessonListener; end(): void } | null = null;
  #onGated: (event: GateEvent) => void = () => undefined;
  #lastCommandNumber = 0;
  /**
   * True once the tap has been closed or its container has stopped. The tap's exit is then expected and not an error.
   */
  #isExitExpected = false;
  /** Set once the tap has exited. `error` is null for an expected exit. */
  #end: { error: OrreryError | null } | null = null;

  constructor(process: TapProcess, container: string) {
    this.#process = process;
    this.#container = container;
    this.#clock = process.time && new SidecarClock(process.time, () => this.#readClock());
    this.started = this.#ready.promise;
    this.#read()
      .then(() => this.#process.errors() || 'the tap was killed')
      .catch((error: unknown) => toOrreryError(error).message)
      .then((reason) => this.#finish(reason))
      .catch(this.#ready.reject);
  }

  async *reports(signal: AbortSignal): AsyncGenerator<TapReport> {
    if (this.#end === null) yield* this.#reports.listen(signal);
    else if (this.#end.error !== null) throw this.#end.error;
  }

  async apply(fault: TapFault): Promise<void> {
    const { refusal } = await this.#send({ type: 'apply', fault });
    if (refusal !== null) throw new OrreryError('fault-not-possible', { reason: refusal });
  }

  async heal(id: string): Promise<void> {
    // The tap has exited as expected, and its faults ended with it.
    if (this.#end?.error === null) return;
    const { refusal } = await this.#send({ type: 'heal', id });
    if (refusal !== null) throw new OrreryError('tap-refused', { container: this.#container, reason: refusal });
  }

  async probe(): Promise<string | null> {
    return (await this.#send({ type: 'probe' })).refusal;
  }

  async route(nextHops: readonly string[]): Promise<void> {
    await this.#send({ type: 'route', nextHops });
  }

  async isListening(): Promise<boolean> {
    return (await this.#send({ type: 'check-listening' })).refusal === null;
  }

  async countRules(): Promise<TapRuleCounts> {
    const { rules, refusal } = await this.#send({ type: 'count-rules' });
    if (rules !== undefined) return rules;
    throw new OrreryError('tap-refused', { container: this.#container, reason: refusal ?? 'no rules were listed' });
  }

  async logRequests(isOn: boolean): Promise<void> {
    if (this.#end === null) await this.#send({ type: 'requests', isOn, salt: SALT });
  }

  async learn(scope: TapLearning, listener: LessonListener, signal: AbortSignal): Promise<void> {
    if (signal.aborted) return;
    const { promise: ended, resolve } = Promise.withResolvers<void>();
    const learning = { listener, end: () => resolve() };
    signal.addEventListener('abort', learning.end, { once: true });
    this.#learning = learning;
    try {
      const { refusal } = await this.#send({ type: 'learn', scope });
      if (refusal !== null) throw new OrreryError('tap-refused', { container: this.#container, reason: refusal });
      listener.onStarted();
      await ended;
      // The tap sends its last lessons before it responds.
      if (this.#end === null && this.#learning === learning) await this.#send({ type: 'learn', scope: null });
    } finally {
      if (this.#learning === learning) this.#learning = null;
    }
  }

  async gate(scope: GateScope | null, listener: (event: GateEvent) => void): Promise<void> {
    this.#onGated = listener;
    const { refusal } = await this.#send({ type: 'gate', scope, salt: SALT });
    if (refusal !== null) throw new OrreryError('fault-not-possible', { reason: refusal });
  }

  async holdRead(name: string | null): Promise<void> {
    await this.#send({ type: 'hold-read', name });
  }

  decide(id: number, verdict: GateVerdict): void {
    if (this.#end === null) this.#send({ type: 'verdict', id, verdict }).catch(() => undefined);
  }

  async watch(containers: readonly string[]): Promise<void> {
    await this.#send({ type: 'watch', containers });
  }

  async close(): Promise<void> {
    this.#isExitExpected = true;
    await this.#process.close();
  }

  #send(body: UnnumberedCommand): Promise<Done> {
    if (this.#end !== null) throw this.#end.error ?? new OrreryError('container-gone', { container: this.#container });
    const command = (this.#lastCommandNumber += 1);
    const response = Promise.withResolvers<Done>();
    this.#pendingCommands.set(command, response);
    this.#process.write(JSON.stringify({ ...body, command }));
    return response.promise;
  }

  async #readClock(): Promise<number> {
    // Read the pending output first. If the tap has exited, a write would fail and discard its last messages.
    await nextTurn();
    if (this.#clockReaders === null || this.#isExitExpected) throw EXITED;
    const reading = Promise.withResolvers<number>();
    this.#clockReaders.push(reading);
    this.#process.write(JSON.stringify({ type: 'clock' } satisfies TapClockRequest));
    return reading.promise;
  }

  async #read(): Promise<void> {
    // A message may have to wait for a measurement of the clock. Only the readings overtake it.
    let handled = Promise.resolve();
    const failure = Promise.withResolvers<never>();
    const readLines = async (): Promise<void> => {
      for await (const line of this.#process.lines) {
        const [message, arrivedMs] = [parseMessage(line), Date.now()];
        if (message.type === 'clock') this.#clockReaders?.shift()?.resolve(message.atMs);
        else if (message.type === 'end') this.#isExitExpected = true;
        else handled = handled.then(() => this.#handle(message, arrivedMs)).catch(failure.reject);
      }
    };
    try {
      await Promise.race([readLines(), failure.promise]);
    } finally {
      for (const { reject } of this.#clockReaders ?? []) reject(EXITED);
      this.#clockReaders = null;
      await handled;
    }
  }

  async #handle(message: Exclude<TapMessage, { type: 'end' }>, arrivedMs: number): Promise<void> {
    const { time } = this.#process;
    if (message.type === 'ready') {
      await this.#clock?.measure();
      this.#ready.resolve();
    } else if (message.type === 'report') {
      await this.#clock?.check(message.atMs, arrivedMs);
      this.#reports.publish(time ? reportInPanelTime(message, time) : message);
    } else if (message.type === 'lesson') {
      const { lesson } = message;
      if ('body' in lesson) lesson.body = this.#bodyParts.splice(0).join('') + lesson.body;
      this.#learning?.listener.onLesson(time ? lessonInPanelTime(lesson, time) : lesson);
    } else if (message.type === 'body') {
      this.#bodyParts.push(message.bytes);
    } else if (message.type === 'gated') {
      this.#onGated(message.event);
    } else {
      this.#pendingCommands.get(message.command)?.resolve(message);
      this.#pendingCommands.delete(message.command);
    }
  }

  #finish(reason: string): void {
    const container = this.#container;
    const error = this.#isExitExpected
      ? new OrreryError('container-gone', { container })
      : new OrreryError('tap-refused', { container, reason });
    this.#end = { error: this.#isExitExpected ? null : error };
    if (this.#isExitExpected) this.#reports.end();
    else this.#reports.fail(error);
    for (const response of this.#pendingCommands.values()) response.reject(error);
    this.#ready.reject(error);
    this.#learning?.end();
  }
}

/** The error of `JSON.parse` would quote the line, and a lesson that was cut short holds secrets. */
function parseMessage(line: string): TapMessage | TapClockReading {
  try {
    return JSON.parse(line) as TapMessage | TapClockReading;
  } catch {
    throw new Error('the tap sent an incomplete message');
  }
}
