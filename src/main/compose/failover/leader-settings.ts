/** Reads what the verdicts and the advice depend on: the settings of a store, and the containers around it. */
import type { ClientOptions, StoreSettings } from '#protocol/store-client.ts';
import { crashRiskOf, loginErrorOf } from '#core/compose/failover/configuration-errors.ts';
import type { ContainerFacts } from '#core/compose/failover/coverage.ts';
import { flagsOf } from '#core/compose/failover/launch.ts';
import { proxyIn } from '#core/compose/failover/programs.ts';
import type { SettingAdvice } from '#core/compose/failover/report.ts';
import type { ReplicatedStore } from '#core/compose/failover/store.ts';
import type { ProjectSession } from '../project/project-session.ts';
import type { ProjectStores } from '../store-client/project-stores.ts';

/** `restart` is the restart policy of the leader's container. */
export type LeaderSettings = StoreSettings & {
  restart: string;
  crashRisk: SettingAdvice | null;
  loginError: SettingAdvice | null;
};

export async function readSettings(
  stores: ProjectStores,
  store: ReplicatedStore,
  leader: string,
  options: ClientOptions,
): Promise<LeaderSettings> {
  const launch = await stores.launchOf(leader);
  const input = { target: stores.target(store), leader, options, flags: flagsOf(launch) };
  const settings = await (await stores.observer(store)).call('settings', input);
  return {
    ...settings,
    // Redis may also restart empty if its container has a tmpfs, because its append-only file may be there.
    restartsEmpty: settings.restartsEmpty || (store.system === 'redis' && launch.tmpfs.length > 0),
    restart: launch.restart,
    crashRisk: crashRiskOf(settings, launch),
    loginError: loginErrorOf(settings),
  };
}

export function describeContainers({ containers, stores }: ProjectSession): Promise<ContainerFacts[]> {
  const described = containers
    .filter(({ container }) => !container.oneOff)
    .map(async ({ node, container: { service, state, facts } }) => ({
      node,
      service,
      state,
      image: facts.image,
      command: (await stores.launchOf(node, { readsSecrets: false })).command,
      proxy: state === 'running' ? proxyIn(await stores.processesOf(node)) : null,
    }));
  return Promise.all(described);
}
