/**
 * Selects the requests that enter a Compose project. Only these count towards its overall latency, so that internal
 * calls are not counted on top.
 */
import { OUTSIDE, type Connection } from '../../shared/services/traffic.ts';

type Link = Pick<Connection, 'from' | 'to' | 'protocol' | 'purpose'>;

/**
 * Returns the latency histograms of entry calls: calls from outside the project, or from a service that nothing calls.
 * Background work, such as a consumer that polls a queue, is left out unless there are no other entry calls. A call
 * counts as background work if it does not use HTTP, or if it goes from a service straight to a backend.
 */
export function entryLatencies<Batch extends { node: string }>(
  connections: readonly Link[],
  batches: readonly Batch[],
): Batch[] {
  const calls = connections.filter(({ to, purpose = 'calls' }) => purpose === 'calls' && to !== OUTSIDE);
  const called = new Set(calls.map(({ to }) => to));
  const entries = calls.filter(({ from }) => !called.has(from));
  // A backend is a service whose caller is itself called, such as `db` in `proxy → api → db`.
  const backends = new Set(calls.filter(({ from }) => called.has(from)).map(({ to }) => to));
  const foreground = prefer(entries, ({ from, to }) => from === OUTSIDE || !backends.has(to));
  const chosen = prefer(foreground, ({ protocol }) => protocol === 'http' || protocol === 'http2');
  const names = new Set(chosen.map(({ from, to }) => `${from}→${to}`));
  // In a Compose project, the `node` of a histogram is the name of a connection.
  return batches.filter(({ node }) => names.has(node));
}

/** The links that match, or all of them if none does. */
const prefer = (links: Link[], matches: (link: Link) => boolean): Link[] =>
  links.some(matches) ? links.filter(matches) : links;
