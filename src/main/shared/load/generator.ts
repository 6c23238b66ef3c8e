/**
 * Runs a load plan against real sockets. Wakes when a request is due, and reports four times a second. The `Sender`
 * schedules the requests and records their results; this file supplies its timers and sockets. A `slot` identifies one
 * request in flight. `sender.clock` is the run's own clock, which stops while the run is paused.
 */
import type { LookupAddress } from 'node:dns';
import { lookup } from 'node:dns/promises';
import { createRandom } from '#algorithms/seeded-random.ts';
import type { LoadPlan } from '#core/shared/load/load-plan.ts';
import type { RecordedSecond } from '#core/shared/load/second-recorder.ts';
import { createSender, type Sender } from '#core/shared/load/sender.ts';
import { SYSTEM_CLOCK, type GeneratorClock } from './generator-clock.ts';
import { HttpSockets, type SocketsEvents } from './http-sockets.ts';
import { compileRequest } from './request-bytes.ts';
import type { WireTarget } from './target-requests.ts';

export type GeneratorProgress = {
  runMs: number;
  inFlight: number;
  connections: number;
  paused: boolean;
  draining: boolean;
};

export type GeneratorReport = {
  /** Full contents of each one-second bucket that changed since the last report. */
  seconds: RecordedSecond[];
  progress: GeneratorProgress;
};

export type GeneratorOptions = { plan: LoadPlan; target: WireTarget; onReport(report: GeneratorReport): void };

/** The generator's clock and sockets. Tests supply virtual ones. */
export type GeneratorRuntime = {
  clock: GeneratorClock;
  connect(events: SocketsEvents): Pick<HttpSockets, 'send' | 'sweep' | 'close' | 'openCount'>;
};

const REPORT_MS = 250;
const SWEEP_MS = 50;
/** Longest sleep between two wake-ups, which bounds how late a timeout or a command is handled. */
const SLEEP_MAX_MS = 20;
const STOP_WAIT_MS = 2_000;
/** Resolution of Node's timers. */
const TIMER_STEP_MS = 1;

/** Begins the run. Rejects when the target's name cannot be resolved. */
export async function startGenerator(options: GeneratorOptions): Promise<Generator> {
  const { plan, target } = options;
  const addresses = await addressesOf(target.host);
  const { nowMs } = SYSTEM_CLOCK;
  return new Generator(options, {
    clock: SYSTEM_CLOCK,
    connect: (events) => new HttpSockets({ target, addresses, timeoutMs: plan.timeoutMs, nowMs, events }),
  });
}

export class Generator {
  /** Resolves when the run ends, with this thread's CPU time in seconds, or null if that is unknown. */
  readonly finished: Promise<{ cpuS: number | null }>;
  readonly #options: GeneratorOptions;
  readonly #sender: Sender;
  readonly #clock: GeneratorClock;
  readonly #sockets: ReturnType<GeneratorRuntime['connect']>;
  readonly #cpuAtStartS = threadCpuS();
  /** Cancels the pending wake-up timer; null once the run has ended. */
  #cancelTimer: (() => void) | null = null;
  #finish: (result: { cpuS: number | null }) => void = () => undefined;
  /** Deadline after which a stopped run ends, even if requests are still in flight. */
  #endsAtMs = Infinity;
  /** When the pending timer is expected to fire. If it fires later, the difference is recorded as wake-up lag. */
  #wakeAtMs: number;
  #reportAtMs: number;
  #sweepAtMs = 0;
  #isSendScheduled = false;

