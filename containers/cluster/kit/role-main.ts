/** Lifecycle of a node's process: configuration, logging, signals and exit codes. */
import { readSync } from 'node:fs';
import { hostname } from 'node:os';
import { serveControlPipe } from '../../shared/platform.ts';
import { readEnvironment, type NodeEnvironment } from '../protocol/config.ts';
import { printable } from '../../shared/protocol/untrusted-text.ts';
import { OrreryError, toOrreryError } from '../../shared/protocol/errors.ts';
import { EXIT_RESTART, ROLES_WITH_VOLUME, type Role } from '../../shared/protocol/roles.ts';
import type { Random } from '../../shared/protocol/step.ts';
import { systemClock } from './clock.ts';
import { nodeDisk } from './log/disk.ts';
import { createNodeFaults } from './node-faults.ts';
import { FaultShim } from './fault-shim.ts';
import type { Self } from './frames/handshake.ts';
import { HttpAccess } from './http/http-access.ts';
import { MetricsRegistry } from './metrics.ts';
import { faultyDisk } from './log/faulty-disk.ts';

const STOP_TIMEOUT_MS = 10_000;
const EXIT_FATAL = 1;
/** Exit code for invalid configuration (`EX_CONFIG` in sysexits.h). */
const EXIT_BAD_CONFIG = 78;

export type LogLevel = 'info' | 'warn' | 'error';
/** One readable line on stdout: time, level, node, text, then fields as `key=value`. */
export type RoleLogger = (level: LogLevel, text: string, fields?: Record<string, unknown>) => void;

/** The services that every node process gets, such as its configuration, clock and logger. */
export type RoleContext = ReturnType<typeof createContext>;

/**
 * Runs a role until SIGTERM or SIGINT, then calls `stop()`, waits at most 10 s for it, and exits with code 0. Invalid
 * configuration prints an error on stderr and exits with 78. An uncaught error exits with 1, or with 75 if the disk is
 * full.
 */
export function runRole(role: Role, start: (context: RoleContext) => Promise<{ stop(): Promise<void> }>): void {
  // Open the control pipe first. On Windows, the panel uses this pipe to stop the process. The panel connects to the
  // pipe before it sends the start signal, which `awaitStart` waits for.
  serveControlPipe();
  if (process.env['ORRERY_AWAIT_GO'] !== undefined && !awaitStart()) process.exit(0);
  const config = readConfig(role);
  const logMessage = createLogger(config.ORRERY_NODE);
  const fatal = (cause: unknown): never => {
    const error = toOrreryError(cause, config.ORRERY_NODE);
    logMessage('error', error.message, { code: error.code });
    if (error.code === 'internal' && error.cause instanceof Error) process.stderr.write(`${error.cause.stack}\n`);
    process.exit(error.code === 'disk-full' ? EXIT_RESTART : EXIT_FATAL);
  };
  process.on('uncaughtException', fatal);
  process.on('unhandledRejection', fatal);
  // Keep running if the reader of stdout goes away.
  process.stdout.on('error', () => {});

  let stop: (() => Promise<void>) | null = null;
  const onSignal = (signal: string): void => {
    logMessage('info', 'stopping', { signal });
    setTimeout(() => process.exit(EXIT_FATAL), STOP_TIMEOUT_MS).unref();
    const stopped = stop === null ? Promise.resolve() : stop();
    stopped.then(() => process.exit(0), fatal);
  };
  process.once('SIGTERM', onSignal);
  process.once('SIGINT', onSignal);

  const context = createContext(role, config, logMessage, fatal);
  logMessage('info', 'starting', { role, incarnation: context.self.incarnation, pid: process.pid });
  start(context).then((running) => {
    stop = () => running.stop();
  }, fatal);
}

/** Blocks until the parent process sends the start signal on stdin. Returns false if the parent exits first. */
function awaitStart(): boolean {
  try {
    return readSync(0, new Uint8Array(2)) > 0;
  } catch {
    return false;
  }
}

function createContext(role: Role, config: NodeEnvironment, logMessage: RoleLogger, fatal: (error: unknown) => never) {
  const clock = systemClock;
  const random: Random = Math.random;
  const shim = new FaultShim(clock, random);
  const disk = faultyDisk(nodeDisk, shim, clock);
  const folder = ROLES_WITH_VOLUME.includes(role) ? config.ORRERY_DATA : null;
  const { ORRERY_NODE: node, ORRERY_CLUSTER: cluster, ORRERY_SECRET: secret } = config;
  const metrics = new MetricsRegistry();
  metrics.gauge('resident_memory_bytes', 'Resident memory of the process', () => process.memoryUsage.rss());
  metrics.gauge('uptime_seconds', 'Time since the process started', () => process.uptime());
  return {
    config,
    self: { node, role, cluster, secret, incarnation: clock.nowMs() } satisfies Self,
    clock,
    random,
    shim,
    /** The disk, subject to injected faults. */
    disk,
    /** Executes fault commands. */
    faults: createNodeFaults({ shim, clock, disk, folder }),
    /** Which HTTP requests this node accepts. */
    access: accessOf(config),
    metrics,
    logMessage,
    /** Logs the error and exits with code 1, or 75 after a full disk. */
    fatal,
  };
}

function accessOf(config: NodeEnvironment): HttpAccess {
  const { ORRERY_NODE: node, ORRERY_HOST: host, ORRERY_ALLOWED_HOSTS: hosts, ORRERY_ALLOWED_ORIGINS: origins } = config;
  return new HttpAccess({ names: [node, host, hostname(), ...splitList(hosts)], origins: splitList(origins) });
}

function splitList(text: string): string[] {
  return text.split(/[\s,]+/).filter((name) => name !== '');
}

function readConfig(role: Role): NodeEnvironment {
  try {
    const config = readEnvironment({ ORRERY_ROLE: role, ...process.env });
    if (config.ORRERY_ROLE === role) return config;
    throw new OrreryError('bad-config', { reason: `ORRERY_ROLE must be ${role}` });
  } catch (cause) {
    const error = toOrreryError(cause);
    process.stderr.write(`${error.code}: ${error.message} ${error.toBody().todo}\n`);
    process.exit(EXIT_BAD_CONFIG);
  }
}

function createLogger(node: string): RoleLogger {
  return (level, text, fields = {}) => {
    let line = `${new Date().toISOString()} ${level} ${node} ${oneLine(text)}`;
    for (const [name, value] of Object.entries(fields)) line += ` ${name}=${formatField(value)}`;
    process.stdout.write(`${line}\n`);
  };
}

function formatField(value: unknown): string {
  if (typeof value === 'object' && value !== null) return printable(JSON.stringify(value));
  // Round measurements to five significant digits for readability.
  const text = String(typeof value === 'number' && value % 1 !== 0 ? Number(value.toPrecision(5)) : value);
  return printable(/[\s"=]/.test(text) ? JSON.stringify(text) : text);
}

function oneLine(text: string): string {
  return printable(text.replace(/\s+/g, ' '));
}
