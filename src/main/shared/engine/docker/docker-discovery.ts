/**
 * Finds the Docker engines to try, in order: DOCKER_HOST, DOCKER_CONTEXT, the current docker context, then well-known
 * sockets. If either variable names an engine, that engine is the only candidate, because the user chose it explicitly.
 */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { z } from 'zod';
import { sshCommand } from './docker-tunnel.ts';
import { parseJsonLine } from '#containers/shared/line-splitter.ts';

export type DockerTarget =
  | { socketPath: string }
  /** A command that proxies the connection over its stdin and stdout. */
  | { command: string[] }
  | { host: string; port: number; tls: { ca?: string; cert?: string; key?: string } | null };

export type DockerCandidate = {
  /** The engine's address in the format of DOCKER_HOST, e.g. `unix:///var/run/docker.sock`. */
  url: string;
  target: DockerTarget;
  /** How the candidate was found, for diagnostics: `DOCKER_HOST`, `docker context colima`, and so on. */
  because: string;
  /** The folder with ca.pem, cert.pem and key.pem, if the connection uses TLS certificates. */
  certificates?: string;
};

/** An unusable candidate, with the reason. */
type RejectedCandidate = { url: string; because: string; reason: string };
export type DockerDiscovery = { candidates: DockerCandidate[]; rejected: RejectedCandidate[] };

/** The environment and files that discovery reads; injectable for tests. */
export type DiscoveryContext = {
  env: Record<string, string | undefined>;
  home: string;
  platform: NodeJS.Platform;
  userId: number;
  exists(file: string): boolean;
  /** The file's text, or null when it cannot be read. */
  read(file: string): string | null;
};

export function machineContext(homeFolder: string): DiscoveryContext {
  return {
    env: process.env,
    home: homeFolder,
    platform: process.platform,
    userId: process.getuid?.() ?? 0,
    exists: existsSync,
    read: (file) => {
      try {
        return readFileSync(file, 'utf8');
      } catch {
        return null;
      }
    },
  };
}

/**
 * Lists the Docker engines to try, in order of preference, and those that are unusable. Does not connect to any of
 * them.
 */
export function discoverDocker(machine: DiscoveryContext): DockerDiscovery {
  const candidates: DockerCandidate[] = [];
  const rejected: RejectedCandidate[] = [];
  const add = (url: string, because: string, tls: TlsFiles) => {
    if (candidates.some((candidate) => candidate.url === url)) return;
    const target = targetOf(url, machine, tls);
    if (typeof target === 'string') rejected.push({ url, because, reason: target });
    else candidates.push({ url, target, because, ...certificatesOf(tls) });
  };
  const dockerHost = machine.env['DOCKER_HOST'];
  if (dockerHost !== undefined && dockerHost !== '') {
    add(dockerHost, 'DOCKER_HOST', environmentTls(machine));
    return { candidates, rejected };
  }
  const requested = machine.env['DOCKER_CONTEXT'] ?? '';
  const name = requested === '' ? configuredContext(machine) : requested;
  if (name !== 'default') {
    const because = `docker context ${name}`;
    const context = contextNamed(name, machine);
    if (context === null) rejected.push({ url: name, because, reason: 'there is no such docker context' });
    else add(context.url, because, context.tls);
    if (requested !== '') return { candidates, rejected };
  }
  for (const { url, owner } of knownSockets(machine)) add(url, `known socket (${owner})`, null);
  return { candidates, rejected };
}

/**
 * Resolves a docker context name, or an address as in DOCKER_HOST.
 * @returns the candidate, or the reason why it is unusable
 */
export function namedDocker(name: string, machine: DiscoveryContext): DockerCandidate | string {
  const isAddress = name.includes('://');
  const context = isAddress ? { url: name, tls: environmentTls(machine) } : contextNamed(name, machine);
  if (context === null) return `there is no docker context ${name}`;
  const target = sshTarget(context.url) ?? targetOf(context.url, machine, context.tls);
  const because = isAddress ? 'its address' : `docker context ${name}`;
  return typeof target === 'string' ? target : { url: context.url, target, because, ...certificatesOf(context.tls) };
}

/**
 * Environment variables that point the docker CLI, Compose and our child processes at this engine, overriding the
 * user's docker context.
 */
export function dockerEnvironment({ url, certificates }: DockerCandidate): Record<string, string> {
  return {
    // Rewrite https:// to tcp://, because the docker CLI rejects https:// addresses. TLS is enabled by the variables
    // below.
    DOCKER_HOST: url.replace(/^https?:/, 'tcp:'),
    DOCKER_CONTEXT: '',
    DOCKER_TLS: '',
    DOCKER_TLS_VERIFY: certificates === undefined ? '' : '1',
    DOCKER_CERT_PATH: certificates ?? '',
  };
}

/** The reason for rejecting a remote engine. */
export const REMOTE_ENGINE_REASON =
  'it runs on another machine and publishes its ports there, where Orrery cannot reach them';

const dockerConfig = z.object({ currentContext: z.string().optional() });
const contextMeta = z.object({ Endpoints: z.object({ docker: z.object({ Host: z.string() }) }) });

type TlsFiles = { folder: string } | null;

const certificatesOf = (tls: TlsFiles) => (tls === null ? {} : { certificates: tls.folder });

