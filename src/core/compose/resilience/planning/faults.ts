/** The faults of a resilience run: what each does, what it applies to, and how long it may take. Pure. */
import type { FaultSpec } from '../../../shared/faults/fault.ts';
import { OVERDUE_MS } from '../claims/earlier-wait.ts';
import { LONG_OUTAGE_MS } from '../claims/exposure.ts';
import { FAILOVER_MS } from '../claims/no-failover.ts';
import type { ServiceEdge } from '../edge.ts';
import { DELAY_MS } from '../facts/check-facts.ts';
import type { Usage } from '../facts/usage.ts';
import type { TrafficFault } from '../recording/events.ts';

type FaultDefinition = {
  /** For the command-line help. */
  summary: string;
  /** Maximum duration. With rare traffic, the wait for the next request is added. */
  maxMs: number;
  /** Typical time from the injection until traffic is normal again, for the estimate of a run. */
  typicalMs: number;
};

/** What finds most comes first. */
export const FAULTS: Readonly<Record<TrafficFault, FaultDefinition>> = {
  // The typical time lies between that of a client with a timeout and that of one without.
  hung: { summary: 'connections stay open, and no response arrives', maxMs: OVERDUE_MS + 19_000, typicalMs: 19_000 },
  refused: { summary: 'connections are refused, open ones are reset', maxMs: OVERDUE_MS + 19_000, typicalMs: 8_000 },
  // Long enough for a request that makes about 140 calls in a row.
  slow: { summary: `requests arrive ${DELAY_MS} ms late`, maxMs: 32_000, typicalMs: 11_000 },
  cut: { summary: 'each call in turn is reset, before and after it is served', maxMs: 30_000, typicalMs: 10_000 },
  frozen: { summary: 'one replica of the called service freezes', maxMs: FAILOVER_MS + 15_000, typicalMs: 16_000 },
  restarted: { summary: 'the called service restarts at a new address', maxMs: 0, typicalMs: 10_000 },
  stop: { summary: 'the caller is stopped while requests are in flight', maxMs: 0, typicalMs: 8_000 },
  start: { summary: 'the caller starts while its dependencies refuse connections', maxMs: 100_000, typicalMs: 8_000 },
};

/** How long a fault lasts even if its claims are decided earlier. */
export const minimumMs = (fault: TrafficFault, { isKeptOpen }: Usage): number =>
  fault === 'refused' && isKeptOpen ? LONG_OUTAGE_MS : 0;

/** A network fault expires this long after its planned end, so that it cannot outlive a crash of Orrery. */
const EXPIRY_MARGIN_MS = 30_000;

type LinkSpec = Extract<FaultSpec, { kind: 'link' }>;

/** A fault on one port. It names services; the caller of this module maps them to containers. */
export const linkFault = ({ from, to, port }: ServiceEdge, forMs: number, effect: Partial<LinkSpec>): LinkSpec => ({
  kind: 'link',
  from: [from],
  to: [to],
  port,
  bothWays: false,
  forMs: Math.ceil(forMs) + EXPIRY_MARGIN_MS,
  ...effect,
});

/** The fault of a job that restarts nothing. A pause names a service, of which only the busiest replica is frozen. */
export const specOf = (fault: TrafficFault, usage: Usage, forMs: number): FaultSpec =>
  fault === 'frozen'
    ? { kind: 'pause', nodes: [usage.to], forMs: Math.ceil(forMs) + EXPIRY_MARGIN_MS }
    : linkFault(usage, forMs, effectOf(fault, usage));

/** The protocols in which a tap can tell half a response from a whole one. In others, half would count as a success. */
const FRAMED = new Set([
  'http',
  'http2',
  'fastcgi',
  'tls',
  'postgres',
  'mysql',
  'mongodb',
  'redis',
  'memcached',
  'kafka',
]);

/** What a network fault does to a connection's packets. */
function effectOf(fault: TrafficFault, usage: Usage): Partial<LinkSpec> {
  if (fault === 'hung') return { hangShare: 1, ...(FRAMED.has(usage.protocol) && { halfway: 'some' }) };
  if (fault === 'refused') return { refusalShare: 1 };
  if (fault === 'cut') return { cutShare: 1, cutsInTurn: true };
  // A subscriber sends nothing that could be delayed, so the callee's messages are.
  const isSubscriber = usage.traffic.flows.every((flow) => flow === 'pushed');
  return isSubscriber
    ? { delayMs: DELAY_MS, from: [usage.to], to: [usage.from] }
    : { delayMs: DELAY_MS, delayOn: 'requests' };
}
