/** The comments at the top of the exported files, which say how to run them. */
import { loadCommand } from '../kubernetes/local-cluster.ts';
import type { ExportedCluster } from './exported-cluster.ts';
import { publishedPorts } from './published-ports.ts';

/** Whether the image is the one that Orrery built, and not one that the user named. */
type Origin = { isLocalImage: boolean };

const QUERY = `psql -U orrery -c 'SELECT city, temperature_c, observed_at FROM orrery_weather'`;
const hasServer = ({ postgres }: ExportedCluster): boolean => postgres !== null && 'password' in postgres;
const comment = (lines: string[]): string => lines.map((line) => `# ${line}`.trimEnd() + '\n').join('');

export function composeInstructions(cluster: ExportedCluster, { isLocalImage }: Origin): string {
  const { name, image } = cluster;
  const aboutImage = `Image ${image} is on the Docker host that Orrery uses. For another host: docker save ${image} | docker load there, or push it to a registry and export with --image.`;
  return comment([
    `Orrery cluster ${name}. Start: docker compose up -d   Ports: .env   End, data too: docker compose down -v`,
    ...(isLocalImage ? [aboutImage] : []),
    ...(hasServer(cluster) ? [`Weather records: docker compose exec postgres ${QUERY}`] : []),
  ]);
}

export function kubernetesInstructions(cluster: ExportedCluster, { isLocalImage }: Origin): string {
  const forwards = (['master', 'headnode'] as const).map((role) => {
    const ports = publishedPorts(cluster, role).map(({ hostPort, port }) => `${hostPort}:${port}`);
    return `  kubectl port-forward service/${role} ${ports.join(' ')}`;
  });
  return comment([
    `Orrery cluster ${cluster.name}. Needs Kubernetes 1.21 or newer, with a default StorageClass.`,
    ...(isLocalImage ? imageInstructions(cluster.image) : []),
    'Start, and reach it from this machine:',
    '  kubectl apply -f orrery.yaml',
    ...forwards,
    ...(hasServer(cluster) ? ['Read the weather records:', `  kubectl exec postgres-0 -- ${QUERY}`] : []),
    "Scale the workers yourself; nothing carries out the master's scaling decisions:",
    '  kubectl scale deployment/worker --replicas=5',
    'Remove datanodes ONE AT A TIME, and wait until all others are ready again, or records become unavailable.',
    'End, and then delete the data:',
    '  kubectl delete -f orrery.yaml',
    `  kubectl delete pvc -l dev.orrery.cluster=${cluster.name}`,
  ]);
}

function imageInstructions(image: string): string[] {
  const defaults = [
    { tool: 'minikube', name: 'minikube' },
    { tool: 'kind', name: 'kind' },
    { tool: 'k3d', name: 'k3s-default' },
  ] as const;
  return [
    'The image is only in Docker. Load it into a local cluster, or push it to a registry and export with --image:',
    ...defaults.map((cluster) => `  ${loadCommand(cluster, image)?.join(' ')}`),
  ];
}
