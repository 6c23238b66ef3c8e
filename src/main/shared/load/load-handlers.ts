/** Contract handlers for load tests. */
import { OrreryError } from '#protocol/errors.ts';
import type { HandlersOf } from '#contract/contract.ts';
import type { ClusterPresence } from '../system/open-system.ts';
import type { SweepService } from '../sweep/sweep-service.ts';
import type { Journal } from '../store/journal.ts';
import type { Store } from '../store/store.ts';
import { readLoadInputs } from './load-inputs.ts';
import { noteRunning, readRun, saveRun } from './stored-runs.ts';
import { LoadRunner, type RunningSystem } from './load-runner.ts';

/** Creates the panel's load runner, connected to the running cluster or project, the journal and the store. */
export function panelLoadRunner(services: {
  clusters: ClusterPresence;
  journal: Journal;
  store: Store;
  clock: { nowMs(): number };
  countServed: NonNullable<RunningSystem['countServed']>;
}): LoadRunner {
  const { clusters, journal, store, clock, countServed } = services;
  return new LoadRunner({
    nowMs: () => clock.nowMs(),
    journal,
    system() {
      const { cluster, endpoints: clusterEndpoints, project, phase, engine } = journal.snapshot();
      if (cluster === null || phase === 'stopped') return null;
      const isBuiltInCluster = project === null;
      if (isBuiltInCluster && clusters.file === null) return null;
      const endpoints = isBuiltInCluster ? clusterEndpoints : null;
      const ownPorts = endpoints === null ? [] : Object.values(endpoints).flatMap(portsIn);
      return {
        id: cluster,
        endpoints,
        countServed,
        isTunnelled: engine?.name === 'kubernetes',
        readyWorkers: () =>
          isBuiltInCluster
            ? journal.snapshot().nodes.filter((node) => node.role === 'worker' && node.state === 'ready').length
            : null,
        hasPort: (port) =>
          ownPorts.includes(port) ||
          journal.snapshot().nodes.some(({ service }) => service?.ports.some(({ host }) => host === port)),
      };
    },
    store: {
      begin: (head) => noteRunning(store, head),
      save: (run) => saveRun(store, run),
      read: (run) => readRun(store, run),
    },
  });
}

/** The ports of an address or a record of addresses. Not parsed as URLs: line and socket endpoints have no scheme. */
const portsIn = (address: string | Record<string, string>): number[] =>
  (typeof address === 'string' ? [address] : Object.values(address)).map((entry) => Number(entry.split(':').at(-1)));

export function loadHandlers(runner: LoadRunner, sweeps: SweepService, store: Store): HandlersOf<'load'> {
  /** Throws `not-found` if `result` is null, which is what the store returns for an unknown run. */
  const requireRun = <T>(result: T | null, run: string): T => {
    if (result === null) throw new OrreryError('not-found', { what: `Run ${run}` });
    return result;
  };
  return {
    'load.start': async ({ plan, name, allowRemote }, context) => {
      const inputs = await readLoadInputs(plan);
      if (sweeps.isRunning) throw new OrreryError('load-running');
      return { run: runner.start({ plan, name, allowRemote, inputs, by: context?.actor ?? 'user' }) };
    },
    'load.set-rate': async ({ rate }) => {
      if (sweeps.isRunning) throw new OrreryError('bad-request', { reason: 'a sweep keeps the rate of each step' });
      runner.setRate(rate);
      return null;
    },
    'load.pause': async ({ paused }) => {
      runner.pause(paused);
      return null;
    },
    'load.stop': async () => {
      if (sweeps.isRunning) sweeps.stop();
      else runner.stop();
      return null;
    },
    'load.follow': (_, signal) => runner.follow(signal),
    'load.list': () => store.request('loads', 'list'),
    'load.read': ({ run }) => readRun(store, run),
    'load.annotate': async (input) => requireRun(await store.request('loads', 'annotate', input), input.run),
    'load.remove': async ({ run }) => requireRun(await store.request('loads', 'remove', run), run),
    'load.restore': async ({ run }) => requireRun(await store.request('loads', 'restore', run), run),
  };
}
