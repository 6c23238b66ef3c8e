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
import { operationOf } from '#core/compose/workload/graphql-operation.ts';
import { chainOf, markStep, plainStep, type MarkedStep } from '#core/compose/workload/write-steps.ts';
import { hasCredentials, REQUEST_LIMITS, type RequestSpec } from '#core/shared/input/request-spec.ts';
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

  /** In the order in which they were captured, and as many as a run takes. */
  get ofChosen(): Result[] {
    const excess = this.#excess;
    return this.#chosenRequests.flatMap(({ label }) => (excess.includes(label) ? [] : (this.tried.get(label) ?? [])));
  }

  get #chosenRequests(): Noted[] {
    return [...this.#notebook.requests.values()].filter(({ label }) => this.chosen.has(label));
  }

  get #excess(): string[] {
    return this.#chosenRequests
      .flatMap(({ kind, label }) => (kind === 'write' ? label : []))
      .slice(REQUEST_LIMITS.count);
  }

  /** Why a chosen write gets no verdict. */
  get omissions(): ResilienceMessage[] {
    const rejected = [...this.tried].flatMap(([label, result]) =>
      result.rejected !== null && this.#notebook.requests.get(label)?.kind === 'write' ? label : [],
    );
    const steps = this.ofChosen.flatMap((result) => {
      const writes = result.steps.flatMap(({ noted }) => (noted.kind === 'write' ? noted.label : []));
      const label = writes.pop() ?? '';
      const names = [...new Set(writes)].filter((step) => !this.chosen.has(step)).join(', ');
      return names === '' ? [] : message('resilience.learn.only-steps', { names, label });
    });
    const [excess, limit] = [this.#excess.join(', '), REQUEST_LIMITS.count];
    return [
      ...(rejected.length === 0 ? [] : [message('resilience.learn.not-repeated', { names: rejected.join(', ') })]),
      ...steps,
      ...(excess === '' ? [] : [message('resilience.learn.too-many', { names: excess, limit })]),
    ];
  }

  /** What a run sends. Where writes share an address, each carries its action, so that the report tells them apart. */
  get specs(): RequestSpec[] {
    const chosen = this.ofChosen.map((result) => {
      const [address, action] = (result.steps.at(-1)?.noted.label ?? '').split(' #');
      return { address, action, spec: requestOf(result) };
    });
    return chosen.map(({ address, action, spec }) => {
      const isShared = chosen.filter((other) => other.address === address && other.spec.source !== 'har').length > 1;
      return isShared && action !== undefined && operationOf(spec) === undefined ? { ...spec, action } : spec;
    });
  }

  /** `nameOf` is null for a connection that leaves the project. */
  list(nameOf: (edge: ServiceEdge) => string | null): LearnedRequest[] {
    return [...this.#notebook.requests.values()].map((noted) => {
      const { label, kind } = noted;
      const [result, isWrite, calls] = [this.tried.get(label), kind === 'write', this.#notebook.callsOf(noted)];
      return {
        label,
        isWrite,
        isChosen: this.chosen.has(label),
        isRejected: Boolean(result?.rejected),
        connections: result?.connections ?? [...new Set(calls.flatMap((call) => nameOf(call) ?? []))],
        said: result ? describeResult(result) : isWrite && isReadRequest(noted.captured) ? this.#whyWrite(noted) : [],
      };
    });
  }

  /** The chosen requests with the login of a later capture. */
  renew(later: Notebook): RequestSpec[] {
    for (const result of this.ofChosen) {
      result.steps = renewSteps(result, later);
      if (result.chain) result.chain.steps = result.steps;
    }
    return this.specs;
  }

  /** What a GET stores or calls. */
  #whyWrite(noted: Noted): ResilienceMessage[] {
    const [calls, names] = [this.#notebook.callsOf(noted), this.#notebook.storedBy(noted.label)];
    const hosts = this.outside.filter(({ host }) =>
      calls.some(({ to, port }) => to === OUTSIDE && host.endsWith(`:${port}`)),
    );
    const outside = [...new Set(hosts.map(({ host }) => host))].map((host) =>
      message('resilience.learn.outside', { host }),
    );
    return [
      names === '' ? message('resilience.learn.leaves') : message('resilience.learn.stores', { names }),
      ...outside,
    ];
  }
}

/** For a write with steps, returns the original request, which supplies the label. Copies come from the chain. */
function requestOf({ steps, chain }: Trial): RequestSpec {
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
      ? chainOf(later.history, again, chain.scope, ({ label }) => labels.includes(label))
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
