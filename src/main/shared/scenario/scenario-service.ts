/**
 * Lists a panel's scenarios and runs one at a time. All windows share the run. Its phase goes from `opening` to
 * `running` to `over`. Its `moments` are the timeline entries so far.
 */
import path from 'node:path';
import { OrreryError, toOrreryError } from '#protocol/errors.ts';
import type { Client, HandlersOf } from '#contract/contract.ts';
import type { KeptScenario, ScenarioStart, ScenarioState } from '#contract/scenarios-schema.ts';
import type { EngineName } from '#core/shared/state/journal.ts';
import { isOver } from '#core/shared/load/load-run.ts';
import { readScenario } from '#core/shared/scenario/read-scenario.ts';
import { recordScenario } from '#core/shared/scenario/record-scenario.ts';
import { isProject, onEngine, type Scenario } from '#core/shared/scenario/scenario-schema.ts';
import { Latest } from '../latest.ts';
import { findInAncestors } from '../own-files.ts';
import { checkCanOpen, closeSystem, needsCopy, type ScenarioProjects } from './open-system.ts';
import { pastEvents } from './past-events.ts';
import { checkRemoteHosts, runScenario } from './run-scenario.ts';
import { saveBaseFolder, saveScenario, savedScenarios, readScenarios, removeScenario } from './scenario-files.ts';

export class ScenarioService {
  readonly #connect: () => Client;
  readonly #projects: ScenarioProjects;
  #cachedClient: Client | null = null;
  readonly #state = new Latest<ScenarioState | null>(null);
  #running: { stop: AbortController; done: Promise<void> } | null = null;

  /** `connect` returns an in-process client of the panel. */
  constructor(connect: () => Client, projects: ScenarioProjects) {
    this.#connect = connect;
    this.#projects = projects;
  }

