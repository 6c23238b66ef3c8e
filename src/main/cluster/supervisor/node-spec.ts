/** Builds a node's launch spec: environment, published ports and resource limits. */
import type { VariableName } from '#containers/cluster/protocol/config.ts';
import { coursePublished } from '#core/cluster/course/course-ports.ts';
import { hasHeadnode } from '#core/cluster/reconcile/desired.ts';
import { minInSyncOf } from '#core/shared/state/node-limits.ts';
import { NODE_LIMITS } from '#core/shared/state/node-limits.ts';
import { HOME_HOST, type Monitor } from '#core/shared/state/node-names.ts';
import type { ContainerEngine, NodeRef, NodeSpec, PublishedNode } from '../../shared/engine/engine.ts';
import type { ClusterFile } from './cluster-files.ts';

/** Variables that the user can set through `node.<name>` settings. */
export type NodeSettings = { [Name in VariableName]?: unknown };

/** Builds the launch spec for node `ref`. Rejects if the engine cannot resolve a monitor's address. */
export async function nodeSpec(
  engine: ContainerEngine,
  file: ClusterFile,
  ref: NodeRef,
  settings: NodeSettings,
): Promise<NodeSpec> {
  const { cluster, run, ports, desired } = file;
  const master: PublishedNode = { cluster, run, node: 'master', role: 'master', publish: { http: ports.master } };
  const headnode: PublishedNode = {
    cluster,
    run,
    node: 'headnode',
    role: 'headnode',
    publish: { http: ports.headnode },
  };
  const env: Record<string, string> = {
    ...Object.fromEntries(Object.entries(settings).map(([name, value]) => [name, String(value)])),
    ORRERY_CLUSTER: cluster,
    ORRERY_NODE: ref.node,
    ORRERY_ROLE: ref.role,
    ORRERY_SECRET: file.secret,
  };
  if (ref.role === 'headnode' || ref.role === 'datanode') {
    const datanodes = desired.nodes.filter(({ role, intent }) => role === 'datanode' && intent !== 'removed').length;
    env['ORRERY_MIN_IN_SYNC'] = String(minInSyncOf(datanodes, settings.ORRERY_MIN_IN_SYNC));
  }
  if (ref.role === 'headnode' && file.storeExists === true) env['ORRERY_STORE_EXISTS'] = 'yes';
  if (ref.role === 'datanode' && file.spansHosts === true) env['ORRERY_FAILURE_DOMAIN'] = ref.host ?? HOME_HOST;
  if (ref.role === 'worker') {
    env['ORRERY_MASTER'] = await engine.address(master, 'frames');
    Object.assign(env, proxyVariables(process.env));
  }
  if ((ref.role === 'master' || ref.role === 'datanode') && hasHeadnode(desired))
    env['ORRERY_HEADNODE'] = await engine.address(headnode, 'frames');
  const spec: NodeSpec = { ...ref, env, limits: NODE_LIMITS[ref.role] };
  if (ref.role !== 'master' && ref.role !== 'headnode') return spec;
  return { ...spec, publish: publishedPorts(file, ref.role) };
}

export const publishedPorts = (file: ClusterFile, monitor: Monitor): NonNullable<NodeSpec['publish']> => ({
  http: file.ports[monitor],
  ...coursePublished(file.coursePorts, monitor),
});

const PROXY_VARIABLES = ['http_proxy', 'https_proxy', 'no_proxy', 'HTTP_PROXY', 'HTTPS_PROXY', 'NO_PROXY'];

/** This machine's proxy settings, which workers need to reach the weather service. */
export function proxyVariables(environment: NodeJS.ProcessEnv): Record<string, string> {
  const entries = PROXY_VARIABLES.flatMap((name): [string, string][] => {
    const value = environment[name];
    return value === undefined || value === '' ? [] : [[name, value]];
  });
  return Object.fromEntries(entries);
}
