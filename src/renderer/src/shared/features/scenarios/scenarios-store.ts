/** State of the Scenarios page: the available scenarios, and the current or last run. */
import { useStore } from 'zustand';
import { createJSONStorage, persist } from 'zustand/middleware';
import { createStore, type StoreApi } from 'zustand/vanilla';
import { toOrreryError } from '#protocol/errors.ts';
import type { KeptScenario, ScenarioStart, ScenarioState } from '#contract/scenarios-schema.ts';
import { needsConsent, scenarioTargetsOf, type Reach } from '#core/shared/scenario/reach.ts';
import { hasRun, lessonTextIn } from '#core/shared/scenario/lesson-result.ts';
import { readScenario, scenarioTooLarge } from '#core/shared/scenario/read-scenario.ts';
import type { ScenarioResult } from '#core/shared/scenario/scenario-result.ts';
import type { Scenario } from '#core/shared/scenario/scenario-schema.ts';
import { callPanel } from '../../actions.ts';
import { getClient } from '../../bridge.ts';
import { describeFailure } from '../../messages/describe-error.ts';
import { addFeed, keepReading } from '../../stores/feeds.ts';
import { clusterStore } from '../../stores/cluster-store.ts';
import { keepFresh } from '../../stores/keep-fresh.ts';

/**
 * A scenario in the list. `origin` is `ready` if it is built in, `own` if it was written in the editor, and `file` if
 * it was opened from disk. `path` is the file's location on the machine that runs Orrery, or null if unknown; relative
 * paths in the scenario resolve against it.
 */
export type ShownScenario = {
  id: string;
  text: string;
  origin: 'ready' | 'own' | 'file';
  path: string | null;
  /** The text that this window last saw in the file of an `own` scenario. */
  saved?: string | undefined;
} & ({ scenario: Scenario; problem: null } | { scenario: null; problem: string });

type Consent = Pick<ScenarioStart, 'closes' | 'allowRemote'>;

type Scenarios = {
  listed: readonly ShownScenario[];
  chosen: string | null;
  /** The choice that the user predicted for each lesson's question (1-based), by scenario ID. */
  predictions: Readonly<Record<string, number>>;
  /** Set for a prediction that was made after the scenario's last run, and so is none for that run. */
  predictedLate: Readonly<Record<string, boolean>>;
  /** Class votes per choice, by scenario ID. */
  votes: Readonly<Record<string, readonly number[]>>;
  /** The folder of each scenario file, by scenario ID. The user types it, because browsers do not reveal file paths. */
  folders: Readonly<Record<string, string>>;
  /** Scenarios whose answer has been revealed. */
  answered: ReadonlySet<string>;
  isEditing: boolean;
  isPresenting: boolean;
  /** The scenario that will start once the user consents. */
  awaitingConsent: { shown: ShownScenario; reach: Reach } | null;
  /** The current or last run. Its `file` is the scenario's ID. */
  state: ScenarioState | null;
};

const INITIAL: Scenarios = {
  listed: [],
  chosen: null,
  predictions: {},
  predictedLate: {},
  votes: {},
  folders: {},
  answered: new Set(),
  isEditing: false,
  isPresenting: false,
  awaitingConsent: null,
  state: null,
};

/** What the user has entered outlasts a reload, as the run's result does. */
export const scenariosStore: StoreApi<Scenarios> = createStore(
  persist<Scenarios, [], [], Partial<Scenarios>>(() => INITIAL, {
    name: 'orrery.scenarios',
    storage: createJSONStorage(() => sessionStorage),
    partialize: ({ predictions, predictedLate, votes, folders }) => ({ predictions, predictedLate, votes, folders }),
  }),
);
export const useScenarios = <T>(select: (state: Scenarios) => T): T => useStore(scenariosStore, select);

export const nameIn = ({ lesson, name }: Scenario, language: 'en' | 'fr' | 'es'): string =>
  (lesson && lessonTextIn(lesson, language).name) ?? name;

export function shownScenario({
  id,
  text,
  origin,
  path,
  saved = text,
}: Omit<ShownScenario, 'scenario' | 'problem'>): ShownScenario {
  const base = { id, text, origin, path, saved };
  try {
    return { ...base, scenario: readScenario(text, id), problem: null };
  } catch (error) {
    return { ...base, scenario: null, problem: describeFailure(toOrreryError(error)).what };
  }
}

