/** The ends of a link fault: a port after a node's name, and the outside of a Compose project. */
import { OUTSIDE, type Connection } from '../services/traffic.ts';
import type { FaultSpec } from './fault-kinds.ts';
import type { NodeWithRole } from './fault-rules.ts';
import type { Measure } from './fault.ts';
import type { LinkSpec } from './kinds/link.ts';

const WITH_PORT = /^(.+):(\d+)$/;

/**
 * Moves the port of a name such as `api:9000` to `port`. If the ports differ, the names stay as they are, and
 * `validateFault` rejects them.
 */
export function splitPort(
  from: string[],
  to: LinkSpec['to'],
  given: number | undefined,
): Pick<LinkSpec, 'from' | 'to' | 'port'> {
  const named = [...from, ...(to === 'all' ? [] : to)].flatMap((name) => WITH_PORT.exec(name)?.[2] ?? []);
  const [port, ...others] = new Set([...named.map(Number), ...(given === undefined ? [] : [given])]);
  if (port === undefined || others.length > 0) return { from, to };
  const withoutPorts = (names: string[]) => names.map((name) => name.replace(WITH_PORT, '$1'));
  return { from: withoutPorts(from), to: to === 'all' ? to : withoutPorts(to), port };
}

/** Replaces `outside`, as people type it, by `OUTSIDE`. A service that is called `outside` keeps its name. */
export function resolveOutside(spec: FaultSpec, nodes: readonly NodeWithRole[]): FaultSpec {
  if (spec.kind !== 'link' || nodes.some(({ node }) => node === 'outside')) return spec;
  const resolve = (names: string[]) => [...new Set(names.map((name) => (/^outside$/i.test(name) ? OUTSIDE : name)))];
  return { ...spec, from: resolve(spec.from), to: spec.to === 'all' ? 'all' : resolve(spec.to) };
}

/** The connections in use that a fault on `all` would affect if `all` included the outside. */
export function measureLeftOut(spec: FaultSpec, connections: readonly Connection[]): Measure[] {
  if (spec.kind !== 'link' || spec.to !== 'all' || spec.from.includes(OUTSIDE)) return [];
  const isLeftOut = ({ from, to, port, open, requestsPerS }: Connection): boolean => {
    const isOutbound = to === OUTSIDE && spec.from.includes(from);
    const isInbound = from === OUTSIDE && spec.from.includes(to) && spec.bothWays;
    return (isOutbound || isInbound) && port === (spec.port ?? port) && open + requestsPerS > 0;
  };
  return connections.filter(isLeftOut).map(({ from, to, port, requests }) => {
    return { subject: `${from}→${to}:${port}`, quantity: 'left-out', asked: null, found: requests, ok: null };
  });
}

/** Marks the fault if the measurements show connections that it leaves out, so that its description mentions them. */
export const withLeftOut = (spec: FaultSpec, measures: readonly Measure[]): FaultSpec =>
  spec.kind === 'link' && measures.some(({ quantity }) => quantity === 'left-out')
    ? { ...spec, leavesOutOutside: true }
    : spec;