  get handlers(): HandlersOf<'scenarios'> {
    return {
      'scenarios.list': async () => {
        const home = await this.#home();
        return [...savedScenarios(home), ...builtInScenarios(home, this.#projects)];
      },
      'scenarios.keep': async ({ id, text, folder, replaces }) => {
        const home = await this.#home();
        saveScenario(home, id, text, replaces);
        if (folder !== undefined) saveBaseFolder(home, id, folder);
        return null;
      },
      'scenarios.remove': async ({ id }) => {
        const text = removeScenario(await this.#home(), id);
        // The next scenario of this name must not inherit the result.
        if (this.#state.value?.file === id && this.#running === null) this.#state.set(null);
        return text;
      },
      'scenarios.start': (start) => this.#start(start),
      'scenarios.stop': async () => {
        await this.close();
        return null;
      },
      'scenarios.follow': (_, signal) => this.#state.follow(signal),
      'scenarios.record': () => this.#recordScenario(),
    };
  }

  /** Connects lazily, because the panel's handlers are created after this service. */
  get #client(): Client {
    this.#cachedClient ??= this.#connect();
    return this.#cachedClient;
  }

  async #home(): Promise<string> {
    return (await this.#client.call('host.info', undefined)).dataFolder;
  }

  /** Aborts the running scenario; resolves when its system is closed. */
  async close(): Promise<void> {
    this.#running?.stop.abort();
    await this.#running?.done;
  }

  /**
   * Validates the request and starts the run in the background. If validation fails, the running cluster or project is
   * left untouched.
   */
  async #start(start: ScenarioStart): Promise<null> {
    const { file, text, closes, allowRemote } = start;
    const scenario = readScenario(text, file);
    checkRemoteHosts(scenario, allowRemote);
    if ((await runningSystem(this.#client)) !== null)
      await checkCanOpen(this.#client, scenario.open, folderOf(start), this.#projects);
    // The running system may have changed during `checkCanOpen`, so query it again.
    const running = await runningSystem(this.#client);
    // `closes` names the system that the user has agreed to close.
    if (running !== null && running !== closes?.cluster)
      throw new OrreryError('conflict', {
        reason: 'The scenario would close the running system, which needs confirmation',
      });
    if (this.#running !== null) throw new OrreryError('run-in-progress', { what: 'Another scenario' });
    const stop = new AbortController();
    const startedAtMs = Date.now();
    this.#state.set({ file, text, phase: 'opening', startedAtMs, moments: [], result: null, failure: null });
    const done = this.#run(scenario, start, stop.signal).finally(() => {
      this.#running = null;
    });
    this.#running = { stop, done };
    return null;
  }

  /** Runs the scenario and publishes its progress and its result or error. Never rejects. */
  async #run(scenario: Scenario, start: ScenarioStart, signal: AbortSignal): Promise<void> {
    const client = this.#client;
    try {
      const engine = await closeCurrentSystem(client, start.closes?.keepAs ?? null);
      const result = await runScenario(onEngine(scenario, engine), {
        client,
        signal,
        folder: folderOf(start),
        onCopy: await needsCopy(client, scenario.open, folderOf(start), this.#projects),
        allowRemote: start.allowRemote,
        onOpen: () => this.#updateState({ phase: 'running' }),
        onTimelineEntry: (entry) => this.#updateState({ moments: [...(this.#state.value?.moments ?? []), entry] }),
      });
      this.#updateState({ phase: 'over', result });
    } catch (error) {
      const failure = signal.aborted ? null : toOrreryError(error, 'Orrery').message;
      this.#updateState({ phase: 'over', failure });
    }
  }

  #updateState(change: Partial<ScenarioState>): void {
    const state = this.#state.value;
    if (state !== null) this.#state.set({ ...state, ...change });
  }

  /** Generates a scenario file that replays the actions taken on the running system so far. Throws `no-cluster`. */
  async #recordScenario(): Promise<string> {
    const snapshot = await this.#client.call('cluster.picture', undefined);
    if (snapshot.phase !== 'running') throw new OrreryError('no-cluster');
    const events = await pastEvents(this.#client, ({ body }) => body.type === 'cluster-starting');
    const runs = await this.#client.call('load.list', undefined);
    // A scenario has neither functions nor inputs.
    const repeatable = runs.filter(({ plan }) => plan.target.kind !== 'function' && plan.inputs === undefined);
    const load = repeatable.find(({ cluster, state }) => cluster === snapshot.cluster && isOver(state)) ?? null;
    return recordScenario({ snapshot, events, load });
  }
}

const folderOf = (start: ScenarioStart): string | null => (start.path === null ? null : path.dirname(start.path));

/** The id of the running cluster or project; null if there is none. */
async function runningSystem(client: Client): Promise<string | null> {
  const { phase, cluster } = await client.call('cluster.picture', undefined);
  return phase === 'none' || phase === 'stopped' ? null : cluster;
}

/**
 * Stops any load test and closes the running cluster or project, so that a scenario can start. Resolves with the engine
 * of the closed cluster, so that the scenario can use the same one. Resolves with null if there was no cluster.
 */
async function closeCurrentSystem(client: Client, keepAs: string | null): Promise<EngineName | null> {
  const { project, engine } = await client.call('cluster.picture', undefined);
  await endLoad(client);
  await closeSystem(client, { keepAs });
  return project === null ? (engine?.name ?? null) : null;
}

/** Stops the running load test, if any, and waits until it has ended. */
async function endLoad(client: Client): Promise<void> {
  const stopError = await client.call('load.stop', undefined).catch((error: unknown) => error);
  // `load.stop` resolves with null on success. It rejects if no test is running, and then there is nothing to wait for.
  if (stopError !== null) return;
  const subscription = new AbortController();
  for await (const { head } of client.stream('load.follow', undefined, subscription.signal)) {
    if (head !== null && !isOver(head.state)) continue;
    subscription.abort();
    return;
  }
}

function builtInScenarios(home: string, { exampleFolder }: ScenarioProjects): KeptScenario[] {
  const folder = findInAncestors('examples/scenarios');
  // A packaged build may not include the examples.
  if (folder === null) return [];
  return readScenarios([folder]).map(({ file, text, scenario: { open } }) => {
    // An installed example project runs from a copy in the data folder. Choose the base folder so that the scenario's
    // relative path `../<example>` resolves to that copy.
    const example = isProject(open) ? exampleFolder(path.basename(open.project), home) : null;
    const base = example === null ? {} : { folder: path.join(example, '..', 'scenarios') };
    return { id: path.basename(file), text, isOwn: false, ...base };
  });
}
