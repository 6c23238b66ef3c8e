/** The writes that experiments send, each with the state from which it starts. */
import { HOST, type ServiceEdge } from '../../resilience/edge.ts';
import { isInterruption } from '../../resilience/experiments/model/plans.ts';
import type { Read } from '../../resilience/experiments/cases/stale-reads.ts';
import type { Experiment, ExperimentPlan } from '../../resilience/recording/experiment-events.ts';
import { markOf } from '../../resilience/recording/marks.ts';
import { areAlike, compareResponse, type HttpResponse } from '../../resilience/recording/response-classifier.ts';
import { flashMessageOf, pageMessageOf } from '../../workload/flash-message.ts';
import type { Captured } from '../../workload/learned-requests.ts';
import { followRedirects, pageOf } from '../../workload/redirect-page.ts';
import { replacedMessageOf } from '../../workload/replaced-message.ts';
import { sessionSecretsIn } from '../../workload/response-values.ts';
import { AddressedRequest } from '../../workload/addressed-request.ts';
import type { Host } from '../host.ts';
import type { FreshCopy, Prepared, Renew } from './fresh-copies.ts';
import { asUserOf, type LearnedWrite } from './learned-writes.ts';
import { fromByteString } from '../../workload/shell-words.ts';

/** How often a throttled request is sent again, and how far apart. */
const [THROTTLED_ATTEMPTS, THROTTLED_MS] = [30, 3_000];
/** The original's response, and those of the first two repeats, which have no fault. */
const SUCCESSES_MAX = 3;

export type FollowUp = { of: number; requestAfter(response: HttpResponse): AddressedRequest | undefined };
type Entry = {
  state: number;
  request: AddressedRequest | undefined;
  /** Each experiment prepares one of these, and sends it in place of `request`. */
  copy?: FreshCopy;
  /** Or it is made from the response that another write gets in the same experiment. */
  followUp?: FollowUp;
  successes: HttpResponse[];
  alsoNormal?: HttpResponse[] | undefined;
  /** The learned write from which it was derived. */
  parent?: number;
  /** How long the jobs of the copy's steps take. */
  settleMs?: number;
  /** What its reads responded before it. Taken once, because a cache may outlast a restore. */
  readBefore?: Read[];
  /** The store whose changes only its reads show. */
  hiddenStore?: string | undefined;
  /** In the experiments that start from it, this moves every request but its own first one to another session. */
  renew?: Renew;
  /** Or each of them prepares this copy in another session, and sends it in place of those requests. */
  rival?: FreshCopy;
  /** The shortest time in which it has succeeded. */
  fastestMs?: number;
  /** The connections of the workers that are kept behind it. */
  overtakers?: readonly ServiceEdge[] | undefined;
};

const IDS_PER_EXPERIMENT = 1_000;

export const readNameOf = ({ target, label }: AddressedRequest): Omit<Read, 'response'> => ({
  service: target.service ?? HOST,
  name: label.replace(/ [^/]*/, ' '),
});

const holds = ({ body, headers }: HttpResponse, text: string): boolean =>
  `${body} ${headers['location']}`.includes(text);

export class Writes {
  readonly learned: readonly LearnedWrite[];
  /** The POSTs of the smoke test that only read. */
  queries: ReadonlySet<Captured> = new Set();
  /** The sessions that replace those of the smoke test, oldest first, each with the learned write whose tokens it has. */
  readonly sessions: { write: number; renew: Renew }[] = [];
  /** The learned writes that have failed when they, or a variant, were last sent. */
  readonly failing = new Set<number>();
  /** The learned writes whose experiments need ids that no earlier one has had. */
  readonly withFreshIds = new Set<number>();
  /** Called before each wait for a rate limit. */
  onThrottled?: (service: string) => void;
  readonly #host: Pick<Host, 'clock' | 'send'>;
  readonly #expected: readonly string[];
  readonly #entries: Entry[];
  /** Files and memory outlast a run, so a retest must not use the same marks. */
  readonly #prefix: string;
  /** By learned write, the responses that a second request has got when it took effect. */
  readonly #otherSuccesses = new Map<number, HttpResponse[]>();
  /** After a fault, such a response may mean a failure. */
  #isInterrupted = false;
  #serial = 0;
  #skippedIds = 0;
  /** The requests of the present experiment, where they differ from the original ones. */
  #prepared = new Map<number, AddressedRequest | undefined>();
  /** The latest response to each write. */
  readonly #responses = new Map<number, Promise<HttpResponse | null>>();
  /** The write from whose state the present experiment has started. */
  #start = 0;
  /** An entry for each write of the present experiment. It is empty unless the write was acknowledged. */
  #sent: { write: number; request?: AddressedRequest; response?: HttpResponse }[] = [];

