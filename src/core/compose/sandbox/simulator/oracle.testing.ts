/**
 * Finds the truth about an application without the sandbox. It tries each fault at every call, in a new world each time, waits
 * until everything has ended, and knows which data matters.
 */
import type { GateVerdict } from '#protocol/call-gate.ts';
import type { Cell } from '#protocol/store-changes.ts';
import type { HttpResponse } from '../../resilience/recording/response-classifier.ts';
import { ROUTE } from './designs.testing.ts';
import { WEB, World, type Application } from './world.testing.ts';

export const JUDGED_FAULTS = ['cut', 'kill', 'twice'] as const;
/** Each with the check that must find what it does. Under `outage`, the call's first retries fail too. */
const CHECKS = { 'cut-before': 'cut', 'cut-after': 'cut', outage: 'cut', kill: 'kill', hold: 'twice' } as const;
type Fault = keyof typeof CHECKS;
const OUTAGE_CALLS = 5;
/** `state` is the final one. */
type Ending = { successes: number; state: string; calls: string[] };

/** Longer than any backoff and sweep together. */
const FINAL_MS = 180_000;
const HOLD_MS = 200;
/** A time of last use, a cache, a rate limit and a queue's entries are no part of it. */
const [IRRELEVANT_TABLE, DATA_KEYS] = ['users', ['cart:7', 'credits:7']];

/** Random tokens lose their value, and times keep only their month. */
function meaningOf(value: Cell): Cell {
  if (typeof value === 'number' && value > 1e9)
    return new Date(value * (value > 1e12 ? 1 : 1_000)).toISOString().slice(0, 7);
  if (typeof value !== 'string') return value;
  return value
    .replace(/^[\da-f-]{36}$/, 'token')
    .replace(/(\d{4}-\d\d)-\d\dT[\d:.]+Z/, '$1')
    .replace(/\d{10,}/, 'time');
}

function stateOf({ database, redis, charges }: World): string {
  const tables = database.tables.filter((table) => table !== IRRELEVANT_TABLE);
  const rowsOf = (table: string): string[] =>
    database.rowsOf(table).map((row) => String(Object.values({ ...row, id: 0 }).map(meaningOf)));
  const parts = [...tables.map(rowsOf), [...charges.values()].map(String)].map((rows) => rows.toSorted());
  return JSON.stringify([parts, DATA_KEYS.map((key) => redis.get(key))]);
}

/** The fault meets the `target`, which is a call's name with its number among the calls of that name. */
function endingOf(application: Application, requestCount: number, fault?: Fault, target?: string): Promise<Ending> {
  const world = new World(application, 1);
  const { clock, network, services } = world;
  const [calls, counts] = [[] as string[], new Map<string, number>()];
  const responses: Promise<HttpResponse | null>[] = [];
  const verdictOn = async (caller: string): Promise<GateVerdict> => {
    if (fault === 'hold') {
      responses.push(world.request(ROUTE));
      return clock.sleep(HOLD_MS).then(() => 'pass');
    }
    if (fault !== 'kill') return fault === 'cut-after' ? fault : 'cut-before';
    await services.kill(caller).then(services.awaitRunning);
    return 'cut-before';
  };
  const run = async (): Promise<Ending> => {
    await clock.sleep(100);
    await network.open({
      onOpen: () => undefined,
      onEvent(callee, event, decide) {
        if (event.type !== 'call') return;
        const { id, peer, name, role } = event.call;
        const count = (counts.get(`${peer} ${name}`) ?? 0) + 1;
        counts.set(`${peer} ${name}`, count);
        const call = `${peer} ${name} ${count}`;
        if (callee !== WEB && role === 'write') calls.push(call);
        const earlier = Array.from(
          { length: fault === 'outage' ? OUTAGE_CALLS : 1 },
          (_, age) => `${peer} ${name} ${count - age}`,
        );
        if (earlier.includes(target ?? ''))
          verdictOn(peer).then(
            (verdict) => decide(id, verdict),
            () => decide(id, 'pass'),
          );
        else decide(id, 'pass');
      },
    });
    for (let sent = 0; sent < requestCount; sent += 1) await responses[responses.push(world.request(ROUTE)) - 1];
    await clock.sleep(FINAL_MS);
    const successes = (await Promise.all(responses)).filter((response) => response?.status === 200).length;
    return { successes, state: stateOf(world), calls };
  };
  return clock.run(run());
}

/** By fault, an example of a call at which it leaves a state that no run without a fault does. */
export async function wrongStatesOf(application: Application): Promise<Partial<Record<string, string>>> {
  const [nothing, once, twice] = await Promise.all([0, 1, 2].map((count) => endingOf(application, count)));
  const wrong: Record<string, string> = {};
  for (const [fault, name] of Object.entries(CHECKS) as [Fault, string][])
    for (const call of once?.calls ?? []) {
      if (name in wrong) break;
      const { successes, state } = await endingOf(application, 1, fault, call);
      const allowed =
        fault === 'hold' ? [twice, ...(successes < 2 ? [once] : [])] : [once, ...(successes === 0 ? [nothing] : [])];
      if (!allowed.some((ending) => ending?.state === state && ending.successes >= successes * +(fault === 'hold')))
        wrong[name] = `${fault} at ${call}`;
    }
  return wrong;
}
