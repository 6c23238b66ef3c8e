/** Learns requests while the user or a command uses the open project, and supplies the chosen ones to resilience runs. */
import { setTimeout as delay } from 'node:timers/promises';
import { OrreryError } from '#protocol/errors.ts';
import type { Client, HandlersOf, InputOf } from '#contract/contract.ts';
import type { LearnedRequest, LearningState } from '#contract/learning-schema.ts';
import { OUTSIDE } from '#core/shared/services/traffic.ts';
import { fieldsNamed, specOf, withCredentialsOf } from '#core/compose/workload/learned-requests.ts';
import { throwUsageError } from '#core/shared/input/parse-values.ts';
import { hasCredentials, type RequestSpec } from '#core/shared/input/request-spec.ts';
import { connectionKey, type ServiceEdge } from '#core/compose/resilience/edge.ts';
import { REPORTED_WITHIN_MS } from '#core/compose/resilience/facts/calls.ts';
import { message, type ResilienceMessage } from '#core/compose/resilience/message.ts';
import { proposeRequests, reachOf, type Reach } from '#core/compose/resilience/planning/propose-requests.ts';
import { serviceOf } from '#core/compose/resilience/recording/recorder.ts';
import type { NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { Latest } from '../../shared/latest.ts';
import { observeCalls, startCapture, type Capture, type TapOf } from './learning-capture.ts';
import { Notebook, type Noted } from './learning-notebook.ts';
import { Trials, type Trial } from './learning-trials.ts';

/** How long a run waits for a new login. */
const LOGIN_TIMEOUT_MS = 15 * 60_000;
const NOTHING: LearningState = {
  phase: 'idle',
  addresses: [],
  requests: [],
  notes: [],
  needsLogin: false,
  renewals: 0,
};

/** The chosen requests. `renew` resolves with the same ones under a new login, or with null if there is none. */
export type LearnedWorkload = { requests: RequestSpec[]; renew(signal: AbortSignal): Promise<RequestSpec[] | null> };
type Result = Trial & Reach;

/** Null unless the connection is between two services of the project. */
function nameOf({ from, to, port }: ServiceEdge, nodes: readonly NodeSnapshot[]): string | null {
  const [caller, callee] = [from, to].map((name) => nodes.filter(({ node }) => node === name).map(serviceOf)[0]);
  return caller === undefined || callee === undefined || caller === callee
    ? null
    : connectionKey({ from: caller, to: callee, port });
}

export class LearningService {
  readonly #connect: () => Client;
  readonly #tapOf: TapOf;
  readonly #isTesting: () => boolean;
  readonly #state = new Latest(NOTHING);
  #notebook = new Notebook();
  /** While a run waits for a login, requests are captured into a notebook of their own. */
  #renewal: { notebook: Notebook; done(hasLoggedIn: boolean): void } | null = null;
  #renewals = 0;
  #capture: Capture | null = null;
  #phase: LearningState['phase'] = 'idle';
  #addresses: string[] = [];
  /** The project's connections; null until the reads have been tried. */
  #connections: string[] | null = null;
  readonly #results = new Map<string, Result>();
  readonly #chosen = new Set<string>();
  /** Aborts whatever belongs to the requests that are forgotten. */
  #forgetting = new AbortController();

  /** `isTesting`: whether a resilience run is in progress. */
  constructor(connect: () => Client, tapOf: TapOf, isTesting: () => boolean) {
    [this.#connect, this.#tapOf, this.#isTesting] = [connect, tapOf, isTesting];
  }

  get handlers(): HandlersOf<'learning'> {
    return {
      'learning.capture': (_, signal) => this.#captureRequests(signal),
      'learning.propose': ({ preferred }, context) => this.#propose(preferred, context?.signal),
      'learning.match': async ({ patterns }) => this.#notebook.match(patterns),
      'learning.choose': (choice, context) => this.#choose(choice, context?.signal),
      'learning.renew': async ({ hasLoggedIn }) => {
        await this.#capture?.end();
        this.#renewal?.done(hasLoggedIn);
        return null;
      },
      'learning.forget': async () => this.#startAfresh(),
      'learning.follow': (_, signal) => this.#state.follow(signal),
    };
  }

  forget(): null {
    this.#forgetting.abort();
    this.#renewal?.done(false);
    [this.#forgetting, this.#notebook, this.#connections] = [new AbortController(), new Notebook(), null];
    [this.#capture, this.#addresses] = [null, []];
    this.#results.clear();
    this.#chosen.clear();
    this.#enter('idle');
    return null;
  }

  /** Null if no request is chosen. Throws `run-in-progress` while requests are being learned. */
  workload(): LearnedWorkload | null {
    this.#requireIdle();
    const chosen = [...this.#notebook.requests.values()].flatMap((noted) => {
      const result = this.#results.get(noted.label);
      return result !== undefined && this.#chosen.has(noted.label) ? { noted, result } : [];
    });
    const renew = async (signal: AbortSignal): Promise<RequestSpec[] | null> => {
      const notebook = await this.#awaitLogin(signal);
      if (notebook === null) return null;
      return chosen.map(({ noted: { label, captured }, result }) => {
        // A form's token belongs to its session. The application may have rotated that session since.
        const again = notebook.requests.get(label)?.captured;
        const fresh = again && specOf(again, fieldsNamed(again, result.fields));
        const spec = fresh && hasCredentials(fresh) ? fresh : result.spec;
        return (result.spec = withCredentialsOf(spec, notebook.lastAuthenticated(captured)));
      });
    };
    return chosen.length === 0 ? null : { requests: chosen.map(({ result }) => result.spec), renew };
  }

  async #awaitLogin(signal: AbortSignal): Promise<Notebook | null> {
    const [notebook, { promise, resolve }] = [new Notebook(), Promise.withResolvers<boolean>()];
    const waiting = new AbortController();
    const giveUp = (): void => resolve(false);
    delay(LOGIN_TIMEOUT_MS, undefined, { signal: AbortSignal.any([signal, waiting.signal]) }).then(giveUp, giveUp);
    this.#renewal = { notebook, done: resolve };
    this.#renewals += 1;
    this.#enter('idle');
    const hasLoggedIn = await promise;
    waiting.abort();
    await this.#capture?.end();
    this.#renewal = null;
    this.#enter('idle');
    return hasLoggedIn && notebook.requests.size > 0 ? notebook : null;
  }

  async *#captureRequests(closed: AbortSignal): AsyncGenerator<LearningState> {
    this.#requireIdle();
    if (this.#renewal === null) this.#startAfresh();
    const [notebook, client] = [this.#renewal?.notebook ?? this.#notebook, this.#connect()];
    const signal = AbortSignal.any([closed, this.#forgetting.signal]);
    const listener = {
      onRequest: (request: Noted['captured']) => {
        notebook.add(request);
        this.#enter(this.#phase);
      },
      onUnreadable: notebook.addUnreadable.bind(notebook),
    };
    this.#enter('capturing');
    try {
      const capture = await startCapture(client, this.#tapOf, listener, signal);
      [this.#capture, this.#addresses] = [capture, capture.addresses];
      yield this.#enter('capturing');
      await capture.ended;
    } finally {
      client.close();
      if (this.#phase === 'capturing') this.#enter('idle');
    }
  }

  async #propose(preferred: readonly string[], signal: AbortSignal | undefined): Promise<LearningState> {
    this.#requireNoRun();
    await this.#capture?.end();
    const reads = [...this.#notebook.requests.values()].filter(({ kind }) => kind === 'read');
    await this.#try(reads, signal);
    const candidates = [...this.#results].flatMap(([label, one]) =>
      one.rejection === null && reads.some((read) => read.label === label) ? { ...one, label } : [],
    );
    for (const { label } of proposeRequests(candidates, preferred)) this.#chosen.add(label);
    return this.#enter('idle');
  }

  async #choose(
    { label, isChosen, storeLogin }: InputOf<'learning.choose'>,
    signal: AbortSignal | undefined,
  ): Promise<LearningState> {
    this.#requireNoRun();
    this.#requireIdle();
    const noted = this.#notebook.requests.get(label) ?? throwUsageError('that request was not learned');
    if (isChosen && this.#results.get(label)?.rejection !== null) await this.#try([noted], signal, storeLogin);
    if (isChosen && this.#results.get(label)?.rejection === null) this.#chosen.add(label);
    else this.#chosen.delete(label);
    return this.#enter('idle');
  }

  /** Sends the requests one at a time, so that each call can be attributed. */
  async #try(
    requests: readonly Noted[],
    cancelled: AbortSignal | undefined,
    login?: InputOf<'learning.choose'>['storeLogin'],
  ): Promise<void> {
    if (this.#phase === 'trying') this.#requireIdle();
    const [client, done] = [this.#connect(), new AbortController()];
    const signal = AbortSignal.any([done.signal, this.#forgetting.signal, ...(cancelled ? [cancelled] : [])]);
    this.#enter('trying');
    try {
      const calls = observeCalls(client, signal);
      const { nodes } = await client.call('cluster.picture', undefined);
      const trials = new Trials({ client, nodes, notebook: this.#notebook, signal });
      const tried: [string, Trial][] = [];
      // The taps take a moment to begin their log.
      await delay(REPORTED_WITHIN_MS, undefined, { signal });
      for (const { label, kind, captured } of requests)
        tried.push([label, await (kind === 'write' ? trials.markWrite(captured, login) : trials.repeat(captured))]);
      await delay(2 * REPORTED_WITHIN_MS, undefined, { signal });
      const connections = await client.call('projects.connections', undefined, { signal });
      this.#connections = [...new Set(connections.flatMap((connection) => nameOf(connection, nodes) ?? []))];
      const roots = calls.filter(({ from, outcome }) => from === OUTSIDE && outcome !== 'waiting');
      for (const [label, trial] of tried) {
        const copies = roots.filter(({ trace }) => trace !== null && trial.traces.includes(trace));
        this.#results.set(label, { ...trial, ...reachOf(copies, calls, (call) => nameOf(call, nodes)) });
      }
    } finally {
      done.abort();
      client.close();
      this.#enter('idle');
    }
  }

  #startAfresh(): null {
    this.#requireNoRun();
    return this.forget();
  }

  #requireIdle(): void {
    if (this.#phase !== 'idle') throw new OrreryError('run-in-progress', { what: 'Learning requests' });
  }

  #requireNoRun(): void {
    if (this.#isTesting()) throw new OrreryError('run-in-progress', { what: 'A resilience test' });
  }

  /** Publishes the state. */
  #enter(phase: LearningState['phase']): LearningState {
    this.#phase = phase;
    const requests = [...this.#notebook.requests.values()].map((noted) => this.#describe(noted));
    const login = { needsLogin: this.#renewal !== null, renewals: this.#renewals };
    this.#state.set({ phase, addresses: this.#addresses, requests, notes: this.#notes(), ...login });
    return this.#state.value;
  }

  #describe({ label, kind }: Noted): LearnedRequest {
    const [result, isWrite] = [this.#results.get(label), kind === 'write'];
    const names = result?.connections.join(', ') ?? '';
    const reach = message(`resilience.learn.${names === '' ? 'shallow' : 'reaches'}`, { names });
    const said = result === undefined ? [] : result.rejection ? [result.rejection] : [reach, ...result.said];
    return {
      label,
      isWrite,
      isChosen: this.#chosen.has(label),
      isRejected: Boolean(result?.rejection),
      overwrites: /^(?:PUT|PATCH|DELETE) /.test(label),
      steps: [],
      isStep: false,
      connections: result?.connections ?? [],
      said: isWrite && result === undefined ? [message('resilience.learn.write')] : said,
    };
  }

  #notes(): ResilienceMessage[] {
    const { requests, notes } = this.#notebook;
    if (this.#connections === null) return [];
    if (requests.size === 0) return notes.length > 0 ? notes : [message('resilience.learn.host')];
    const reached = [...this.#chosen].flatMap((label) => this.#results.get(label)?.connections ?? []);
    const names = this.#connections.filter((connection) => !reached.includes(connection)).join(', ');
    return [...(names === '' ? [] : [message('resilience.learn.unreached', { names })]), ...notes];
  }
}