  /** `expected` are the texts of `--expect`. */
  constructor(host: Pick<Host, 'clock' | 'send'>, learned: readonly LearnedWrite[], expected: readonly string[] = []) {
    [this.#host, this.learned, this.#expected] = [host, learned, expected];
    this.#prefix = `zq${this.#host.clock.now().toString(36).slice(-4)}`;
    this.#entries = learned.map(({ state, original, alsoNormal }) => ({
      state,
      alsoNormal,
      request: original?.request,
      successes: original ? [original.response] : [],
    }));
  }

  stateOf(write: number): number {
    return this.#entries[write]?.state ?? 0;
  }

  /** Jobs of earlier writes ran for `lateMs` after the write's state was restored, and have led to `state`. */
  drain(write: number, state: number, lateMs: number): void {
    Object.assign(this.#entries[write] ?? {}, this.freshCopyOf(write)?.steps.length ? { settleMs: lateMs } : { state });
  }

  freshCopyOf(write: number): FreshCopy | undefined {
    return this.#entries[write]?.copy;
  }

  /** From now on, each experiment sends such a copy in the write's place. Returns what takes that back. */
  useFreshCopy(write: number, copy: FreshCopy): () => void {
    const entry = this.#entries[write];
    if (entry === undefined) return () => undefined;
    this.#entries[write] = { ...entry, copy, state: copy.state, successes: entry.successes.slice(0, 1) };
    return () => (this.#entries[write] = entry);
  }

  /** How many ids the next experiment with these writes must skip. */
  idsToSkip(writes: readonly number[]): number {
    const needsFresh = writes.some((write) => this.withFreshIds.has(this.#entries[write]?.parent ?? write));
    return needsFresh ? (this.#skippedIds += IDS_PER_EXPERIMENT) : 0;
  }

  /** How long its request takes if nothing is in its way. */
  usualMsOf(write: number): number {
    return this.#entries[this.#entries[write]?.parent ?? write]?.fastestMs ?? 0;
  }

  hiddenStoreOf(write: number): string | undefined {
    return this.#entries[write]?.hiddenStore;
  }

  /** From now on, the responses of its reads stand for its changes in `store`. False if they already do, or it has none. */
  readBack(write: number, store: string): boolean {
    if (this.hiddenStoreOf(write) !== undefined || !this.readsOf(write).length) return false;
    Object.assign(this.#entries[write] ?? {}, { hiddenStore: store });
    return true;
  }

  /** When the smoke test sent the write, and the next one. */
  spanOf(write: number): [sentMs: number, nextMs: number] {
    const { sentMs = Infinity } = this.learned[write] ?? {};
    return [sentMs, Math.min(...this.learned.map((learned) => learned.sentMs ?? 0).filter((atMs) => atMs > sentMs))];
  }

  overtakersOf(write: number): readonly ServiceEdge[] {
    return this.#entries[write]?.overtakers ?? [];
  }

  setOvertakers(write: number, overtakers: readonly ServiceEdge[]): void {
    Object.assign(this.#entries[write] ?? {}, { overtakers });
  }

  /** Adds a write that succeeds as `parent` does. Returns its number. */
  derive(parent: number, sent: AddressedRequest | FreshCopy | FollowUp, state: number): number {
    const how =
      sent instanceof AddressedRequest ? { request: sent } : 'of' in sent ? { followUp: sent } : { copy: sent };
    const { successes = [], alsoNormal, hiddenStore, overtakers } = this.#entries[parent] ?? {};
    const inherited = { parent, successes, alsoNormal, hiddenStore, overtakers };
    return this.#entries.push({ request: undefined, ...how, state, ...inherited }) - 1;
  }

  /** Adds the same write with another state. Returns its number. */
  move(write: number, state: number): number {
    return this.#entries.push({ parent: write, request: undefined, successes: [], ...this.#entries[write], state }) - 1;
  }

  useSecondSession(write: number, session: Pick<Entry, 'renew' | 'rival'>): void {
    Object.assign(this.#entries[write] ?? {}, session);
  }

  /** Returns the number of a write that is never sent, so that an idle experiment can start from `state`. */
  addState(state: number): number {
    return this.#entries.push({ request: undefined, state, successes: [] }) - 1;
  }

  prepare(copy: FreshCopy): Promise<Prepared | null> {
    return copy.prepare(markOf(this.#prefix, (this.#serial += 1)), async (request, original) => {
      const response = await this.fetch(request);
      return response && compareResponse(response, [original]) !== 'failed' ? response : null;
    });
  }

  /** Prepares the fresh copies of an experiment. Returns how long their steps need to settle, or null if there are none. */
  async begin(plan: ExperimentPlan): Promise<number | null> {
    const { write, sent } = plan;
    this.#isInterrupted = isInterruption(plan);
    [this.#prepared, this.#sent, this.#start] = [new Map(), [], write];
    let [first, settleMs]: [Prepared | null, number | null] = [null, null];
    for (const involved of new Set([write, ...sent])) {
      const { copy, settleMs: ownMs = 0 } = this.#entries[involved] ?? {};
      const { template } = this.learned[involved] ?? {};
      // The second write of a pair acts on the records of the first.
      if (involved !== write && template && (settleMs !== null || copy?.steps.length)) {
        if (settleMs !== null) this.#prepared.set(involved, first?.adapt?.(template));
      } else if (copy !== undefined) {
        const prepared = await this.prepare(copy);
        this.#prepared.set(involved, prepared?.request);
        first ??= prepared;
        if (copy.steps.length > 0) settleMs = Math.max(settleMs ?? 0, ownMs);
      }
    }
    await this.#prepareRival(write);
    return settleMs;
  }

  async #prepareRival(write: number): Promise<void> {
    const { rival } = this.#entries[write] ?? {};
    if (rival === undefined) return;
    const prepared = await this.prepare(rival);
    if (prepared === null) this.#prepared.set(write, undefined);
    else this.useSecondSession(write, { renew: () => prepared.request });
  }

  /** False if one of the steps of its fresh copy has failed in the present experiment. */
  isPrepared(write: number): boolean {
    return !this.#prepared.has(write) || this.#prepared.get(write) !== undefined;
  }

  /** `request` is sent in place of the write's own. The status 429 of a retry may come from a lock, and is not waited out. */
  async send(
    write: number,
    { request, isRetry = false }: { request?: AddressedRequest; isRetry?: boolean } = {},
  ): Promise<{ response: Experiment['responses'][number]; issued: string[] }> {
    const isFirst = write === this.#start && this.#sent.every((earlier) => earlier.write !== write);
    const { parent = write, successes = [], alsoNormal = [] } = this.#entries[write] ?? {};
    const second = request || isFirst ? undefined : this.#entries[this.#start]?.renew;
    const renew = second ?? this.sessions.findLast((session) => session.write === parent)?.renew;
    const chosen = Promise.resolve(request ?? this.#requestOf(write)).then((plain) =>
      plain && renew ? renew(plain) : plain,
    );
    const [exchange, startMs] = [{ write }, this.#host.clock.now()];
    this.#sent.push(exchange);
    const pending = chosen.then((renewed) => (renewed ? this.fetch(renewed, isRetry ? 1 : THROTTLED_ATTEMPTS) : null));
    this.#responses.set(write, pending);
    const response = await pending;
    this.failing.add(parent);
    if (!response) return { response: { status: null, isAcknowledged: false }, issued: [] };
    const [original = response] = successes;
    const hasText = this.#expected.every((text) => !holds(original, text) || holds(response, text));
    const result = compareResponse(response, [...successes, ...alsoNormal]);
    const otherSuccesses = this.#isInterrupted ? [] : (this.#otherSuccesses.get(parent) ?? []);
    const isAcknowledged =
      hasText && (result !== 'failed' || otherSuccesses.some((success) => areAlike(response, success)));
    if (hasText && result !== 'failed' && successes.length < SUCCESSES_MAX) successes.push(response);
    if (isAcknowledged) this.failing.delete(parent);
    // A second request may succeed by a shortcut.
    const entry = isAcknowledged && this.#sent.length === 1 && !this.#isInterrupted ? this.#entries[write] : undefined;
    if (entry) entry.fastestMs = Math.min(entry.fastestMs ?? Infinity, this.#host.clock.now() - startMs);
    if (isAcknowledged) Object.assign(exchange, { request: await chosen, response });
    const [{ status }, issued] = [response, sessionSecretsIn(response)];
    return { response: { status, isAcknowledged, ...(result === 'unusual' && { isUnusual: true }) }, issued };
  }

  /** From now on, a response like the last one is a success. False if it is an error by itself, or already is one. */
  async acceptLast(): Promise<boolean> {
    const write = this.#sent.at(-1)?.write ?? 0;
    const [response, parent] = [await this.#responses.get(write), this.#entries[write]?.parent ?? write];
    const known = this.#otherSuccesses.get(parent) ?? [];
    if (!response || compareResponse(response, []) === 'failed' || known.some((success) => areAlike(response, success)))
      return false;
    this.#otherSuccesses.set(parent, [...known, response]);
    return true;
  }

  /** For each write of the last experiment, the message on its page, or on that to which it has redirected. */
  async messages(): Promise<string[][]> {
    const messages: string[][] = [];
    for (const { write, request, response } of this.#sent)
      messages.push(request && response ? await this.#messageOf(write, request, response) : []);
    return messages;
  }

  async #messageOf(write: number, request: AddressedRequest, response: HttpResponse): Promise<string[]> {
    const { parent = write, successes = [] } = this.#entries[write] ?? {};
    if (response.status < 300) {
      const replaced = this.#replacedMessageOf(parent, response);
      // A fatal error may replace the page with a bare sentence.
      const page = successes.some(pageOf) ? (response.body ?? '') : pageOf(response);
      return replaced.length > 0 ? replaced : this.#pageMessageOf(parent, page);
    }
    const location = String(response.headers['location'] ?? '');
    const load = (headers: HttpResponse['headers']): Promise<string | null> =>
      followRedirects(request.spec, { ...response, headers }, (spec) =>
        this.fetch(new AddressedRequest(spec, request.target)),
      );
    // A message in a cookie would show again.
    const [page, again] = [await load(response.headers), await load({ location })];
    return page === null || again === null ? [] : flashMessageOf(location, page, again);
  }

  /** The sender of a webhook reads only the status, and 202 promises the work in any words. */
  #replacedMessageOf(write: number, { status, body }: HttpResponse): string[] {
    const { original, hasIdentity } = this.learned[write] ?? {};
    if (!original || hasIdentity || status === 202) return [];
    const { address, body: sent } = original.request.spec;
    const request = `${address}&${fromByteString(atob(sent ?? ''))}`;
    return replacedMessageOf(body ?? '', original.response.body ?? '', request);
  }

  /** What the reads show now, such as an empty cart, is data and no message. */
  async #pageMessageOf(write: number, page: string): Promise<string[]> {
    if (page === '') return [];
    const present = (await this.read(write)).flatMap(({ response }) => (response ? pageOf(response) : []));
    return pageMessageOf(page, [...(this.learned[write]?.pagesBefore?.() ?? []), ...present]);
  }

  async #requestOf(write: number): Promise<AddressedRequest | undefined> {
    const { request, followUp } = this.#entries[write] ?? {};
    if (followUp === undefined) return this.#prepared.has(write) ? this.#prepared.get(write) : request;
    const response = await this.#responses.get(followUp.of);
    return response ? followUp.requestAfter(response) : undefined;
  }

  /** A step of a fresh copy may only look like a query, and fill a cart in memory. */
  readsOf(write: number): AddressedRequest[] {
    const steps = new Set(this.#entries.flatMap(({ copy }) => copy?.steps ?? []).map(({ captured }) => captured));
    return this.learned[write]?.reads((captured) => this.queries.has(captured) && !steps.has(captured)) ?? [];
  }

  /** The same, as the write's user. */
  ownReadsOf(write: number): AddressedRequest[] {
    return asUserOf(this.learned[write] ?? { template: null }, this.readsOf(write));
  }

  /** Sends the reads that may show the write's change. Each is sent twice, since a page may show a message only once. */
  async read(write: number): Promise<Read[]> {
    const reads: Read[] = [];
    for (const request of this.readsOf(write)) {
      await this.fetch(request);
      reads.push({ ...readNameOf(request), response: await this.fetch(request) });
    }
    return reads;
  }

  /** Fills the caches, and returns the responses from the first time that it did so. */
  async readBefore(write: number): Promise<Read[]> {
    const [entry, reads] = [this.#entries[write], await this.read(write)];
    return entry ? (entry.readBefore ??= reads) : reads;
  }

  /** Null if no response arrives. */
  async fetch(request: AddressedRequest, attempts = THROTTLED_ATTEMPTS): Promise<HttpResponse | null> {
    const { spec } = this.sessions.reduceRight((renewed, { renew }) => renew(renewed), request);
    for (let attempt = 1; ; attempt += 1) {
      const response = await this.#host.send(new AddressedRequest(spec, request.target));
      if (response?.status !== 429 || attempt >= attempts) return response;
      this.onThrottled?.(request.target.service ?? HOST);
      await this.#host.clock.sleep(THROTTLED_MS);
    }
  }
}