/**
 * Returns an empty placeholder for a scenario that is too large to load. The origin `file` makes it read-only, so that
 * it cannot be saved over the real text.
 */
export function tooLargeScenario(id: string): ShownScenario {
  return {
    id,
    text: '',
    origin: 'file',
    path: null,
    scenario: null,
    problem: describeFailure(scenarioTooLarge(id)).what,
  };
}

/** Whether `project` is a relative path, rather than an absolute path or the name of a running project. */
export const isRelativePath = (project: string): boolean =>
  /^\.|[\\/]/.test(project) && !/^([\\/]|[a-z]:)/i.test(project);

/** The folder that the scenario's relative paths start from; null when it is not known. */
export function folderOf({ id, path }: ShownScenario): string | null {
  if (path !== null) return path.replace(/[\\/][^\\/]*$/, '') || '/';
  return scenariosStore.getState().folders[id]?.trim() || null;
}

export const pathIn = (folder: string | null, id: string): string | null =>
  folder === null ? null : `${folder}/${id}`;

/** Resolves once the scenario list has loaded; null until `followScenarios` is first called. */
let listLoaded: Promise<void> | null = null;
export const untilListed = (): Promise<void> | null => listLoaded;

/** Subscribes to scenario updates when the page is first opened. The subscription lasts until the window closes. */
export function followScenarios(): void {
  if (listLoaded !== null) return;
  // If the first update shows a run in progress, as in a window opened mid-run, select that scenario.
  const onState = (state: ScenarioState | null) =>
    scenariosStore.setState(({ chosen, state: before }) => ({
      state,
      chosen: before === null && state !== null && state.phase !== 'over' ? state.file : chosen,
    }));
  addFeed((client, signal) => keepReading(client, 'scenarios.follow', () => undefined, onState, signal));
  listLoaded = new Promise((resolve) => {
    const loading = keepFresh({
      fetch: () => getClient().call('scenarios.list', undefined),
      onValue(stored) {
        // Later lists take turns with the saves, in own-scenarios.ts.
        loading.stop();
        showList(stored);
        resolve();
      },
    });
  });
}

/** An entry stays as it is if it was opened from a file, has edits that are not saved yet, or has not changed. */
export function showList(stored: readonly KeptScenario[]): void {
  scenariosStore.setState(({ chosen, listed }) => {
    const local = listed.filter(({ origin, text, saved }) => origin === 'file' || text !== saved);
    const fromPanel = stored
      .filter(({ id }) => !local.some((shown) => shown.id === id))
      .map(({ id, text, isOwn, isTooLarge, folder }) => {
        if (isTooLarge) return tooLargeScenario(id);
        const known = listed.find((shown) => shown.id === id && shown.text === text);
        return known ?? shownScenario({ id, text, origin: isOwn ? 'own' : 'ready', path: pathIn(folder ?? null, id) });
      });
    return {
      listed: [...local, ...fromPanel],
      chosen: chosen ?? fromPanel.find(({ origin }) => origin === 'ready')?.id ?? null,
    };
  });
}

export const choose = (chosen: string): void => scenariosStore.setState({ chosen, isEditing: false });

/** Drops the predictions and votes for a scenario, because its question may have changed. */
export function forgetAnswers(id: string): void {
  scenariosStore.setState(
    ({ predictions: { [id]: _prediction, ...predictions }, votes: { [id]: _votes, ...votes } }) => ({
      predictions,
      votes,
    }),
  );
  hideAnswer(id);
}

const hideAnswer = (id: string): void =>
  scenariosStore.setState(({ answered }) => ({ answered: new Set([...answered].filter((other) => other !== id)) }));

/** Adds a scenario, replacing any with the same ID, and selects it. */
export function show(shown: ShownScenario, isEditing = false): void {
  forgetAnswers(shown.id);
  scenariosStore.setState(({ listed }) => ({
    listed: [shown, ...listed.filter(({ id }) => id !== shown.id)],
    chosen: shown.id,
    isEditing,
  }));
}

