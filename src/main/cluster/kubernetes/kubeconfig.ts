/** Reads the user's kubeconfig, and selects the context in which Orrery may create pods. */
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
// The package's index would also load its generated clients for the whole API.
import { ensureString } from 'ensure-string';
import { findHomeDir, KubeConfig } from '@kubernetes/client-node/dist/config.js';
import { parse } from 'yaml';
import { messageOf, OrreryError } from '#protocol/errors.ts';
import type { KubernetesChoice, KubernetesTarget } from '#contract/kubernetes-schema.ts';
import { localCluster, type KubeContext } from '#core/cluster/kubernetes/local-cluster.ts';

/** `config` has the context selected. */
export type SelectedContext = { config: KubeConfig; context: KubeContext; target: KubernetesTarget };
/** The part of a file that the library drops. */
type Extensions = {
  contexts?: { name?: string; context?: { extensions?: { extension?: { provider?: string } }[] } }[];
};

/**
 * Merges the files as kubectl does: missing ones are skipped, and the first entry of a name wins. The library's own
 * search rejects both, and falls back to a server on localhost:8080.
 */
function readKubeconfig(env: NodeJS.ProcessEnv): { config: KubeConfig; providerOf(name: string): string | undefined } {
  const listed = env['KUBECONFIG']?.split(path.delimiter).filter(Boolean) ?? [];
  const candidates = listed.length > 0 ? listed : [path.join(findHomeDir() ?? '', '.kube', 'config')];
  const parts = candidates.filter(existsSync).map(readPart);
  const config = new KubeConfig();
  config.loadFromOptions({
    clusters: parts.flatMap(({ part }) => part.clusters),
    users: parts.flatMap(({ part }) => part.users),
    contexts: parts.flatMap(({ part }) => part.contexts),
    currentContext: parts.map(({ part }) => part.currentContext).find(Boolean) ?? '',
  });
  if (config.contexts.length === 0) {
    const cause = `${candidates.join(', ')} ${parts.length === 0 ? 'does not exist' : 'has no context'}`;
    throw new OrreryError('no-kubeconfig', { cause });
  }
  const entries = parts.flatMap(({ raw }) => raw?.contexts ?? []);
  const extensionsOf = (name: string) => entries.find((entry) => entry?.name === name)?.context?.extensions;
  return { config, providerOf: (name) => extensionsOf(name)?.[0]?.extension?.provider };
}

function readPart(file: string): { part: KubeConfig; raw: Extensions | null } {
  const part = new KubeConfig();
  try {
    const text = ensureString(readFileSync(file));
    const raw = parse(text, { logLevel: 'error' }) as Extensions | null;
    // As for kubectl, an incomplete entry matters only if it is used.
    if (raw !== null) part.loadFromString(text, { onInvalidEntry: 'filter' });
    part.makePathsAbsolute(path.dirname(path.resolve(file)));
    return { part, raw };
  } catch (error) {
    // Later lines of a YAML error quote the file, which holds credentials.
    const cause = `${file} cannot be read: ${messageOf(error).split('\n', 1)[0]?.replace(/:$/, '')}`;
    throw new OrreryError('no-kubeconfig', { cause });
  }
}

/** Throws `no-kubeconfig`. */
export const contextNames = (env = process.env): string[] => [
  ...new Set(readKubeconfig(env).config.contexts.map(({ name }) => name)),
];

/**
 * Selects the chosen context, or else the current one if it is a local cluster. Sends no request. Throws
 * `no-kubeconfig`, `unknown-context`, `context-not-named`.
 */
export function selectContext(choice: KubernetesChoice, env = process.env): SelectedContext {
  const { config, providerOf } = readKubeconfig(env);
  const name = choice.context ?? config.currentContext;
  const entry = config.getContextObject(name);
  if (entry === null) {
    const contexts = contextNames(env).join(', ');
    throw new OrreryError('unknown-context', { context: name || 'selected', contexts });
  }
  config.setCurrentContext(name);
  const server = config.getCurrentCluster()?.server ?? '';
  if (!URL.canParse(server)) throw new OrreryError('no-kubeconfig', { cause: `context ${name} has no valid server` });
  const context = { name, server, provider: providerOf(name) };
  if (choice.context === undefined && localCluster(context) === null)
    throw new OrreryError('context-not-named', { context: name });
  const namespace = choice.namespace ?? String(entry.namespace || 'default');
  return { config, context, target: { ...choice, context: name, namespace } };
}
