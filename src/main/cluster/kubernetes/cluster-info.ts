/** What Kubernetes tells about itself. The `edit` role may not read machines or StorageClasses, so those are optional. */
import { availableParallelism, totalmem } from 'node:os';
import type { V1Namespace, V1Node, V1NodeList, VersionInfo } from '@kubernetes/client-node';
import type { EngineInfo } from '../../shared/engine/engine.ts';
import { nullIfStatus, type ApiClient } from './api-client.ts';

const PREFIXES = 'KMGTPE';

/** Parses a resource quantity, such as `1500m` or `8Gi`. */
export function parseQuantity(text = '0'): number {
  const [, number = '0', prefix = '', binary] = /^([\d.]+(?:e\d+)?)([a-zA-Z]?)(i)?$/.exec(text) ?? [];
  if (prefix === '' || prefix === 'm') return Number(number) / (prefix === 'm' ? 1_000 : 1);
  return Number(number) * (binary === undefined ? 1_000 : 1_024) ** (PREFIXES.indexOf(prefix.toUpperCase()) + 1);
}

/** Null without the permission. */
export async function listMachines(api: ApiClient): Promise<V1Node[] | null> {
  return (await api.request<V1NodeList>('GET', '/api/v1/nodes').catch(nullIfStatus(403)))?.items ?? null;
}

/** Also verifies the login and the namespace. */
export async function clusterInfo(api: ApiClient): Promise<EngineInfo> {
  const { context, namespace } = api.target;
  const [{ gitVersion }, found, machines] = await Promise.all([
    api.request<VersionInfo>('GET', '/version'),
    api.request<V1Namespace>('GET', `/api/v1/namespaces/${namespace}`).catch(nullIfStatus(403)),
    listMachines(api),
  ]);
  const total = (resource: string): number | undefined =>
    machines?.reduce((sum, { status }) => sum + parseQuantity(status?.allocatable?.[resource]), 0);
  return {
    kind: 'kubernetes',
    title: `Kubernetes ${gitVersion.replace(/^v/, '')} (context ${context}, namespace ${namespace})`,
    // Not the server's address, which changes when minikube restarts.
    id: found?.metadata?.uid,
    cpus: total('cpu') ?? availableParallelism(),
    cpuQuota: true,
    memoryBytes: total('memory') ?? totalmem(),
  };
}
