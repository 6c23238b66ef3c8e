/** Sends the steps of one copy of a learned request, and says which was rejected. */
import { message, type ResilienceMessage } from '#core/compose/resilience/message.ts';
import type { HttpResponse } from '#core/compose/resilience/recording/response-classifier.ts';
import { rejectionOf, type Rejection } from '#core/compose/workload/learned-requests.ts';
import { ChainCopy, type MarkedStep } from '#core/compose/workload/write-steps.ts';
import type { RequestSpec } from '#core/shared/input/request-spec.ts';
import type { NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { ProjectRequest } from './project-request.ts';

const TIMEOUT_MS = 15_000;
/** A constant such as `NO_ACTIVE_ORDER_ERROR`. Other text of a response may hold secrets. */
const ERROR_CODE =
  /"(?:error_?[cC]ode|code|error)"\s*:\s*"([A-Z]+(?:_[A-Z]+){1,6})"|"__typename"\s*:\s*"([A-Za-z]{1,40}Error)"/;

/** A write with its preparing steps, which come first. `prepareMs` is how long those take. */
export type Chain = { steps: MarkedStep[]; isExclusive: boolean; prepareMs: number };
export type Rejected = { index: number; rejection: Rejection | 'no-value'; said: ResilienceMessage[] };
type Send = (step: MarkedStep, request: RequestSpec) => Promise<HttpResponse | null>;

/** Null if no whole response arrives. */
export const fetchStep = (
  { captured: { node, port } }: MarkedStep,
  request: RequestSpec,
  nodes: readonly NodeSnapshot[],
  { signal, defaultHeaders = {} }: { signal: AbortSignal; defaultHeaders?: Record<string, string> },
): Promise<HttpResponse | null> =>
  new ProjectRequest(request, { service: node, port }, nodes)
    .fetch(request, nodes, { defaultHeaders, signal: AbortSignal.any([signal, AbortSignal.timeout(TIMEOUT_MS)]) })
    .catch(() => null);

export class StepSender {
  readonly #steps: readonly MarkedStep[];
  readonly #copy: ChainCopy;
  readonly #send: Send;
  readonly #sawLogout: boolean;

  constructor(steps: readonly MarkedStep[], mark: string, send: Send, sawLogout = false) {
    [this.#steps, this.#copy, this.#send, this.#sawLogout] = [steps, new ChainCopy(steps, mark), send, sawLogout];
  }

  /** Complete once `prepare` has succeeded. */
  get last(): RequestSpec {
    return this.#copy.request(this.#steps.at(-1) as MarkedStep);
  }

  async prepare(): Promise<Rejected | null> {
    for (let index = 0; index < this.#steps.length - 1; index += 1) {
      const rejected = await this.#perform(index);
      if (rejected !== null) return rejected;
    }
    return null;
  }

  finish(): Promise<Rejected | null> {
    return this.#perform(this.#steps.length - 1);
  }

  async #perform(index: number): Promise<Rejected | null> {
    const [step, of] = [this.#steps[index] as MarkedStep, this.#steps.length];
    const response = await this.#send(step, this.#copy.request(step));
    const rejection =
      rejectionOf(step.noted, response, this.#sawLogout) ??
      (response && this.#copy.receive(step, response) ? null : 'no-value');
    if (rejection === null) return null;
    const code = ERROR_CODE.exec(response?.body ?? '')
      ?.slice(1)
      .join('');
    const status = [response?.status ?? '', ...(code ? [`(${code})`] : [])].join(' ');
    const how = message(`resilience.learn.rejected.${rejection}`, { status, original: step.captured.status });
    const which = message('resilience.learn.rejected.step', { number: index + 1, of, request: step.noted.label });
    return { index, rejection, said: of === 1 ? [how] : [which, how] };
  }
}