export function predict(id: string, choice: number): void {
  scenariosStore.setState(({ predictions, predictedLate, state }) => ({
    predictions: { ...predictions, [id]: choice },
    predictedLate: { ...predictedLate, [id]: state?.file === id && state.phase === 'over' },
  }));
}

/** The prediction with which the last run was made. */
export const usePredicted = (id: string): number | null =>
  useScenarios(({ predictions, predictedLate }) => (predictedLate[id] ? null : (predictions[id] ?? null)));

/** Adds or removes one vote for a choice. */
export function vote(id: string, choice: number, by: 1 | -1): void {
  scenariosStore.setState(({ votes }) => {
    const before = votes[id] ?? [];
    const counts = Array.from({ length: Math.max(before.length, choice) }, (_, index) => before[index] ?? 0);
    counts[choice - 1] = Math.max(0, (counts[choice - 1] ?? 0) + by);
    return { votes: { ...votes, [id]: counts } };
  });
}

export const setFolder = (id: string, folder: string): void =>
  scenariosStore.setState(({ folders }) => ({ folders: { ...folders, [id]: folder } }));

/** The current or last run, if it is of this scenario with its present text. */
export const useStateOf = (id: string | null): ScenarioState | null =>
  useScenarios(({ state, listed }) =>
    state?.file === id && listed.some((shown) => shown.id === id && shown.text === state.text) ? state : null,
  );

/**
 * Returns the outcome of a scenario's last run. `how` is `none` if no run has finished, and `not-run` if the scenario
 * could not be executed. Otherwise it is `shown` for a pass and `not-shown` for any other verdict. `isAnswered` is true
 * if the lesson's answer may be displayed.
 */
export function useRunOf(id: string): {
  how: 'none' | 'not-run' | 'not-shown' | 'shown';
  result: ScenarioResult | null;
  isAnswered: boolean;
} {
  const state = useStateOf(id);
  const isRevealed = useScenarios(({ answered }) => answered.has(id));
  if (state === null || state.phase !== 'over') return { how: 'none', result: null, isAnswered: false };
  const { result } = state;
  if (result === null || !hasRun(result)) return { how: 'not-run', result: null, isAnswered: false };
  const how = result.verdict === 'pass' ? 'shown' : 'not-shown';
  return { how, result, isAnswered: how === 'shown' || isRevealed };
}

export const showAnswer = (id: string): void =>
  scenariosStore.setState(({ answered }) => ({ answered: new Set([...answered, id]) }));

/**
 * Starts a scenario. Asks for consent first if it would close the running system, open a Compose project or send
 * requests to an address.
 */
export async function startScenario(shown: ShownScenario): Promise<void> {
  const { scenario } = shown;
  if (scenario === null) return;
  const { phase } = clusterStore.getState().snapshot;
  const reach = scenarioTargetsOf(scenario);
  const folder = folderOf(shown);
  // Resolve a relative project path, so that the consent dialog shows the full path.
  if (folder !== null && reach.project !== null && isRelativePath(reach.project))
    reach.project = reach.project === '.' ? folder : `${folder}/${reach.project}`;
  const isRunning = phase !== 'none' && phase !== 'stopped';
  if (isRunning || needsConsent(reach)) scenariosStore.setState({ awaitingConsent: { shown, reach } });
  else await start(shown, { closes: null, allowRemote: [] });
}

export const cancelStart = (): void => scenariosStore.setState({ awaitingConsent: null });

export async function confirmStart(consent: Consent): Promise<void> {
  const { awaitingConsent } = scenariosStore.getState();
  cancelStart();
  if (awaitingConsent !== null) await start(awaitingConsent.shown, consent);
}

async function start(shown: ShownScenario, consent: Consent): Promise<void> {
  const { id, text } = shown;
  const scenarioPath = shown.path ?? pathIn(folderOf(shown), id);
  const started = await callPanel('scenarios.start', { file: id, path: scenarioPath, text, ...consent });
  if (started === undefined) return;
  scenariosStore.setState(({ predictedLate }) => ({ predictedLate: { ...predictedLate, [id]: false } }));
  hideAnswer(id);
  choose(id);
}
