/** Finds the traffic with the outside that a scenario's link fault on `all` did not affect. */
import { isOwnHost } from '#protocol/own-addresses.ts';
import { OUTSIDE } from '../services/traffic.ts';
import { parseTargetAddress } from '../guarantees/target-address.ts';
import type { JournalEvent } from '../state/journal.ts';
import type { CheckReason } from './scenario-result.ts';
import type { Scenario } from './scenario-schema.ts';

/**
 * Names the connections that a fault left out; null if there were none. The scenario's own requests also come from the
 * outside, but they are the instrument, not a peer.
 */
export function whyIncomplete(
  scenario: Scenario,
  fault: string | undefined,
  events: readonly JournalEvent[],
): CheckReason | null {
  const measures = events.flatMap(({ body }) =>
    body.type === 'fault-measured' && body.fault === fault ? body.measures : [],
  );
  const subjects = measures.filter(({ quantity }) => quantity === 'left-out').map(({ subject }) => subject);
  const own = ownConnections(scenario, events);
  const leftOut = [...new Set(subjects)].filter((subject) => !own.has(subject));
  if (leftOut.length === 0) return null;
  return { text: `it left out ${leftOut.join(', ')}; name the peers under \`to\`, with or without \`outside\`` };
}

/** The connections of the scenario's load and guarantees, written like the subject of a `left-out` measure. */
function ownConnections({ load, expect }: Scenario, events: readonly JournalEvent[]): Set<string> {
  const targets = [load?.target ?? [], ...[...expect.guarantees, ...expect.broken].map(({ target }) => target)].flat();
  const addresses = targets.flatMap((target) => parseTargetAddress(target.replace(/[?#].*/, '')) ?? []);
  const described = events.flatMap(({ body }) => (body.type === 'service-described' ? [body] : []));
  return new Set(
    described.flatMap(({ node, service: { service, ports } }) =>
      ports
        .filter(({ container, host: published }) =>
          addresses.some(({ host, port, scheme }) =>
            host === node || host === service
              ? port === container || port === published
              : isOwnHost(host) && (port ?? DEFAULT_PORTS[scheme ?? 'http']) === published,
          ),
        )
        .map(({ container }) => `${OUTSIDE}→${node}:${container}`),
    ),
  );
}

const DEFAULT_PORTS: Record<string, number> = { http: 80, https: 443, redis: 6379 };
