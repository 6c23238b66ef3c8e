/** Recognizes the Kubernetes clusters that run on this machine, and decides how an image reaches a cluster. */

/** A kubeconfig context. `server` is its cluster's URL, and `provider` comes from its `context_info` extension. */
export type KubeContext = { name: string; server: string; provider?: string | undefined };
/** `name` is the cluster's name as its tool knows it. */
export type LocalCluster = { tool: 'minikube' | 'kind' | 'k3d' | 'docker-desktop'; name: string };

const MINIKUBE_PROVIDER = 'minikube.sigs.k8s.io';
const THIS_MACHINE = /^(localhost|127(\.\d+){3}|0\.0\.0\.0|\[::1\]|(kubernetes|host)\.docker\.internal)$/;
/** minikube's container or virtual machine has a private address. */
const PRIVATE_NETWORK = /^(10\.\d+|172\.(1[6-9]|2\d|3[01])|192\.168)\.\d+\.\d+$/;

/** The local cluster behind a context; null for any other. Anyone can choose a name, so the address has to agree. */
export function localCluster({ name, server, provider }: KubeContext): LocalCluster | null {
  const host = URL.parse(server)?.hostname ?? '';
  const isHere = THIS_MACHINE.test(host);
  if (name === 'minikube' || provider === MINIKUBE_PROVIDER)
    return isHere || PRIVATE_NETWORK.test(host) ? { tool: 'minikube', name } : null;
  if (!isHere) return null;
  if (name === 'docker-desktop') return { tool: name, name };
  const tool = (['kind', 'k3d'] as const).find((prefix) => name.startsWith(`${prefix}-`));
  return tool === undefined ? null : { tool, name: name.slice(tool.length + 1) };
}

/** The command that copies an image from Docker into a local cluster; null if the cluster shares Docker's images. */
export function loadCommand({ tool, name }: LocalCluster, image: string): [string, ...string[]] | null {
  switch (tool) {
    case 'minikube':
      return [tool, 'image', 'load', `--profile=${name}`, image];
    case 'kind':
      return [tool, 'load', 'docker-image', `--name=${name}`, image];
    case 'k3d':
      return [tool, 'image', 'import', `--cluster=${name}`, image];
    case 'docker-desktop':
      return null;
  }
}

/** Docker takes a first segment without a dot or port for an account on Docker Hub, where a new image is public. */
const REGISTRY =
  /^(localhost(:\d{1,5})?|[a-z0-9][a-z0-9-]*((\.[a-z0-9-]+)+(:\d{1,5})?|:\d{1,5}))(\/[a-z0-9]+([._-]+[a-z0-9]+)*)*\/?$/;

/** Why `text` is not a registry, with an optional path; null if it is one. */
export const registryProblem = (text: string): string | null =>
  REGISTRY.test(text) ? null : 'a registry is a host and an optional path, such as registry.example.com/team';

/** The name of a local image in a registry. */
export const imageIn = (registry: string, image: string): string => `${registry.replace(/\/$/, '')}/${image}`;
