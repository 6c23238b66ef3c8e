/** Exports the running cluster, or a new one, as Compose or Kubernetes files that run without the panel. */
import { randomBytes } from 'node:crypto';
import { stringify } from 'yaml';
import type { ExportRequest } from '#contract/inputs.ts';
import { composeDocument, composeEnvironment } from '#core/cluster/export/compose.ts';
import {
  aboutImage,
  type ExportedCluster,
  type ExportedFile,
  type ExportFormat,
} from '#core/cluster/export/exported-cluster.ts';
import { kubernetesManifests } from '#core/cluster/export/kubernetes.ts';
import { storeSetting, type ClusterFile } from '../supervisor/cluster-files.ts';
import type { NodeSettings } from '../supervisor/node-spec.ts';
import type { ContainerEngine } from '../../shared/engine/engine.ts';

const COUNT_DEFAULT = 3;
/** The courses whose ports are exported by default. `sockets` is left out, because it conflicts with `calculator`. */
const COURSE_PORTS_DEFAULT = ['calculator', 'salad', 'lines'] as const;

type ExportSources = {
  /**
   * Returns the Docker engine, which builds the image that the exported files refer to. Rejects with
   * `engine-unavailable` if there is none.
   */
  docker(): Promise<ContainerEngine>;
  running: ClusterFile | null;
  settings(): Promise<NodeSettings>;
};

/** Returns the files of an independent cluster with a new secret. Builds the image first if it is missing. */
export async function exportCluster(request: ExportRequest, sources: ExportSources): Promise<ExportedFile[]> {
  const { running } = sources;
  const engine = await sources.docker();
  const image = await engine.prepare(() => undefined);
  const { cpus, cpuQuota } = await engine.info();
  const settings = { ...(await sources.settings()), ...(running && storeSetting(running)) };
  const count = (role: 'worker' | 'datanode') =>
    running?.desired.nodes.filter((node) => node.role === role && node.intent === 'running').length ?? COUNT_DEFAULT;
  return exportFiles(request.format, {
    name: running?.name ?? 'lab',
    image: image ?? 'orrery',
    secret: randomBytes(32).toString('base64url'),
    workers: request.workers ?? count('worker'),
    datanodes: request.datanodes ?? count('datanode'),
    coursePorts: request.coursePorts ?? (running?.coursePorts.length ? running.coursePorts : COURSE_PORTS_DEFAULT),
    cpuSupport: { cpus, cpuQuota },
    settings: Object.fromEntries(Object.entries(settings).map(([name, value]) => [name, String(value)])),
  });
}

const toYaml = (value: unknown) => stringify(value, { aliasDuplicateObjects: false, lineWidth: 0 });

/** The files of one format, with names relative to the output folder. */
export function exportFiles(format: ExportFormat, cluster: ExportedCluster): ExportedFile[] {
  const image = `# ${aboutImage(cluster.image)}\n`;
  switch (format) {
    case 'compose': {
      const header = `# Orrery cluster ${cluster.name}. Start: docker compose up -d   Ports: .env   End, data too: docker compose down -v\n`;
      return [
        { name: 'compose.yaml', text: header + image + toYaml(composeDocument(cluster)) },
        { name: '.env', text: composeEnvironment(cluster) },
      ];
    }
    case 'kubernetes': {
      const header = `# Orrery cluster ${cluster.name}. Needs Kubernetes 1.21 or newer. Start: kubectl apply -f orrery.yaml   End: kubectl delete -f orrery.yaml (volumes stay)\n`;
      return [{ name: 'orrery.yaml', text: header + image + kubernetesManifests(cluster).map(toYaml).join('---\n') }];
    }
  }
}
