/** What is known about the learned requests: as the list shows them, and as a run gets them. */
import type { LearnedRequest } from '#contract/learning-schema.ts';
import type { OutsideCall } from '#core/compose/outside/outside-calls.ts';
import type { ServiceEdge } from '#core/compose/resilience/edge.ts';
import { message, type ResilienceMessage } from '#core/compose/resilience/message.ts';
import type { Reach } from '#core/compose/resilience/planning/propose-requests.ts';
import {
  fieldsNamed,
  hasRecipient,
  isReadRequest,
  specOf,
  withCredentialsOf,
  type Noted,
} from '#core/compose/workload/learned-requests.ts';
import { overwrites } from '#core/compose/workload/request-effects.ts';
import { chainOf, markStep, plainStep, type MarkedStep } from '#core/compose/workload/write-steps.ts';
import { hasCredentials, type RequestSpec } from '#core/shared/input/request-spec.ts';
import { OUTSIDE } from '#core/shared/services/traffic.ts';
import type { Notebook } from './learning-notebook.ts';
import type { Trial } from './learning-trials.ts';

export type Result = Trial & Reach;

export class LearningResults {
  readonly tried = new Map<string, Result>();
  readonly chosen = new Set<string>();
  /** What the project called while the requests were captured. */
  outside: readonly OutsideCall[] = [];
  readonly #notebook: Notebook;

  constructor(notebook: Notebook) {
    this.#notebook = notebook;
  }

  /** In the order in which they were captured. */
  get ofChosen(): Result[] {
    return [...this.#notebook.requests.keys()].flatMap((label) =>
      this.chosen.has(label) ? (this.tried.get(label) ?? []) : [],
    );
  }

  /** `nameOf` is null for a connection that leaves the project. Steps are looked for only once the capture has ended. */
  list(nameOf: (edge: ServiceEdge) => string | null, isCapturing: boolean): LearnedRequest[] {
    const used = this.ofChosen.flatMap(({ steps }) => steps.map(({ noted }) => noted.label));
    return [...this.#notebook.requests.values()].map((noted) => {
      const { label, kind, captured } = noted;
      const [result, isWrite, calls] = [this.tried.get(label), kind === 'write', this.#notebook.callsOf(noted)];
      const steps = isWrite && !isCapturing ? this.#stepsOf(noted, result) : [];
      return {
        label,
        isWrite,
        isChosen: this.chosen.has(label),
        isRejected: Boolean(result?.rejected),
        overwrites: isWrite && overwrites(captured, calls),
        steps: steps.map((step) => ({ label: step.label, isWrite: step.kind === 'write' })),
        isStep: used.includes(label) && !this.chosen.has(label),
        connections: result?.connections ?? [...new Set(calls.flatMap((call) => nameOf(call) ?? []))],
        said: result ? describeResult(result) : isWrite ? this.#preview(noted, steps) : [],
      };
    });
  }

  /** The chosen requests with the login of a later capture. */
  renew(later: Notebook): RequestSpec[] {
    return this.ofChosen.map((result) => {
      result.steps = renewSteps(result, later);
      if (result.chain) result.chain.steps = result.steps;
      return requestOf(result);
    });
  }

  #stepsOf(noted: Noted, result: Result | undefined): Noted[] {
    if (result?.rejected === null) return result.steps.slice(0, -1).map((step) => step.noted);
    for (const scope of result ? (['values', 'session'] as const) : (['values'] as const)) {
      const steps = this.#notebook.stepsOf(noted, scope);
      if (steps.some((step) => step.kind === 'write' && !result?.steps.some((one) => one.noted === step))) return steps;
    }
    return result?.steps.slice(0, -1).map((step) => step.noted) ?? [];
  }

  /** What the user should know before consent. */
  #preview(noted: Noted, steps: readonly Noted[]): ResilienceMessage[] {
    const notebook = this.#notebook;
    const [calls, names] = [[...steps, noted].flatMap((one) => notebook.callsOf(one)), notebook.storedBy(noted.label)];
    const hosts = this.outside.filter(({ host }) =>
      calls.some(({ to, port }) => to === OUTSIDE && host.endsWith(`:${port}`)),
    );
    const kind = overwrites(noted.captured, notebook.callsOf(noted)) ? 'overwrites' : 'write';
    const outside = [...new Set(hosts.map(({ host }) => host))].map((host) =>
      message('resilience.learn.outside', { host }),
    );
    if (!isReadRequest(noted.captured)) return [message(`resilience.learn.${kind}`), ...outside];
    return [
      names === '' ? message('resilience.learn.leaves') : message('resilience.learn.stores', { names }),
      ...outside,
    ];
  }
}

/** For a write with steps, returns the original request, which supplies the label. Copies come from the chain. */
export function requestOf({ steps, chain }: Trial): RequestSpec {
  const last = steps.at(-1) as MarkedStep;
  return chain ? specOf(last.noted) : last.spec;
}

function describeResult({ connections, rejected, said, steps, chain }: Result): ResilienceMessage[] {
  const names = connections.join(', ');
  const changesMail = steps.some(({ noted }) => noted.kind === 'write' && hasRecipient(noted.captured));
  return [
    ...(rejected ? [] : [message(`resilience.learn.${names === '' ? 'shallow' : 'reaches'}`, { names })]),
    ...said,
    ...(changesMail ? [message('resilience.learn.recipient')] : []),
    ...(chain ? [message(`resilience.learn.${chain.isExclusive ? 'exclusive' : 'prepared'}`)] : []),
  ];
}

/** A form's token belongs to its session, so the later capture of a request is used where there is one. */
function renewSteps({ steps, chain }: Trial, later: Notebook): MarkedStep[] {
  const labels = steps.map(({ noted }) => noted.label);
  const { noted } = steps.at(-1) as MarkedStep;
  const again = later.requests.get(noted.label);
  const fresh =
    again &&
    (chain
      ? chainOf(later.history, again, chain.scope, (label) => labels.includes(label))
      : [plainStep({ ...again, kind: noted.kind })]);
  const marked = (fresh ?? []).map((step, index) =>
    markStep(step, fieldsNamed(step.captured, steps[index]?.fields ?? []), steps.length - 1 - index),
  );
  const isSame = marked.map((step) => step.noted.label).join() === labels.join();
  if (isSame && chain) return marked;
  // The application may have rotated the session since.
  return (isSame && marked.every(({ spec }) => hasCredentials(spec)) ? marked : steps).map((step) => ({
    ...step,
    spec: withCredentialsOf(step.spec, later.lastAuthenticated(step.captured)),
  }));
}
