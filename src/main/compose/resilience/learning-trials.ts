/** Sends copies of learned requests, to see whether they work, what they reach, and where a write's mark is stored. */
import { randomBytes, randomInt } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { formatTraceparent } from '#algorithms/trace-context.ts';
import { TRACEPARENT_HEADER } from '#protocol/traces.ts';
import type { Client } from '#contract/contract.ts';
import type { ResilienceStart } from '#contract/resilience-schema.ts';
import {
  markingsOf,
  rejectionOf,
  specOf,
  withCredentialsOf,
  type Captured,
  type Rejection,
  type Response,
} from '#core/compose/workload/learned-requests.ts';
import { withMark } from '#core/compose/workload/marked-request.ts';
import type { RequestSpec } from '#core/shared/input/request-spec.ts';
import { markOf, placeKey } from '#core/compose/resilience/recording/reading.ts';
import { message, type ResilienceMessage } from '#core/compose/resilience/message.ts';
import type { NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { openAuditStores } from './audit-stores.ts';
import type { Notebook } from './learning-notebook.ts';
import { ProjectRequest } from './project-request.ts';

/** A majority of three tells a request's calls from background work. A second copy shows a unique field. */
const COPIES = 3;
const TIMEOUT_MS = 15_000;
/** A worker may store a write this much later. */
const STORED_WITHIN_MS = 1_500;

/** `traces` identify the copies in the capture. `rejection` is null if all worked. `fields` hold the mark. */
export type Trial = {
  spec: RequestSpec;
  traces: string[];
  rejection: ResilienceMessage | null;
  fields: string[];
  said: ResilienceMessage[];
};
type Context = { client: Client; nodes: readonly NodeSnapshot[]; notebook: Notebook; signal: AbortSignal };

const LOGGED_OUT: readonly (Rejection | null)[] = ['session', 'logged-out'];

export class Trials {
  readonly #context: Context;
  /** Differs from every run's prefix, so that an audit does not count these copies. */
  readonly #prefix = `zx${randomInt(36 ** 3, 36 ** 4).toString(36)}`;
  #lastSerial = 0;

  constructor(context: Context) {
    this.#context = context;
  }

  /** Sends copies until one is rejected. If its session has ended, tries the latest one of the capture. */
  async repeat(captured: Captured, learned = specOf(captured)): Promise<Trial> {
    const { notebook } = this.#context;
    const traces: string[] = [];
    let [spec, mayRenew] = [learned, notebook.lastAuthenticated(captured) !== captured];
    while (traces.length < COPIES) {
      const trace = randomBytes(16).toString('hex');
      const response = await this.#send(captured, spec, trace);
      const rejection = rejectionOf(captured, response, notebook.sawLogout);
      if (rejection === null) traces.push(trace);
      else if (mayRenew && LOGGED_OUT.includes(rejection))
        [spec, mayRenew] = [withCredentialsOf(spec, notebook.lastAuthenticated(captured)), false];
      else {
        const values = { status: response.status ?? '', original: captured.status };
        const reason = message(`resilience.learn.rejected.${rejection}`, values);
        return { spec, traces: [], rejection: reason, fields: [], said: [] };
      }
    }
    return { spec, traces, rejection: null, fields: [], said: [] };
  }

  /** Changes data, so it needs the user's consent. Tries a mark in one field after another, until a store has it. */
  async markWrite(captured: Captured, login: ResilienceStart['storeLogin']): Promise<Trial> {
    const { client, signal } = this.#context;
    const closing = new AbortController();
    const stores = openAuditStores(client, this.#prefix, AbortSignal.any([signal, closing.signal]), login);
    const search = async (afterSerial: number, fields: string): Promise<ResilienceMessage> => {
      await delay(STORED_WITHIN_MS, undefined, { signal });
      // The run's audit reports a store client that fails.
      const { marks = [], unread: [unread] = [] } = (await stores.read('all').catch(() => null)) ?? {};
      const places = marks.filter(({ serials }) => serials.some((one) => one > afterSerial)).map(placeKey);
      if (places.length > 0) return message('resilience.learn.found', { fields, places: places.join(', ') });
      return unread === undefined
        ? message('resilience.learn.not-found', { fields })
        : message('resilience.learn.not-read', { fields, store: unread.store, cause: unread.cause });
    };
    let [accepted, rejected]: (Trial | undefined)[] = [];
    try {
      for (const marked of markingsOf(captured)) {
        if (marked.length === 0 && accepted !== undefined) break;
        const [serial, fields] = [this.#lastSerial, marked.map(({ name }) => name)];
        const trial = { ...(await this.repeat(captured, specOf(captured, marked))), fields };
        if (trial.rejection !== null) rejected = trial;
        else if (marked.length === 0) return { ...trial, said: [message('resilience.learn.unmarked')] };
        else {
          const result = await search(serial, fields.join(', '));
          if (result.text === 'resilience.learn.found') return { ...trial, said: [result] };
          accepted ??= { ...trial, said: [result] };
        }
      }
    } finally {
      closing.abort();
    }
    // The last marking is the unchanged request, so there is a result.
    return (accepted ?? rejected) as Trial;
  }

  async #send({ node, port }: Captured, spec: RequestSpec, traceId: string): Promise<Response> {
    const { nodes, signal } = this.#context;
    const copy = spec.source === 'har' ? spec : withMark(spec, markOf(this.#prefix, (this.#lastSerial += 1)));
    const traceparent = formatTraceparent({ traceId, parentId: traceId.slice(16), sampled: false });
    let location = '';
    const end = await new ProjectRequest(spec, { service: node, port }, nodes)
      .send(copy, nodes, {
        defaultHeaders: { [TRACEPARENT_HEADER]: traceparent },
        signal: AbortSignal.any([signal, AbortSignal.timeout(TIMEOUT_MS)]),
        onStatus: (_, headers) => (location = headers?.location ?? ''),
      })
      .catch(() => null);
    signal.throwIfAborted();
    return { status: end?.outcome === 'complete' ? end.status : null, location };
  }
}
