/** The checks of `orrery doctor --engine kubernetes`. */
import type { V1SelfSubjectAccessReview, V1StorageClassList } from '@kubernetes/client-node';
import { OrreryError, toOrreryError } from '#protocol/errors.ts';
import type { KubernetesChoice } from '#contract/kubernetes-schema.ts';
import { findingMessage, fixOfError, verbatim, type MachineCheck } from '#core/shared/doctor/findings.ts';
import type { ContainerEngine } from '../../shared/engine/engine.ts';
import { finding, passed, type CheckOutcome } from '../../shared/finding.ts';
import type { ClusterFiles, EngineChoice } from '../supervisor/cluster-files.ts';
import { createPortPool, portRange } from '../supervisor/port-pool.ts';
import { tryNode } from '../supervisor/trial-node.ts';
import { ApiClient, nullIfStatus } from './api-client.ts';
import { clusterInfo, listMachines } from './cluster-info.ts';

const OWNED = ['create', 'get', 'list', 'delete'];
/** Everything that the engine does. A WebSocket request counts as `get`, and from Kubernetes 1.35 also as `create`. */
const PERMISSIONS: Record<string, string[]> = {
  pods: [...OWNED, 'watch', 'patch'],
  'pods/log': ['get'],
  'pods/exec': ['get', 'create'],
  'pods/portforward': ['get', 'create'],
  persistentvolumeclaims: OWNED,
  services: OWNED,
  secrets: OWNED,
};
const DEFAULT_CLASS = 'storageclass.kubernetes.io/is-default-class';

type CheckOptions = {
  choice: KubernetesChoice;
  engineFor(choice: EngineChoice): Promise<ContainerEngine>;
  files: ClusterFiles;
  env?: NodeJS.ProcessEnv;
};

/**
 * Stops after a failure that would also fail the remaining checks. Only the last two change anything. A check that the
 * user's role cannot make is left out, because the test pod reveals the same problem.
 */
export async function* checkKubernetes({ choice, engineFor, files, env }: CheckOptions): AsyncGenerator<MachineCheck> {
  let api: ApiClient;
  try {
    api = new ApiClient(choice, env);
  } catch (error) {
    return yield { id: 'context', ...failed(error) };
  }
  const stages: Partial<Record<MachineCheck['id'], () => Promise<CheckOutcome | null>>>[] = [
    { context: async () => passed(verbatim((await clusterInfo(api)).title)) },
    {
      permissions: () => permissions(api),
      storage: () => storage(api),
      processor: async () => architecture(api, await engineFor('docker')),
    },
    { image: async () => passed(verbatim((await (await engineFor(api.target)).prepare(() => undefined)) ?? '')) },
    { trial: async () => trial(await engineFor(api.target), files) },
  ];
  try {
    for (const stage of stages) {
      const checks = Object.entries(stage).map(async ([id, run]) => {
        const outcome = await run().catch(failed);
        return outcome === null ? [] : [{ id, ...outcome } as MachineCheck];
      });
      const results = (await Promise.all(checks)).flat();
      yield* results;
      if (results.some(({ ok }) => ok === false)) return;
    }
  } finally {
    api.close();
  }
}

function failed(error: unknown): CheckOutcome {
  const { code, error: message, todo } = toOrreryError(error).toBody();
  const fix = fixOfError(code);
  return finding(false, verbatim(message), fix === null ? verbatim(todo) : findingMessage(fix));
}

async function permissions(api: ApiClient): Promise<CheckOutcome> {
  const { namespace } = api.target;
  const reviews = Object.entries(PERMISSIONS).map(async ([name, verbs]) => {
    const [resource, subresource] = name.split('/');
    const denied: string[] = [];
    for (const verb of verbs) {
      const body = { spec: { resourceAttributes: { namespace, verb, resource, subresource } } };
      const path = '/apis/authorization.k8s.io/v1/selfsubjectaccessreviews';
      const { status } = await api.request<V1SelfSubjectAccessReview>('POST', path, { body });
      if (status?.allowed !== true) denied.push(verb);
    }
    return denied.length === 0 ? [] : [`${denied.join(', ')} on ${name}`];
  });
  const missing = (await Promise.all(reviews)).flat();
  if (missing.length > 0) throw new OrreryError('kubernetes-forbidden', { namespace, cause: missing.join('; ') });
  return passed(findingMessage('finding.kubernetes.permitted'));
}

async function storage(api: ApiClient): Promise<CheckOutcome | null> {
  const path = '/apis/storage.k8s.io/v1/storageclasses';
  const classes = await api.request<V1StorageClassList>('GET', path).catch(nullIfStatus(403));
  if (classes === null) return null;
  const name = classes.items.find(({ metadata }) => metadata?.annotations?.[DEFAULT_CLASS] === 'true')?.metadata?.name;
  if (name === undefined) throw new OrreryError('no-storage-class');
  return passed(verbatim(name));
}

async function architecture(api: ApiClient, docker: ContainerEngine): Promise<CheckOutcome | null> {
  const [machines, { architecture: built = '' }] = await Promise.all([listMachines(api), docker.info()]);
  if (machines === null) return null;
  if (machines.some(({ status }) => status?.nodeInfo?.architecture === built)) return passed(verbatim(built));
  throw new OrreryError('wrong-architecture', { architecture: built });
}

async function trial(engine: ContainerEngine, files: ClusterFiles): Promise<CheckOutcome> {
  const ports = createPortPool(portRange(process.env['ORRERY_PORTS']));
  try {
    return await tryNode(engine, await ports.take(), files);
  } finally {
    ports.close();
  }
}
