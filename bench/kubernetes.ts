/**
 * Spawn latency on Kubernetes, from the call until the worker is ready for tasks, against `kubectl run` of the same pod
 * until it is ready. Uses the kubeconfig and the ORRERY_KUBERNETES_* variables, and needs kubectl.
 */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { V1Pod } from '@kubernetes/client-node';
import { describe, interleaved, median, type Figures, type Options } from './measure.ts';
import { isRunning, removeNodes, spawnWorkers, until, withPanel } from './own-panel.ts';

/** The peer's worker must not join the cluster. */
const PEER_VARIABLES: Record<string, string> = { ORRERY_NODE: 'peer', ORRERY_MASTER: '127.0.0.1:1' };

export function run({ quick, say }: Options): Promise<Figures> {
  return withPanel(async (client) => {
    const { next } = await client.call('kubernetes.read', undefined);
    if ('error' in next) throw new Error(`${next.error} Set ORRERY_KUBERNETES_CONTEXT.`);
    const place = ['--context', next.target.context, '--namespace', next.target.namespace];
    const kubectl = async (...args: string[]) => (await promisify(execFile)('kubectl', [...place, ...args])).stdout;
    const { cluster } = await client.call('cluster.start', { engine: 'kubernetes', workers: 1, datanodes: 0 });
    say(`peer: kubectl run and kubectl wait, on ${(await until(client, isRunning)).engine?.title}`);
    const { spec } = JSON.parse(await kubectl('get', 'pod', `orrery-${cluster}-worker-1`, '-o', 'json')) as V1Pod;
    const [container] = spec?.containers ?? [];
    for (const variable of container?.env ?? [])
      if (variable.name in PEER_VARIABLES) variable.value = PEER_VARIABLES[variable.name] ?? '';
    delete spec?.nodeName;
    const overrides = JSON.stringify({ apiVersion: 'v1', spec });
    const { a, b } = await interleaved(
      quick ? 5 : 15,
      async () => {
        const startedMs = performance.now();
        const nodes = await spawnWorkers(client, 1);
        const tookMs = performance.now() - startedMs;
        await removeNodes(client, nodes);
        return tookMs;
      },
      async (round) => {
        const pod = `bench-peer-${cluster}-${round}`;
        const startedMs = performance.now();
        try {
          await kubectl('run', pod, `--image=${container?.image}`, '--restart=Never', `--overrides=${overrides}`);
          await kubectl('wait', '--for=condition=Ready', `pod/${pod}`, '--timeout=120s');
          return performance.now() - startedMs;
        } finally {
          await kubectl('delete', 'pod', pod, '--grace-period=1', '--ignore-not-found');
        }
      },
    );
    say(`click to ready ${describe(a, 0)} ms; kubectl run to ready ${describe(b, 0)} ms`);
    return { spawn_vs_kubectl: median(a) / median(b), spawn_ms: median(a) };
  });
}
