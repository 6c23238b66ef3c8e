/** Simulated services, correct or with one defect, on a virtual clock and a network with delay and loss. */
import { createRandom } from '#algorithms/seeded-random.ts';
import { SimEventQueue } from '#containers/cluster/sim/event-queue.ts';
import type { GuaranteeResult } from './guarantee-result.ts';
import { GuaranteeWatch } from './guarantee-watch.ts';
import type { PendingOperation, WatchLimits } from './guarantee-watch.ts';
import type { ServiceGuarantee } from './built-in-guarantees.ts';
import type { ParsedResponse } from './request-text.ts';

const request = { request: 'GET /{key}' };
const common = { name: 'test', target: 'test', clients: 5, keys: 2, rate: 100, timeout: 200 };
export const GUARANTEES: ServiceGuarantee[] = [
  { ...common, kind: 'register', write: request, read: request },
  { ...common, kind: 'set', add: request, read: request, within: 0 },
  { ...common, kind: 'counter', increment: request, read: request },
  { ...common, kind: 'queue', add: request, take: request, within: 0 },
];

/** Executes a request at `nowMs`; returns the values for a read. */
export type SimulatedService = (key: string, written: string | null, nowMs: number) => string[];

export function correctService(kind: ServiceGuarantee['kind']): SimulatedService {
  const values = new Map<string, string[]>();
  return (key, written) => {
    const old = values.get(key) ?? [];
    if (written === null) {
      if (kind === 'queue') values.set(key, old.slice(1));
      return kind === 'counter' ? [String(old.length)] : kind === 'queue' ? old.slice(0, 1) : old;
    }
    values.set(key, kind === 'register' ? [written] : [...old, written]);
    return [];
  };
}

/** Runs a watch for `forMs` of virtual time and lets it finish. */
export function runWatch(
  guarantee: ServiceGuarantee,
  seed: number,
  service: SimulatedService,
  forMs = 8_000,
  limits: Partial<WatchLimits> = {},
): GuaranteeResult {
  const random = createRandom(seed);
  const network = random.split('network');
  const watch = new GuaranteeWatch({ guarantee, random: random.split('watch'), run: 1, limits });
  const events = new SimEventQueue();
  let nowMs = 0;
  const at = (delayMs: number, act: () => void): void => void events.add(nowMs + delayMs, act);

  const send = (pending: PendingOperation, respond: (response: ParsedResponse) => void): void => {
    const { slot, operation } = pending;
    const isBad = Math.floor(nowMs / 1_000) % 5 === 3;
    const fate = isBad ? network.next() : 1;
    const latencyMs = () => network.exponential(8);
    const execute = () => service(slot.key, operation.written, nowMs);
    if (fate < 0.1) return at(latencyMs(), () => respond({ outcome: { kind: 'refused' }, note: '409' }));
    if (fate < 0.4) {
      at(200, () => respond({ outcome: { kind: 'unknown' }, note: null }));
      // The client times out, but the request may have been executed in time, late, or never.
      if (fate < 0.3) at(fate < 0.2 ? network.between(0, 3_000) : latencyMs(), execute);
      return;
    }
    at(Math.min(90, latencyMs()), () => {
      const values = execute();
      at(Math.min(90, latencyMs()), () => respond({ outcome: { kind: 'done', values }, note: values.join() }));
    });
  };
  const runClient = (client: string): void => {
    const pending = watch.next(client, nowMs);
    if (pending === null) return at(10, () => (watch.isFinished() ? undefined : runClient(client)));
    send(pending, (response) => {
      watch.ended(pending, response, nowMs);
      at(network.exponential(20), () => runClient(client));
    });
  };
  for (let client = 1; client <= guarantee.clients; client += 1) runClient(`client ${client}`);
  at(forMs, () => watch.finish());
  events.play(
    () => nowMs >= forMs * 2,
    (atMs) => (nowMs = atMs),
  );
  return watch.result();
}

/** Services with one defect each, which takes effect after five seconds. */
export const BROKEN_SERVICES = {
  /** Acknowledges writes before they reach the replica that takes over at five seconds. */
  'acknowledges before replicating': (kind) => {
    const [primary, replica] = [correctService(kind), correctService(kind)];
    return (key, written, nowMs) => {
      if (nowMs > 5_000) return replica(key, written, nowMs);
      if (written === null || nowMs < 4_800) replica(key, written, nowMs);
      return primary(key, written, nowMs);
    };
  },
  /** One replica stops updating at five seconds, and then serves every tenth read from its stale state. */
  'reads stale values after a pause': (kind) => {
    const [current, paused] = [correctService(kind), correctService(kind)];
    let reads = 0;
    return (key, written, nowMs) => {
      const isStale = written === null && nowMs > 5_000 && (reads += 1) % 10 === 0;
      if (nowMs <= 5_000) paused(key, written, nowMs);
      return isStale ? paused(key, written, nowMs) : current(key, written, nowMs);
    };
  },
  /** Applies one write twice. */
  'does a task twice': (kind) => {
    const service = correctService(kind);
    let writes = 0;
    return (key, written, nowMs) => {
      const isRepeated = written !== null && nowMs > 5_000 && (writes += 1) === 10;
      if (isRepeated) service(key, written, nowMs);
      return service(key, written, nowMs);
    };
  },
  /** Acknowledges one write without applying it. */
  'forgets a write': (kind) => {
    const service = correctService(kind);
    let writes = 0;
    return (key, written, nowMs) => {
      const isForgotten = written !== null && nowMs > 5_000 && (writes += 1) === 10;
      return isForgotten ? [] : service(key, written, nowMs);
    };
  },
} satisfies Record<string, (kind: ServiceGuarantee['kind']) => SimulatedService>;
