/** Learns requests while the user or a command uses the open project, and supplies the chosen ones to resilience runs. */
import { setTimeout as delay } from 'node:timers/promises';
import { OrreryError } from '#protocol/errors.ts';
import type { Client, HandlersOf, InputOf } from '#contract/contract.ts';
import type { LearningState } from '#contract/learning-schema.ts';
import type { ObservedRequest } from '#core/compose/project/requests.ts';
import { OUTSIDE } from '#core/shared/services/traffic.ts';
import type { Noted } from '#core/compose/workload/learned-requests.ts';
import { throwUsageError } from '#core/shared/input/parse-values.ts';
import type { RequestSpec } from '#core/shared/input/request-spec.ts';
import { connectionKey, type ServiceEdge } from '#core/compose/resilience/edge.ts';
import { REPORTED_WITHIN_MS } from '#core/compose/resilience/facts/calls.ts';
import { message, type ResilienceMessage } from '#core/compose/resilience/message.ts';
import { jobCalls, proposeRequests, reachOf, usualCalls } from '#core/compose/resilience/planning/propose-requests.ts';
import { gapOfRate } from '#core/compose/resilience/planning/request-rate.ts';
import { serviceOf } from '#core/compose/resilience/recording/recorder.ts';
import type { NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { Latest } from '../../shared/latest.ts';
import type { OutsideGuard } from '../outside/outside-guard.ts';
import { OutsideDeclined } from '../outside/visit.ts';
import type { CopyAccess } from '../sandbox/copy/copy-service.ts';
import type { Chain } from './learned-steps.ts';
import { startCapture, type Capture, type TapOf } from './learning-capture.ts';
import { LentPorts } from './lent-ports.ts';
import { Notebook } from './learning-notebook.ts';
import { WRITES_NEED_COPY } from './in-place.ts';
import { notesOn } from './learning-notes.ts';
import { LearningResults } from './learning-results.ts';
import { Trials, type Trial } from './learning-trials.ts';
import { WriteTrial } from './learning-write.ts';
import { hasOutsideJob } from './outside-jobs.ts';
import { observeCalls, untilLogging } from './observed-calls.ts';
import { signerOf } from './signatures.ts';

/** How long a run waits for a new login. */
const LOGIN_TIMEOUT_MS = 15 * 60_000;
const NOTHING: LearningState = {
  phase: 'idle',
  addresses: [],
  requests: [],
  notes: [],
  hasPorts: false,
  returned: [],
  needsLogin: false,
  renewals: 0,
};

export type LearnedWorkload = {
  requests: RequestSpec[];
  /** Why allowed writes get no verdict. */
  notes: ResilienceMessage[];
  /** The label of each request, under which it was tried. */
  labels: string[];
  /** The steps of those requests that need any. */
  chains: ReadonlyMap<RequestSpec, Chain>;
  /** Resolves with the same requests under a new login, or with null if there is none. */
  renew(signal: AbortSignal): Promise<RequestSpec[] | null>;
};
type TrialOptions = Omit<InputOf<'learning.choose'>, 'label' | 'isChosen'>;

/** Null unless the connection is between two services of the project. */
function nameOf({ from, to, port }: ServiceEdge, nodes: readonly NodeSnapshot[]): string | null {
  const [caller, callee] = [from, to].map(
    (name) => nodes.filter(({ node, service }) => node === name && service?.service !== '').map(serviceOf)[0],
  );
  return caller === undefined || callee === undefined || caller === callee
    ? null
    : connectionKey({ from: caller, to: callee, port });
}

export class LearningService {
  /** Also receives each request of a first capture. */
  onCaptured: ((captured: Noted['captured']) => void) | null = null;
  /** Null unless a copy is open. */
  copy: () => Pick<CopyAccess, 'openGateway' | 'closeGateway' | 'blocked'> | null = () => null;
  readonly #connect: () => Client;
  readonly #tapOf: TapOf;
  readonly #readSecrets: () => Promise<string[]>;
  readonly #isTesting: () => boolean;
  readonly #guard: OutsideGuard;
  readonly #state = new Latest(NOTHING);
  #notebook = new Notebook();
  /** While a run waits for a login, requests are captured into a notebook of their own. */
  #renewal: { notebook: Notebook; done(hasLoggedIn: boolean): void } | null = null;
  #renewals = 0;
  #capture: Pick<Capture, 'end'> | null = null;
  #phase: LearningState['phase'] = 'idle';
  /** Set while a capture ends for the trial of its reads. An idle phase in between would invite a click that is then lost. */
  #isHandingOver = false;
  readonly #ports = new LentPorts();
  #addresses: string[] = [];
  /** The project's connections; null until the reads have been tried. */
  #connections: string[] | null = null;
  #results = new LearningResults(this.#notebook);
  #nodes: readonly NodeSnapshot[] = [];
  /** Aborts whatever belongs to the requests that are forgotten. */
  #forgetting = new AbortController();

  /** `isTesting`: whether a resilience run is in progress. */
  constructor(
    connect: () => Client,
    tapOf: TapOf,
    readSecrets: () => Promise<string[]>,
    isTesting: () => boolean,
    guard: OutsideGuard,
  ) {
    this.#readSecrets = readSecrets;
    [this.#connect, this.#tapOf, this.#isTesting, this.#guard] = [connect, tapOf, isTesting, guard];
  }

  get handlers(): HandlersOf<'learning'> {
    return {
      'learning.capture': (input, signal) => this.#captureRequests(input?.hasCommand === true, signal),
      'learning.start': () => this.#start(),
      'learning.acknowledge': async () => (this.#ports.acknowledge(), this.#enter(this.#phase), null),
      'learning.end': () => this.endCapture(),
      'learning.propose': (input, context) => this.#propose(input, context?.signal),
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
    this.#results = new LearningResults(this.#notebook);
    this.#guard.forget();
    this.#enter('idle');
    return null;
  }

  async endCapture(): Promise<LearningState> {
    await this.#capture?.end();
    return this.#enter('idle');
  }

  /** The label under which a capture can be chosen. */
  labelOf({ node, startUs }: Noted['captured']): string | undefined {
    return this.#notebook.history.find(({ captured }) => captured.node === node && captured.startUs === startUs)?.label;
  }

  /** Null if no request is chosen. Throws `run-in-progress` while requests are being learned. */
  workload(): LearnedWorkload | null {
    this.#requireIdle();
    const [results, notebook] = [this.#results, this.#notebook];
    const { specs } = results;
    const chosen = results.ofChosen.map((result, index) => ({ ...result, spec: specs[index] as RequestSpec }));
    if (chosen.length === 0) return null;
    return {
      requests: specs,
      notes: results.omissions,
      labels: chosen.map(({ steps }) => steps.at(-1)?.noted.label ?? ''),
      chains: new Map(chosen.flatMap(({ spec, chain }) => (chain ? [[spec, chain] as const] : []))),
      renew: async (signal) => {
        const later = await this.#awaitLogin(signal);
        later?.labelLike(notebook);
        return later && results.renew(later);
      },
    };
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

  async #start(): Promise<LearningState> {
    const capture = this.#captureRequests(false, new AbortController().signal);
    await capture.next();
    // A later failure ends the capture, which the state shows.
    capture.next().catch(() => undefined);
    return this.#state.value;
  }

  async *#captureRequests(hasCommand: boolean, closed: AbortSignal): AsyncGenerator<LearningState> {
    this.#requireIdle();
    if (this.#renewal === null) this.#startAfresh();
    const [notebook, client] = [this.#renewal?.notebook ?? this.#notebook, this.#connect()];
    const [copy, done] = [this.copy(), new AbortController()];
    const signal = AbortSignal.any([closed, this.#forgetting.signal, done.signal]);
    let secrets: string[] = [];
    const listener = {
      hasInternal: this.onCaptured !== null,
      onRequest: (sent: Noted['captured']) => {
        const request = { ...sent, sign: signerOf(sent, secrets) };
        if (request.isInternal) return this.onCaptured?.(request);
        const known = notebook.requests.size;
        notebook.add(request);
        this.onCaptured?.(request);
        if (notebook.requests.size !== known) this.#enter(this.#phase);
      },
      onUnreadable: notebook.addUnreadable.bind(notebook),
    };
    this.#enter('capturing');
    try {
      const calls = observeCalls(client, () => this.#nodes, done.signal);
      secrets = await this.#readSecrets();
      const capture = await startCapture(client, this.#tapOf, listener, signal);
      this.#nodes = (await client.call('cluster.picture', undefined)).nodes;
      const watched = this.#watchCalls(notebook, calls, capture, signal);
      watched.catch(() => undefined);
      const refused = await copy?.openGateway(hasCommand, signal);
      refused?.addEventListener('abort', () => done.abort());
      if (copy !== null && !hasCommand) this.#ports.lend(capture.addresses);
      const end = async (): Promise<void> => {
        await Promise.all([capture.end().then(() => watched), copy?.closeGateway()]);
        refused?.throwIfAborted();
      };
      [this.#capture, this.#addresses] = [{ end }, capture.addresses];
      yield this.#enter('capturing');
      await watched.finally(() => refused?.throwIfAborted());
    } finally {
      done.abort();
      this.#ports.giveBack();
      this.#enter(this.#phase);
      // Whoever ends the capture or deletes the copy gets a failure.
      await copy?.closeGateway().catch(() => undefined);
      client.close();
      if (this.#phase === 'capturing' && !this.#isHandingOver) this.#enter('idle');
    }
  }

  /** Notes what the user's own requests reach, store and call, until the capture ends. */
  async #watchCalls(
    notebook: Notebook,
    calls: ObservedRequest[],
    { ended }: Capture,
    signal: AbortSignal,
  ): Promise<void> {
    const results = this.#results;
    await using visit = await this.#guard.visit(undefined, signal);
    for (let hasEnded = false; !hasEnded;) {
      hasEnded = await Promise.race([ended.then(() => true), delay(REPORTED_WITHIN_MS, false)]);
      notebook.attribute(calls, hasEnded ? 0 : (Date.now() - 4 * REPORTED_WITHIN_MS) * 1_000);
      results.outside = visit.unexpected;
      if (hasEnded) notebook.findStoringReads(calls);
      this.#enter(this.#phase);
    }
  }

  async #propose(
    { preferred = [], rate }: InputOf<'learning.propose'>,
    signal: AbortSignal | undefined,
  ): Promise<LearningState> {
    this.#requireNoRun();
    this.#isHandingOver = true;
    try {
      await this.#capture?.end();
    } catch (error) {
      this.#enter('idle');
      throw error;
    } finally {
      this.#isHandingOver = false;
    }
    const { tried, chosen } = this.#results;
    const reads = [...this.#notebook.requests.values()].filter(({ kind }) => kind === 'read');
    await this.#try(reads, { rate }, signal);
    const candidates = [...tried].flatMap(([label, one]) =>
      one.rejected === null && reads.some((read) => read.label === label) ? { ...one, label } : [],
    );
    for (const { label } of proposeRequests(candidates, preferred)) chosen.add(label);
    return this.#enter('idle');
  }

  async #choose(
    { label, isChosen, ...options }: InputOf<'learning.choose'>,
    signal: AbortSignal | undefined,
  ): Promise<LearningState> {
    this.#requireNoRun();
    this.#requireIdle();
    const { tried, chosen } = this.#results;
    const noted = this.#notebook.requests.get(label) ?? throwUsageError('that request was not learned');
    if (isChosen && noted.kind === 'write' && this.copy() === null) throwUsageError(WRITES_NEED_COPY);
    if (isChosen && tried.get(label)?.rejected !== null) await this.#try([noted], options, signal);
    const result = tried.get(label);
    if (isChosen && result?.rejected === null) {
      // Sent by itself too, a step could replace the token or the cart of a prepared copy.
      for (const step of result.steps) chosen.delete(step.noted.label);
      chosen.add(label);
    } else chosen.delete(label);
    return this.#enter('idle');
  }

  /** Sends the requests one at a time, so that each call can be attributed. */
  async #try(requests: readonly Noted[], options: TrialOptions, cancelled: AbortSignal | undefined): Promise<void> {
    if (this.#phase === 'trying') this.#requireIdle();
    const [client, done, notebook, results] = [this.#connect(), new AbortController(), this.#notebook, this.#results];
    const signal = AbortSignal.any([done.signal, this.#forgetting.signal, ...(cancelled ? [cancelled] : [])]);
    this.#enter('trying');
    try {
      const calls = observeCalls(client, () => this.#nodes, signal);
      const nodes = (this.#nodes = (await client.call('cluster.picture', undefined)).nodes);
      const trials = new Trials({
        nodes,
        notebook,
        signal,
        gapMs: options.rate === undefined ? 0 : gapOfRate(options.rate),
      });
      const tried: [Noted, Trial][] = [];
      if (requests.length > 0) await untilLogging(client, nodes, signal);
      const startUs = Date.now() * 1_000;
      for (const noted of requests)
        if (noted.kind === 'write') tried.push([noted, await this.#tryWrite(noted, trials, options)]);
        else if (!(await hasOutsideJob(noted, trials, calls))) tried.push([noted, await trials.read(noted)]);
      await delay(Math.max(0, trials.respondedMs + 2 * REPORTED_WITHIN_MS - Date.now()), undefined, { signal });
      const name = (edge: ServiceEdge): string | null => nameOf(edge, nodes);
      const connections = await client.call('projects.connections', undefined, { signal });
      this.#connections = [...new Set(connections.flatMap((connection) => name(connection) ?? []))];
      const ended = calls.filter(({ outcome }) => outcome !== 'waiting');
      for (const [noted, trial] of tried) {
        const copies = ended.filter(
          ({ from, trace }) => from === OUTSIDE && trace !== null && trial.traces.includes(trace),
        );
        const caused = usualCalls(copies, calls, name);
        if (noted.kind === 'read' && notebook.checkRead(noted, caused)) continue;
        const jobs = noted.kind === 'write' ? jobCalls(copies, ended, startUs) : [];
        results.tried.set(noted.label, { ...trial, ...reachOf([...caused, ...jobs], name) });
      }
    } catch (error) {
      if (!(error instanceof OutsideDeclined)) throw error;
    } finally {
      done.abort();
      client.close();
      this.#enter('idle');
    }
  }

  async #tryWrite(write: Noted, trials: Trials, { steps = [], outside }: TrialOptions): Promise<Trial> {
    const { signal } = trials.context;
    await using visit = await this.#guard.visit(outside, signal);
    const allowed = [write.label, ...steps, ...this.#results.chosen];
    const trial = await new WriteTrial(write, { trials, visit, allowed }).run();
    const hosts = new Set(visit.callsOf(write.label)?.map(({ host }) => host));
    return {
      ...trial,
      said: [...trial.said, ...[...hosts].map((host) => message('resilience.learn.outside', { host }))],
    };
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
    const requests = this.#results.list((edge) => nameOf(edge, this.#nodes));
    const login = { needsLogin: this.#renewal !== null, renewals: this.#renewals };
    this.#state.set({
      phase,
      addresses: this.#addresses,
      requests,
      notes:
        this.#connections === null
          ? (this.copy()?.blocked.notes ?? [])
          : notesOn(this.#notebook, this.#results, {
              nodes: this.#nodes,
              addresses: this.#addresses,
              connections: this.#connections,
            }),
      ...this.#ports.state,
      ...login,
    });
    return this.#state.value;
  }
}
