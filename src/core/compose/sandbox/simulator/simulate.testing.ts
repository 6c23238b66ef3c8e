/** Runs the sandbox on a simulated application: first its smoke test, and then the experiments. */
import { Values } from '../../resilience/experiments/model/encode.ts';
import type { RecordedEvent } from '../../resilience/recording/events.ts';
import type { ResilienceReport } from '../../resilience/result/report.ts';
import { SandboxAssessment } from '../../resilience/result/sandbox-report.ts';
import type { Captured } from '../../workload/learned-requests.ts';
import { Gates } from '../calls/gates.ts';
import type { Host } from '../host.ts';
import { Journey } from '../journey/journey.ts';
import { writesOf } from '../journey/learned-writes.ts';
import { EVERY_WRITE } from '../journey/write-choice.ts';
import { runExperiments, type Run } from '../run/run-experiments.ts';
import { WEB, World, type Application } from './world.testing.ts';

/** `limitMs` stops the run. */
export type Options = Partial<Run> & { seed?: number; limitMs?: number };
export type Simulation = { report: ResilienceReport; events: RecordedEvent[] };

async function runSmokeTest(world: World, routes: readonly string[], journey: Journey): Promise<void> {
  for (const route of routes) {
    const [[method, target], callerPort, startUs] = [route.split(' '), world.nextPort(), 1_000 * world.clock.now()];
    const response = await world.request(route, callerPort);
    const exchange = { method, target, headers: [], body: '', response, status: response?.status };
    const times = { startUs, endUs: 1_000 * world.clock.now() };
    const place = { node: WEB, port: 80, callerPort, contentType: 'application/json', location: '' };
    journey.add({ ...exchange, ...times, ...place } as Captured);
  }
  await journey.end();
}

export function simulate(
  application: Application,
  { seed = 1, limitMs, ...options }: Options = {},
): Promise<Simulation> {
  const world = new World(application, seed);
  const { clock, stores, services, network } = world;
  const stop = new AbortController();
  const host: Host = {
    clock: clock.until(stop.signal),
    stores,
    services,
    blocked: { list: [] },
    send: ({ spec }) => world.request(`${spec.method} ${spec.address.replace(/^[^/]*/, '')}`),
  };
  const began = { type: 'began' as const, atMs: clock.now(), project: 'simulated', faults: [], only: [] };
  const [assessment, events] = [new SandboxAssessment(began), [began] as RecordedEvent[]];
  const record = (event: RecordedEvent): void => (events.push(event), assessment.add(event));
  const run = async (): Promise<Simulation> => {
    const gates = new Gates(network, stores, clock);
    const journey = new Journey({ stores, clock }, gates, await stores.save(), () => undefined);
    await gates.refresh();
    await runSmokeTest(world, Object.keys(application.routes), journey);
    const stopsAtMs = clock.now() + (limitMs ?? Infinity);
    if (limitMs !== undefined) clock.after(limitMs, () => stop.abort());
    const reads = Object.keys(application.routes).flatMap((route) => route.match(/(?<=^GET ).*/) ?? []);
    const writes = writesOf(
      journey,
      EVERY_WRITE,
      reads.map((path) => `GET ${WEB}:80${path}`),
    );
    const observer = { assessment, record, onCheck: () => undefined, onFault: () => undefined };
    await runExperiments(
      { ...host, gates, journey },
      { writes, rivals: [], callbacks: [] },
      {
        faults: ['cut', 'twice', 'kill'],
        signal: stop.signal,
        stopsAtMs,
        values: new Values(),
        ...observer,
        ...options,
      },
    );
    record({ type: 'ended', atMs: clock.now(), end: stop.signal.aborted ? 'stopped' : 'complete', leftWorking: null });
    return { report: assessment.report(clock.now()), events };
  };
  return clock.run(run());
}

/** By route and fault, the state of its check. */
export const statesOf = ({ writes = [] }: ResilienceReport): Record<string, Record<string, string>> =>
  Object.fromEntries(
    writes.map(({ request, cells }) => [
      request.replace(`${WEB}:80`, ''),
      Object.fromEntries(cells.map(({ fault, state }) => [fault, state])),
    ]),
  );
