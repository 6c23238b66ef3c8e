/**
 * For tests: a real Kubernetes with two machines (scripts/test/kubernetes-cluster.sh), and namespaces in it. With
 * ORRERY_TEST_KUBERNETES set to the folder of a running one, that is used and left running.
 */
import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import os from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { freePort } from '#containers/shared/free-port.testing.ts';
import type { KubernetesTarget } from '#contract/kubernetes-schema.ts';

const FOLDER = 'ORRERY_TEST_KUBERNETES';
const SCRIPT = path.resolve(import.meta.dirname, '../../../../scripts/test/kubernetes-cluster.sh');
const KUBECTL = '/opt/orrery-tests/kubernetes/bin/kubectl';
const run = promisify(execFile);

/** Global setup. */
export default async function setUp(): Promise<(() => Promise<void>) | undefined> {
  if (process.env[FOLDER] !== undefined) return undefined;
  const folder = await mkdtemp(path.join(os.tmpdir(), 'orrery-kubernetes-'));
  process.env[FOLDER] = folder;
  const tearDown = async (): Promise<void> => {
    await clusterScript('down');
    await rm(folder, { recursive: true, force: true });
  };
  await clusterScript('up', String(await freePort())).catch(async (error: unknown) => {
    await tearDown();
    throw error;
  });
  return tearDown;
}

const inFolder = (name: string): string => path.join(process.env[FOLDER] ?? '', name);

const clusterScript = (command: 'up' | 'down', ...args: string[]): Promise<unknown> =>
  run('bash', [SCRIPT, command, inFolder(''), ...args]);

/** Runs kubectl as the administrator, and resolves to its output. */
export async function kubectl(...args: string[]): Promise<string> {
  const env = { KUBECONFIG: inFolder('kubeconfig'), KUBECACHEDIR: inFolder('cache') };
  return (await run(KUBECTL, args, { env })).stdout.trim();
}

export type TestNamespace = {
  target: KubernetesTarget & { registry: string };
  /** The path of a kubeconfig for the namespace's user. */
  kubeconfig: string;
  server: URL;
  /** Rewrites that kubeconfig, with another token, server or context name if given. */
  writeKubeconfig(changes?: { token?: string; server?: string; context?: string }): Promise<void>;
  create(manifest: object): Promise<void>;
  /** Runs kubectl in the namespace as the administrator. */
  kubectl(...args: string[]): Promise<string>;
};

/** Creates a namespace under the `restricted` policy, whose user has only `role` there. */
export async function testNamespace(role: 'edit' | 'view' = 'edit'): Promise<TestNamespace> {
  const namespace = `test-${randomBytes(4).toString('hex')}`;
  const inNamespace = (...args: string[]): Promise<string> => kubectl('--namespace', namespace, ...args);
  await kubectl('create', 'namespace', namespace);
  await Promise.all([
    kubectl('label', 'namespace', namespace, 'pod-security.kubernetes.io/enforce=restricted'),
    inNamespace('create', 'serviceaccount', 'user'),
    inNamespace('create', 'rolebinding', 'user', `--clusterrole=${role}`, `--serviceaccount=${namespace}:user`),
  ]);
  const validToken = await inNamespace('create', 'token', 'user', '--duration=2h');
  const server = new URL(await kubectl('config', 'view', '-o', 'jsonpath={.clusters[0].cluster.server}'));
  const kubeconfig = inFolder(`${namespace}.json`);
  const writeKubeconfig: TestNamespace['writeKubeconfig'] = ({
    token = validToken,
    context = 'test',
    server: url = server.origin,
  } = {}) => {
    const cluster = { server: url, 'certificate-authority': 'cert', 'tls-server-name': 'kubernetes.default.svc' };
    const config = {
      clusters: [{ name: 'test', cluster }],
      users: [{ name: 'user', user: { token } }],
      contexts: [{ name: context, context: { cluster: 'test', user: 'user', namespace } }],
      'current-context': context,
    };
    return writeFile(kubeconfig, JSON.stringify(config));
  };
  await writeKubeconfig();
  const create = async (manifest: object): Promise<void> => {
    const file = inFolder(`${namespace}-manifest.json`);
    await writeFile(file, JSON.stringify(manifest));
    await inNamespace('create', '--validate=false', '-f', file);
  };
  // The registry fails concurrent pushes to one repository, and each delivery removes the tag that it has pushed.
  const registry = `${(await readFile(inFolder('registry'), 'utf8')).trim()}/${namespace}`;
  return {
    target: { context: 'test', namespace, registry },
    kubeconfig,
    server,
    writeKubeconfig,
    create,
    kubectl: inNamespace,
  };
}
