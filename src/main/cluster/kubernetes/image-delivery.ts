/** Brings the node image from Docker to a Kubernetes cluster, with the cluster's own tool or through a registry. */
import { messageOf, OrreryError } from '#protocol/errors.ts';
import {
  imageIn,
  loadCommand,
  localCluster,
  registryProblem,
  type KubeContext,
} from '#core/cluster/kubernetes/local-cluster.ts';
import { errorLine } from '#core/shared/services/tool-output.ts';
import { runProgram } from '../../shared/run-program.ts';
import { toolFolders, withFolders } from '../../shared/tool-folders.ts';

export type Delivery = {
  /** The image's name in Docker. */
  image: string;
  context: KubeContext;
  /** The user's registry, such as `registry.example.com/team`. If set, a local cluster pulls from it too. */
  registry: string | null;
  /** Variables that point other programs at the Docker engine that has the image. */
  environment?: Record<string, string> | undefined;
  signal?: AbortSignal | undefined;
};

/** Resolves to the name under which pods find the image. Throws `image-not-delivered`. */
export async function deliverImage(delivery: Delivery): Promise<string> {
  const { image, context, registry } = delivery;
  if (registry !== null) return push(delivery, registry);
  const local = localCluster(context);
  if (local === null)
    throw failure(delivery, 'it is not minikube, kind, k3d or Docker Desktop, and no registry is set');
  const command = loadCommand(local, image);
  if (command !== null) await run(delivery, command);
  return image;
}

/** Pushes with the `docker` command, because only that knows the user's logins and credential helpers. */
async function push(delivery: Delivery, registry: string): Promise<string> {
  const problem = registryProblem(registry);
  if (problem !== null) throw failure(delivery, problem);
  const remote = imageIn(registry, delivery.image);
  await run(delivery, ['docker', 'tag', delivery.image, remote]);
  try {
    await run(delivery, ['docker', 'push', '--quiet', remote]);
    return remote;
  } finally {
    // Removes only the second name. If that fails, the name goes with the image when Orrery removes it.
    await run({ ...delivery, signal: undefined }, ['docker', 'rmi', remote]).catch(() => undefined);
  }
}

async function run(delivery: Delivery, [program, ...args]: [string, ...string[]]): Promise<void> {
  const { environment, signal } = delivery;
  signal?.throwIfAborted();
  const env = withFolders({ ...process.env, ...environment }, toolFolders());
  const { code, lines } = await runProgram(program, args, { env, signal }).catch((error: unknown) => {
    const isMissing = error instanceof Error && Reflect.get(error, 'code') === 'ENOENT';
    throw failure(delivery, isMissing ? `${program} is not on the PATH` : messageOf(error));
  });
  signal?.throwIfAborted();
  if (code === 0) return;
  throw failure(delivery, `${[program, ...args].join(' ')} failed: ${errorLine(lines) ?? `exit code ${code}`}`);
}

const failure = ({ context }: Delivery, reason: string): OrreryError =>
  new OrreryError('image-not-delivered', { context: context.name, reason });