  constructor(options: GeneratorOptions, { clock, connect }: GeneratorRuntime) {
    const { plan, target } = options;
    const { nowMs } = clock;
    this.#clock = clock;
    this.#wakeAtMs = nowMs();
    this.#reportAtMs = nowMs() + REPORT_MS;
    this.#options = options;
    this.finished = new Promise((resolve) => (this.#finish = resolve));
    const random = createRandom(plan.seed);
    const nextRequest = requestSource(plan, target, random.split('keys'));
    this.#sockets = connect({
      responded: (slot, response, wasResent = false) => {
        this.#onResponse(slot, response, wasResent);
        // Send due requests after each response too, because timers fire at most once per millisecond.
        this.#sender.tick();
        this.#sendWhenDue();
      },
      failed: (slot, kind) => this.#sender.ended(slot, kind, null),
    });
    this.#sender = createSender({
      plan,
      random: random.split('arrivals').next,
      nowMs,
      send: (slot) => this.#sockets.send(slot, nextRequest()),
    });
    this.#wake();
  }

  pause(paused: boolean): void {
    if (paused) this.#sender.clock.pause(this.#clock.nowMs());
    else this.#sender.clock.resume(this.#clock.nowMs());
    this.#wakeNow();
  }

  setRate(rate: number): void {
    this.#sender.setRate(rate);
    this.#wakeNow();
  }

  /** Stops sending, and ends once the requests in flight complete or after `waitMs`. */
  stop(waitMs = STOP_WAIT_MS): void {
    this.#sender.stop();
    this.#sender.clock.resume(this.#clock.nowMs());
    this.#endsAtMs = Math.min(this.#endsAtMs, this.#clock.nowMs() + waitMs);
    this.#wakeNow();
  }

  /** Reschedules after a command, which may have made the next request due sooner. */
  #wakeNow(): void {
    if (this.#cancelTimer === null) return;
    this.#cancelTimer();
    this.#wakeAtMs = this.#clock.nowMs();
    this.#wake();
  }

  #onResponse(
    slot: number,
    { status, body, location }: Parameters<SocketsEvents['responded']>[1],
    wasResent: boolean,
  ): void {
    const { good, task } = this.#options.target;
    // `good` lists the statuses that count as success, and is empty by default.
    const usesDefaultStatuses = good.length === 0;
    const isGood = usesDefaultStatuses ? status >= 200 && status < 400 : good.includes(status);
    if (!isGood) return this.#sender.ended(slot, `status-${status}`, null);
    if (wasResent) this.#sender.flights.dueSecond(slot).resent += 1;
    // By default a redirect counts as a success, so list it in the report.
    if (location !== null && usesDefaultStatuses)
      this.#sender.flights.dueSecond(slot).redirect(`${status} → ${location.split('?', 1)[0]}`);
    // The arguments of `ended` are the slot, the error kind (null for success) and the worker that ran the task.
    if (!task) return this.#sender.ended(slot, null, null);
    // The request submitted a task and waited for it, so it succeeded only if the body reports the task as done.
    // The fields are matched together, because a function's payload or result may have one of the same name.
    const [, state, worker = null] = /"status":"(\w+)","assigned_to":(?:null|"([^"]+)")/.exec(body) ?? [];
    this.#sender.ended(slot, state === 'done' ? null : 'task-failed', worker);
  }

  readonly #wake = (): void => {
    const now = this.#clock.nowMs();
    const sender = this.#sender;
    sender.tick();
    const runClock = sender.clock;
    const wakeLagUs = Math.max(0, now - this.#wakeAtMs) * 1_000;
    if (!runClock.paused) sender.recorder.at(runClock.second(now)).wake.add(wakeLagUs);
    if (now >= this.#sweepAtMs) {
      this.#sweepAtMs = now + SWEEP_MS;
      this.#sockets.sweep();
    }
    // `exhausted` means that no more requests will be sent.
    const isOver = sender.exhausted() && (sender.flights.count === 0 || now >= this.#endsAtMs);
    if (isOver || now >= this.#reportAtMs) this.#report(now);
    if (isOver) return this.#end();
    // Round the sleep down, so that the generator is awake when the next request is due. A closed-loop test wakes every
    // millisecond, because there a response can trigger the next request at any time.
    const sleepMaxMs = this.#options.plan.loop.kind === 'open' ? SLEEP_MAX_MS : TIMER_STEP_MS;
    // `slackMs` is how late a timer may fire on an idle machine: one timer tick on Windows, and 0 elsewhere.
    const { slackMs } = this.#clock;
    const untilDueMs = sender.nextDueMs() - slackMs - this.#clock.nowMs();
    const sleepMs = Math.min(sleepMaxMs, Math.max(TIMER_STEP_MS, Math.floor(untilDueMs)));
    this.#wakeAtMs = this.#clock.nowMs() + sleepMs + slackMs;
    this.#cancelTimer = this.#clock.after(sleepMs, this.#wake);
    this.#sendWhenDue();
  };

  /**
   * Sends the next request on time if it is due very soon. A timer could fire late, and the delay would count as
   * latency, so the thread blocks until the request is due. It never blocks while a request is in flight, because that
   * would delay reading the response. On Windows, blocking is as imprecise as a timer, so the thread polls instead.
   */
  #sendWhenDue(): void {
    const sender = this.#sender;
    const clock = this.#clock;
    const isPolling = clock.slackMs > 0;
    const wouldDelayResponse = sender.flights.count > 0 && !isPolling;
    if (this.#isSendScheduled || wouldDelayResponse || sender.exhausted()) return;
    const waitMs = sender.nextDueMs() - clock.nowMs();
    if (waitMs > TIMER_STEP_MS + clock.slackMs) return;
    this.#isSendScheduled = true;
    clock.immediate(() => {
      if (!isPolling) clock.block(Math.min(waitMs, sender.nextDueMs() - clock.nowMs()));
      // Let the event loop poll the sockets once more before sending, in case the server has closed one.
      clock.immediate(() => {
        this.#isSendScheduled = false;
        sender.tick();
        this.#sendWhenDue();
      });
    });
  }

  #report(now: number): void {
    this.#reportAtMs = now + REPORT_MS;
    const { clock: runClock, flights, recorder } = this.#sender;
    this.#options.onReport({
      seconds: recorder.take(runClock.second(now)),
      progress: {
        runMs: runClock.runMs(now),
        inFlight: flights.count,
        connections: this.#sockets.openCount,
        paused: runClock.paused,
        draining: this.#sender.exhausted(),
      },
    });
  }

  #end(): void {
    this.#cancelTimer = null;
    this.#sockets.close();
    const cpuS = threadCpuS();
    this.#finish({ cpuS: cpuS === null || this.#cpuAtStartS === null ? null : cpuS - this.#cpuAtStartS });
  }
}

