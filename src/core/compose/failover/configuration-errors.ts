/** Finds the errors in a Redis configuration that are certain without a trial, and that a trial would hide or suffer. */
import type { StoreSettings } from '#protocol/store-client.ts';
import type { ContainerLaunch } from '../../shared/services/container.ts';
import type { SettingAdvice } from './report.ts';

/**
 * Reports a primary that Docker would restart without its data. An injected kill does not show this, because Docker
 * applies no restart policy to a container that it killed itself.
 */
export function crashRiskOf(
  { restartsEmpty, dataFolder }: Pick<StoreSettings, 'restartsEmpty' | 'dataFolder'>,
  { restart, tmpfs }: Pick<ContainerLaunch, 'restart' | 'tmpfs'>,
): SettingAdvice | null {
  if (restart === 'no') return null;
  const effect = `restart is ${restart}. After a crash, Docker restarts the primary before any failover, and every replica copies it`;
  const otherwise = 'or remove the restart policy, so that a crashed server stays down';
  if (dataFolder !== undefined && tmpfs.some((mount) => `${dataFolder}/`.startsWith(mount.replace(/\/?$/, '/')))) {
    const text = `${dataFolder} is a tmpfs, and ${effect}: all data is lost. Keep the data in a volume with appendonly yes, which costs disk writes, ${otherwise}.`;
    return { setting: 'dir', value: dataFolder, text };
  }
  if (!restartsEmpty) return null;
  const text = `appendonly is no, and ${effect}: all data since its last snapshot, if it has one, is lost. Set appendonly yes, which costs disk writes, ${otherwise}.`;
  return { setting: 'appendonly', value: 'no', text };
}

/** Reports the members that could not replicate from a possible primary. */
export function loginErrorOf({ rejectedLogins = [] }: Pick<StoreSettings, 'rejectedLogins'>): SettingAdvice | null {
  const [first] = rejectedLogins;
  if (first === undefined) return null;
  const value = first.isMissing ? 'missing' : 'wrong';
  const nodes = rejectedLogins.flatMap(({ node, isMissing }) => (isMissing === first.isMissing ? node : []));
  const text = `masterauth is ${value} on ${nodes.join(', ')}, so ${first.node} cannot replicate from ${first.by}. Give every member the same password and masterauth, including the first primary.`;
  return { setting: 'masterauth', value, text };
}
