/** The requests of one capture, by label. It holds their headers and bodies, so it must stay in memory. */
import { createHash } from 'node:crypto';
import type { TapUnreadable } from '#protocol/tap.ts';
import {
  isAuthenticated,
  kindOf,
  methodOf,
  headerOf,
  specOf,
  type Captured,
  type LearnedKind,
  type LeftOut,
} from '#core/compose/workload/learned-requests.ts';
import { documentOf, operationNames } from '#core/compose/workload/graphql-operation.ts';
import { matchesWrite } from '#core/compose/workload/write-pattern.ts';
import { message, type ResilienceMessage } from '#core/compose/resilience/message.ts';
import { ProjectRequest } from './project-request.ts';

/** Each read is tried, which takes about a second. */
const REQUESTS_MAX: Record<LearnedKind, number> = { read: 60, write: 20 };

/** `label` is the same for requests that differ only in ids, tokens and query values. */
export type Noted = { label: string; kind: LearnedKind; captured: Captured };

export class Notebook {
  readonly requests = new Map<string, Noted>();
  readonly #leftOut: Record<LeftOut, number> = {
    static: 0,
    stream: 0,
    login: 0,
    logout: 0,
    unsuccessful: 0,
    excess: 0,
  };
  readonly #unreadable = new Map<string, ResilienceMessage>();
  readonly #authenticated = new Map<string, Captured>();

  get sawLogout(): boolean {
    return this.#leftOut.logout > 0;
  }

  get notes(): ResilienceMessage[] {
    const { logout, ...counts } = this.#leftOut;
    const leftOut = message('resilience.learn.left-out', { ...counts, login: counts.login + logout });
    return [...this.#unreadable.values(), ...(Object.values(this.#leftOut).some(Boolean) ? [leftOut] : [])];
  }

  /** The last successful request with credentials on the same port. */
  lastAuthenticated({ node, port }: Captured): Captured | undefined {
    return this.#authenticated.get(`${node}:${port}`);
  }

  add(captured: Captured): void {
    const kind = kindOf(captured);
    if (kind !== 'read' && kind !== 'write') return void (this.#leftOut[kind] += 1);
    const label = labelOf(captured);
    const isFull = [...this.requests.values()].filter((one) => one.kind === kind).length >= REQUESTS_MAX[kind];
    if (label !== null && isAuthenticated(captured))
      this.#authenticated.set(`${captured.node}:${captured.port}`, captured);
    if (label === null || (isFull && !this.requests.has(label))) return void (this.#leftOut.excess += 1);
    // The later request has the newer session.
    this.requests.set(label, { label, kind, captured });
  }

  /** The labels of the writes that each pattern names. */
  match(patterns: readonly string[]): string[][] {
    const writes = [...this.requests.values()].filter(({ kind }) => kind === 'write');
    return patterns.map((pattern) => writes.filter((one) => isNamed(pattern, one)).map(({ label }) => label));
  }

  addUnreadable(node: string, { port, problem }: TapUnreadable): void {
    if (problem === 'incomplete') this.#leftOut.excess += 1;
    else this.#unreadable.set(`${node}:${port}`, message(`resilience.learn.${problem}`, { port: `${node}:${port}` }));
  }
}

/** As in a report, with the name of the operation for GraphQL. Null if the request cannot be repeated. */
function labelOf(captured: Captured): string | null {
  try {
    const spec = { ...specOf(captured), method: methodOf(captured) };
    const { label } = new ProjectRequest(spec, { service: captured.node, port: captured.port }, []);
    const [name] = operationNames(headerOf(captured, 'content-type'), captured.body);
    return name === undefined ? label : `${label} #${name}`;
  } catch {
    return null;
  }
}

/** A pattern may name the path as it was sent or as it is shown, and an operation by its name or its hash. */
function isNamed(pattern: string, { label, captured }: Noted): boolean {
  const [, method = '', host = '', shown = '', suffix = ''] = /^(\S+) ([^/]*)(\S*)(?: #(\w+))?$/.exec(label) ?? [];
  const type = headerOf(captured, 'content-type');
  // Arguments may be written into the operation.
  const document = documentOf(type, captured.body).replaceAll(/\([^)]*\)/g, '');
  const hash = document && createHash('sha256').update(document).digest('hex').slice(0, 6);
  const names = [suffix, hash, ...operationNames(type, captured.body)].filter(Boolean);
  const hosts = [host, headerOf(captured, 'host')];
  return [shown, captured.target].some((target) => matchesWrite(pattern, { method, hosts, target, names }));
}