/** `{random}` is below this, so that it fits a signed 32-bit column. */
const RANDOM_END = 2 ** 31;

function requestSource(
  { firstNumber = 1 }: LoadPlan,
  target: WireTarget,
  keys: ReturnType<typeof createRandom>,
): () => Buffer {
  if (target.varying !== undefined) {
    const request = compileRequest(target.varying.request, target.varying.inputs);
    let number = firstNumber;
    return () => request.bytes({ number: number++, random: keys.integer(RANDOM_END) });
  }
  // Convert the requests back to Buffers once. Sending them to this thread turned them into Uint8Arrays, which a
  // socket would convert on every write.
  const requests = target.requests.map((bytes) => Buffer.from(bytes));
  const [first = Buffer.alloc(0)] = requests;
  return () => (requests.length === 1 ? first : (requests[keys.integer(requests.length)] ?? first));
}

/** CPU time of the calling thread in seconds. Null if the runtime does not report it. */
function threadCpuS(): number | null {
  if (typeof process.threadCpuUsage !== 'function') return null;
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1e6;
}

/**
 * Resolves a host name or literal address to all its addresses, in the resolver's order; rejects if there are none. As
 * in browsers and curl, `localhost` and its subdomains resolve to both the IPv4 and the IPv6 loopback address (RFC
 * 6761, section 6.3), even if the hosts file lists only one.
 */
async function addressesOf(hostname: string): Promise<LookupAddress[]> {
  if (!/^(.+\.)?localhost\.?$/i.test(hostname)) return lookup(hostname, { all: true });
  return [
    { address: '127.0.0.1', family: 4 },
    { address: '::1', family: 6 },
  ];
}
