/** Sends copies of learned requests, to see whether they work and what they reach. */
import { randomBytes, randomInt } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { formatTraceparent } from '#algorithms/trace-context.ts';
import { TRACEPARENT_HEADER } from '#protocol/traces.ts';
import type { ResilienceMessage } from '#core/compose/resilience/message.ts';
import { markOf } from '#core/compose/resilience/recording/marks.ts';
import { isThrottled, type HttpResponse } from '#core/compose/resilience/recording/response-classifier.ts';
import { withCredentialsOf, type Noted } from '#core/compose/workload/learned-requests.ts';
import { markStep, plainStep, type ChainScope, type MarkedStep } from '#core/compose/workload/write-steps.ts';
import type { RequestSpec } from '#core/shared/input/request-spec.ts';
import type { NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { fetchStep, StepSender, type Chain, type Rejected } from './learned-steps.ts';
import type { Notebook } from './learning-notebook.ts';
import { retryAfterMs } from './retry-after.ts';

/** A majority of three tells a request's calls from background work. A second copy shows a unique field. */
const COPIES = 3;
/** How long one request waits for a rate limit in all, and each time if the response does not say. */
const [THROTTLED_MS, RETRY_MS] = [65_000, 5_000];

export type Trial = {
  /** The request itself is the last. */
  steps: MarkedStep[];
  /** Identify the accepted copies in the capture. */
  traces: string[];
  rejected: Rejected | null;
  said: ResilienceMessage[];
  /** Set if it works only after other steps. */
  chain?: Chain & { scope: ChainScope };
};
/** `gapMs`: the minimum time between two requests. */
type Context = { nodes: readonly NodeSnapshot[]; notebook: Notebook; signal: AbortSignal; gapMs: number };
type Guard = (send: () => Promise<Rejected | null>) => Promise<Rejected | null>;

export class Trials {
  readonly context: Context;
  /** Differs from every run's prefix, so that no copy repeats a mark. */
  readonly #prefix = `zx${randomInt(36 ** 3, 36 ** 4).toString(36)}`;
  /** When its last request ended. */
  respondedMs = -Infinity;
  #lastSerial = 0;
  #sentMs = -Infinity;

  constructor(context: Context) {
    this.context = context;
  }

  read(noted: Noted): Promise<Trial> {
    return this.repeat([markStep(plainStep(noted), [])], (send) => send());
  }

  /** Sends one copy of a read, whatever its response. */
  async readOnce(noted: Noted): Promise<void> {
    await this.copyOf([markStep(plainStep(noted), [])]).sender.finish();
  }

  /** Sends whole copies until one is rejected. If a step's session has ended, tries the latest one of the capture. */
  async repeat(learned: readonly MarkedStep[], guard: Guard): Promise<Trial> {
    const [steps, traces] = [[...learned], [] as string[]];
    while (traces.length < COPIES) {
      const { sender, trace } = this.copyOf(steps);
      const rejected = await guard(async () => (await sender.prepare()) ?? sender.finish());
      if (rejected === null) {
        traces.push(trace);
        continue;
      }
      const step = steps[rejected.index] as MarkedStep;
      const later = this.context.notebook.lastAuthenticated(step.captured);
      const mayRenew = learned.includes(step) && later !== step.noted.captured;
      if (!mayRenew || !['session', 'logged-out'].includes(rejected.rejection))
        return { steps, traces: [], rejected, said: rejected.said };
      steps[rejected.index] = { ...step, spec: withCredentialsOf(step.spec, later) };
    }
    return { steps, traces, rejected: null, said: [] };
  }

  /** Only the last step has the trace id. */
  copyOf(steps: readonly MarkedStep[]): { sender: StepSender; trace: string } {
    const [serial, trace] = [(this.#lastSerial += 1), randomBytes(16).toString('hex')];
    const traceparent = formatTraceparent({ traceId: trace, parentId: trace.slice(16), sampled: false });
    const send = (step: MarkedStep, request: RequestSpec) =>
      this.#send(step, request, step === steps.at(-1) ? { [TRACEPARENT_HEADER]: traceparent } : {});
    return {
      sender: new StepSender(steps, markOf(this.#prefix, serial), send, this.context.notebook.sawLogout),
      trace,
    };
  }

  async #send(
    step: MarkedStep,
    request: RequestSpec,
    defaultHeaders: Record<string, string>,
  ): Promise<HttpResponse | null> {
    const { nodes, signal, gapMs } = this.context;
    const endMs = Date.now() + THROTTLED_MS;
    for (let waitMs = this.#sentMs + gapMs - Date.now(); ;) {
      if (waitMs > 0) await delay(waitMs, undefined, { signal });
      this.#sentMs = Date.now();
      const response = await fetchStep(step, request, nodes, { signal, defaultHeaders });
      this.respondedMs = Date.now();
      signal.throwIfAborted();
      if (response === null || !isThrottled(response)) return response;
      waitMs = Math.max(gapMs, retryAfterMs(response.headers, Date.now()) || RETRY_MS);
      if (Date.now() + waitMs > endMs) return response;
    }
  }
}
