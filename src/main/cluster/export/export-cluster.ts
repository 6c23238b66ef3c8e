/** Exports the running cluster, or a new one, as Compose or Kubernetes files that run without the panel. */
import { hash, randomBytes } from 'node:crypto';
import { stringify } from 'yaml';
import type { ExportRequest } from '#contract/inputs.ts';
import { composeDocument, composeEnvironment } from '#core/cluster/export/compose.ts';
import { type ExportedCluster, type ExportedFile, type ExportFormat } from '#core/cluster/export/exported-cluster.ts';
import { composeInstructions, kubernetesInstructions } from '#core/cluster/export/instructions.ts';
import { kubernetesManifests } from '#core/cluster/export/kubernetes.ts';
import { storeSetting, type ClusterFile } from '../supervisor/cluster-files.ts';
import type { NodeSettings } from '../supervisor/node-spec.ts';
import type { ContainerEngine } from '../../shared/engine/engine.ts';

const COUNT_DEFAULT = 3;
/** The courses whose ports are exported by default. `sockets` is left out, because it conflicts with `calculator`. */
const COURSE_PORTS_DEFAULT = ['calculator', 'salad', 'lines'] as const;
/** Docker rejects a CPU limit that its host cannot enforce, so none is set for an unknown host. */
const UNKNOWN_HOST = { cpus: 0, cpuQuota: false };

type ExportSources = {
  /**
   * Returns the Docker engine, which builds the image that the exported files refer to. Rejects with
   * `engine-unavailable` if there is none.
   */
  docker(): Promise<ContainerEngine>;
  running: ClusterFile | null;
  settings(): Promise<NodeSettings>;
};

/**
 * Returns the files of an independent cluster, with a new secret unless the request has one. Builds the image first,
 * unless the request names one.
 */
export async function exportCluster(request: ExportRequest, sources: ExportSources): Promise<ExportedFile[]> {
  const { running } = sources;
  const { image, cpuSupport } =
    request.image === undefined
      ? await buildImage(await sources.docker())
      : { image: request.image, cpuSupport: UNKNOWN_HOST };
  const secret = request.secret ?? randomBytes(32).toString('base64url');
  const settings = { ...(await sources.settings()), ...(running && storeSetting(running)) };
  const count = (role: 'worker' | 'datanode') =>
    running?.desired.nodes.filter((node) => node.role === role && node.intent === 'running').length ?? COUNT_DEFAULT;
  const cluster = {
    name: running?.name ?? 'lab',
    image,
    secret,
    workers: request.workers ?? count('worker'),
    datanodes: request.datanodes ?? count('datanode'),
    coursePorts: request.coursePorts ?? (running?.coursePorts.length ? running.coursePorts : COURSE_PORTS_DEFAULT),
    cpuSupport,
    settings: Object.fromEntries(Object.entries(settings).map(([name, value]) => [name, String(value)])),
    postgres: postgresOf(request, secret),
  };
  return exportFiles(request.format, cluster, { isLocalImage: request.image === undefined });
}

async function buildImage(engine: ContainerEngine): Promise<Pick<ExportedCluster, 'image' | 'cpuSupport'>> {
  const image = await engine.prepare(() => undefined);
  const { cpus, cpuQuota } = await engine.info();
  return { image: image ?? 'orrery', cpuSupport: { cpus, cpuQuota } };
}

/** The password is derived from the secret, so that an export that keeps the secret can still open the database. */
function postgresOf({ postgres }: ExportRequest, secret: string): ExportedCluster['postgres'] {
  if (postgres === undefined) return null;
  return postgres === true ? { password: hash('sha256', `postgres ${secret}`) } : { url: postgres };
}

const toYaml = (value: unknown) => stringify(value, { aliasDuplicateObjects: false, lineWidth: 0 });

/** The files of one format, with names relative to the output folder. */
function exportFiles(
  format: ExportFormat,
  cluster: ExportedCluster,
  origin: { isLocalImage: boolean },
): ExportedFile[] {
  if (format === 'kubernetes') {
    const manifests = kubernetesManifests(cluster).map(toYaml).join('---\n');
    return [{ name: 'orrery.yaml', text: kubernetesInstructions(cluster, origin) + manifests }];
  }
  return [
    { name: 'compose.yaml', text: composeInstructions(cluster, origin) + toYaml(composeDocument(cluster)) },
    { name: '.env', text: composeEnvironment(cluster) },
  ];
}
