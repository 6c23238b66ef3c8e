/** The user's functions and their runs, and what the Tasks page has chosen among them. */
import { useEffect } from 'react';
import { useStore } from 'zustand';
import { createStore } from 'zustand/vanilla';
import { toOrreryError, type OrreryError } from '#protocol/errors.ts';
import type { FunctionsState, RunRequest } from '#contract/function-schema.ts';
import { inputFormatOf } from '#core/shared/input/input-format.ts';
import { callPanel } from '../../shared/actions.ts';
import { getClient } from '../../shared/bridge.ts';
import { fireAndForget } from '../../shared/event-handlers.ts';
import { clusterStore } from '../../shared/stores/cluster-store.ts';
import { keepReading } from '../../shared/stores/feeds.ts';

type State = FunctionsState & {
  /** A function's path, a built-in function, or `new`. Null follows the latest function. */
  chosen: string | null;
  /** The paths that are being loaded, and why the others did not load. */
  loading: ReadonlySet<string>;
  failures: ReadonlyMap<string, OrreryError>;
  /** Whether files are being copied from the browser. */
  isUploading: boolean;
  /** As typed. Empty for none. */
  outputFolder: string;
};

export const functionStore = createStore<State>(() => ({
  functions: [],
  runs: [],
  chosen: null,
  loading: new Set(),
  failures: new Map(),
  isUploading: false,
  outputFolder: '',
}));

export const useFunctions = <T>(select: (state: State) => T): T => useStore(functionStore, select);

export const chosenOf = ({ chosen, runs, functions }: State): string =>
  chosen ?? runs.at(-1)?.path ?? functions.at(-1)?.path ?? 'new';

export const isPath = (text: string): boolean => /[\\/]/.test(text);

/** Null if the choice is none of the user's functions. */
export function chosenPath(): string | null {
  const chosen = chosenOf(functionStore.getState());
  return isPath(chosen) ? chosen : null;
}

export const fileNameOf = (path: string): string => path.replace(/[\\/]+$/, '').replace(/^.*[\\/]/, '');

export function useFunctionFeed(): void {
  useEffect(() => {
    const feed = new AbortController();
    const onState = (state: FunctionsState): void => functionStore.setState(state);
    fireAndForget(keepReading(getClient(), 'functions.follow', () => undefined, onState, feed.signal));
    return () => feed.abort();
  }, []);
}

/** Chooses a function and loads it, on a new cluster if none is running. Resolves with its name, or null on failure. */
export async function loadFunction(path: string): Promise<string | null> {
  const settle = (isLoading: boolean, failure?: OrreryError): void =>
    functionStore.setState(({ loading, failures }) => ({
      loading: new Set([...loading].filter((other) => other !== path).concat(isLoading ? path : [])),
      failures: new Map([...failures].filter(([other]) => other !== path).concat(failure ? [[path, failure]] : [])),
    }));
  functionStore.setState({ chosen: path });
  settle(true);
  try {
    const { phase } = clusterStore.getState().snapshot;
    if (phase === 'none' || phase === 'stopped') await getClient().call('cluster.start', {});
    const loaded = await getClient().call('functions.load', { path });
    // The panel resolves links in the path.
    if (functionStore.getState().chosen === path) functionStore.setState({ chosen: loaded.path });
    settle(false);
    return loaded.name;
  } catch (error) {
    settle(false, toOrreryError(error, 'Orrery'));
    return null;
  }
}

/** One file of a kind that holds values gives its values. Anything else gives paths. */
export function inputsOf(folder: string, names: string[]): RunRequest['inputs'] {
  const [only = ''] = names;
  const holdsValues =
    names.length === 1 && !/[*?/]/.test(only) && (inputFormatOf(only) !== 'lines' || /\.txt$/i.test(only));
  return holdsValues ? { file: `${folder}/${only}` } : { folder, paths: names };
}

export const inputsAt = (paths: readonly string[]): RunRequest['inputs'] => {
  const folder = (paths[0] ?? '').replace(/[\\/][^\\/]+[\\/]*$/, '');
  const isInFolder = (path: string): boolean => path.replace(/[\\/][^\\/]+[\\/]*$/, '') === folder;
  return paths.every(isInFolder) ? inputsOf(folder || '/', paths.map(fileNameOf)) : { paths: [...paths] };
};

export async function startRun(path: string, inputs: RunRequest['inputs']): Promise<void> {
  const files = functionStore.getState().outputFolder.trim();
  await callPanel('runs.start', { path, inputs, ...(files !== '' && { files }) });
}
