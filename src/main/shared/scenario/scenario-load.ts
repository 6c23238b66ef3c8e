/** Starts a scenario's load test and collects its result. */
import type { Client } from '#contract/contract.ts';
import { gatherRun } from '#core/shared/load/gather-run.ts';
import { isOver, type LoadRun } from '#core/shared/load/load-run.ts';
import { planOf } from '#core/shared/load/plan-text.ts';
import { remoteHost } from '#core/shared/load/remote-host.ts';
import { type Scenario, targetOf } from '#core/shared/scenario/scenario-schema.ts';
import { loadDurationMs } from '#core/shared/scenario/schedule.ts';
import { type AllowedHosts, requireAllowedHosts, waitForHttpResponse, resolveUrl } from './open-system.ts';

export type RunningLoad = {
  /**
   * Resolves with the wall-clock time, in milliseconds, at which the load test began measuring. Null if the test ended
   * before that.
   */
  zeroMs: Promise<number | null>;
  run: Promise<LoadRun>;
  /** Stops the load test early. `run` still resolves with the measurements taken so far. */
  stop(): Promise<void>;
};

type LoadOptions = { client: Client; signal: AbortSignal; allowRemote?: AllowedHosts };

/** Starts the scenario's load test. Returns null if the scenario has none. */
export async function startLoad(
  scenario: Scenario,
  { client, signal, allowRemote = [] }: LoadOptions,
): Promise<RunningLoad | null> {
  const { load, seed, name } = scenario;
  if (load === undefined) return null;
  const snapshot = await client.call('cluster.picture', undefined, { signal });
  const target = targetOf(load, (address) => resolveUrl(snapshot, address, allowRemote));
  const host = remoteHost(target);
  if (host !== null) requireAllowedHosts([host], allowRemote);
  if (snapshot.project !== null && target.kind === 'http') await waitForHttpResponse(target.url, signal);
  const plan = { ...planOf(load, seed, target), durationMs: loadDurationMs(scenario) };
  const { run: id } = await client.call('load.start', { plan, name, allowRemote: host }, { signal });
  const measuringStart = Promise.withResolvers<number | null>();
  const follow = (unfollow: AbortSignal) =>
    client.stream('load.follow', undefined, AbortSignal.any([unfollow, signal]));
  const run = gatherRun(id, follow, ({ head, progress }) => {
    // `runMs` is negative during the warm-up.
    if (progress !== null && progress.runMs >= 0) measuringStart.resolve(Date.now() - progress.runMs);
    else if (head !== null && isOver(head.state)) measuringStart.resolve(null);
  });
  run.catch(() => measuringStart.resolve(null));
  return {
    zeroMs: measuringStart.promise,
    run,
    async stop() {
      // Ignore errors, because the call fails if the load test has already finished.
      await client.call('load.stop', undefined).catch(() => undefined);
    },
  };
}