function environmentTls(machine: DiscoveryContext): TlsFiles {
  if ((machine.env['DOCKER_TLS_VERIFY'] ?? '') === '') return null;
  return { folder: machine.env['DOCKER_CERT_PATH'] ?? dockerFolder(machine) };
}

const pathOf = ({ platform }: DiscoveryContext): typeof path.posix => (platform === 'win32' ? path.win32 : path.posix);

function dockerFolder(machine: DiscoveryContext): string {
  return machine.env['DOCKER_CONFIG'] ?? pathOf(machine).join(machine.home, '.docker');
}

/** The context that `docker context use` has set. */
function configuredContext(machine: DiscoveryContext): string {
  const config = readJson(machine, pathOf(machine).join(dockerFolder(machine), 'config.json'), dockerConfig);
  return config?.currentContext || 'default';
}

function contextNamed(name: string, machine: DiscoveryContext): { url: string; tls: TlsFiles } | null {
  // Docker stores a context in folders named after the SHA-256 of its name.
  const id = createHash('sha256').update(name).digest('hex');
  const contexts = pathOf(machine).join(dockerFolder(machine), 'contexts');
  const meta = readJson(machine, pathOf(machine).join(contexts, 'meta', id, 'meta.json'), contextMeta);
  if (meta === null) return null;
  const folder = pathOf(machine).join(contexts, 'tls', id, 'docker');
  return { url: meta.Endpoints.docker.Host, tls: machine.exists(folder) ? { folder } : null };
}

/** Reads a JSON file and validates it. Returns null if the file is missing, malformed or does not match the schema. */
function readJson<T>(machine: DiscoveryContext, file: string, schema: z.ZodType<T>): T | null {
  return schema.safeParse(parseJsonLine(machine.read(file) ?? '')).data ?? null;
}

/** Returns the default sockets of Docker, Podman and similar products that exist on this machine. */
function knownSockets(machine: DiscoveryContext): { url: string; owner: string }[] {
  if (machine.platform === 'win32') {
    // Always try both named pipes, because a file existence check does not work for pipes.
    return ['docker_engine', 'dockerDesktopLinuxEngine'].map((pipe) => ({
      url: `npipe:////./pipe/${pipe}`,
      owner: 'Docker Desktop',
    }));
  }
  const runtime = machine.env['XDG_RUNTIME_DIR'] ?? `/run/user/${machine.userId}`;
  const inHome = (...parts: string[]) => pathOf(machine).join(machine.home, ...parts);
  const sockets: [string, string][] = [
    ['/var/run/docker.sock', 'Docker Engine'],
    [inHome('.docker/run/docker.sock'), 'Docker Desktop'],
    [inHome('.docker/desktop/docker.sock'), 'Docker Desktop'],
    [pathOf(machine).join(runtime, 'docker.sock'), 'rootless Docker'],
    [inHome('.colima/default/docker.sock'), 'Colima'],
    [inHome('.config/colima/default/docker.sock'), 'Colima'],
    [inHome('.orbstack/run/docker.sock'), 'OrbStack'],
    [inHome('.rd/docker.sock'), 'Rancher Desktop'],
    [pathOf(machine).join(runtime, 'podman/podman.sock'), 'rootless Podman'],
    ['/run/podman/podman.sock', 'Podman'],
  ];
  return sockets.filter(([file]) => machine.exists(file)).map(([file, owner]) => ({ url: `unix://${file}`, owner }));
}

/** The target for an `ssh://[user@]host[:port]` URL; null for any other URL. */
function sshTarget(url: string): DockerTarget | null {
  const { user, host, port } =
    /^ssh:\/\/(?:(?<user>[^@:/]+)@)?(?<host>[^@:/-][^@:/]*)(?::(?<port>\d+))?\/?$/.exec(url)?.groups ?? {};
  if (host === undefined) return null;
  return { command: sshCommand({ host, ...(user !== undefined && { user }), ...(port !== undefined && { port }) }) };
}

/** Connection options for a URL, or the reason why it cannot be used. */
function targetOf(url: string, machine: DiscoveryContext, tls: TlsFiles): DockerTarget | string {
  if (url.startsWith('unix://')) return { socketPath: url.slice('unix://'.length) };
  if (url.startsWith('npipe://')) return { socketPath: url.slice('npipe://'.length) };
  const match = /^(?:tcp|https?):\/\/(\[[^\]]+\]|[^:/]+)(?::(\d+))?\/?$/.exec(url);
  const host = match?.[1]?.replace(/^\[|\]$/g, '');
  if (host === undefined) {
    return url.startsWith('ssh://') ? REMOTE_ENGINE_REASON : 'not a unix://, npipe:// or tcp:// address';
  }
  const secure = tls !== null || url.startsWith('https:');
  const port = Number(match?.[2] ?? (secure ? 2376 : 2375));
  return { host, port, tls: secure ? readTls(machine, tls) : null };
}

function readTls(machine: DiscoveryContext, tls: TlsFiles): { ca?: string; cert?: string; key?: string } {
  const files: { ca?: string; cert?: string; key?: string } = {};
  if (tls === null) return files;
  for (const name of ['ca', 'cert', 'key'] as const) {
    const text = machine.read(pathOf(machine).join(tls.folder, `${name}.pem`));
    if (text !== null) files[name] = text;
  }
  return files;
}
