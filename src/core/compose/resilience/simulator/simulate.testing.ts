/** Drives the real runner against a simulated project. */
import type { Action } from '../runner/run.ts';
import { Runner, type Input, type RunnerOptions } from '../runner/runner.ts';
import { TRAFFIC_FAULTS, type FaultName, type RecordedEvent } from '../recording/events.ts';
import { buildReport } from '../result/build-report.ts';
import type { ResilienceReport } from '../result/report.ts';
import type { Task } from './clock.testing.ts';
import type { ProjectModel } from './model.testing.ts';
import { World } from './world.testing.ts';

const STEP_MS = 250;
const LIMIT_MS = 3 * 3_600_000;

export type SimulationOptions = RunnerOptions & {
  seed?: number;
  faults?: readonly FaultName[];
  only?: string[];
  /** Changes what the runner is told, for example to drop part of the capture. */
  intercept?(inputs: Input[], world: World, runner: Runner): Input[];
  onEffect?(action: Action, world: World): void;
};
export type Simulation = { report: ResilienceReport; events: RecordedEvent[]; world: World; estimateMs: number };

function* execute(world: World, action: Action): Task {
  const { clock, faults, inbox } = world;
  yield* clock.sleep(30);
  if (action.type === 'inject' && action.spec.kind === 'link') {
    world.inject(action.trial, action.spec);
    // The injection ends only when its effect has been measured.
    yield* clock.sleep(800);
  } else if (action.type === 'heal') {
    for (const trial of action.trial === null ? [...faults.keys()] : [action.trial]) world.heal(trial);
  } else if (action.type === 'restart') {
    yield* world.stop(action.service);
    yield* clock.sleep(700);
    world.start(action.service, action.newAddress);
    world.responder.restarted(action.service);
    yield* clock.sleep(world.machine.overload?.addressLagMs ?? 0);
  } else if (action.type === 'check-health') {
    const results = Object.fromEntries(
      [...world.processes.keys()].map((service) => [service, world.isHealthy(service)]),
    );
    inbox.push({ type: 'health', atMs: clock.nowMs, trial: action.trial, results });
  } else if (action.type === 'send-writes') {
    world.stores.paused.clear();
    for (const own of world.writers) if (!action.requests.includes(own)) world.stores.paused.add(own);
    if (action.requests.length === 0) yield* world.stores.drain();
  } else if (action.type === 'resume-requests') {
    world.responder.resume();
  } else if (action.type === 'describe-workload') {
    world.describeWorkload();
  } else if (action.type === 'hurry') {
    world.hurried.clear();
    for (const index of action.requests) world.hurried.add(index);
  }
}

export function simulate(model: ProjectModel, options: SimulationOptions = {}): Simulation {
  const { seed = 1, faults = TRAFFIC_FAULTS, only = [], intercept = (inputs) => inputs } = options;
  const [world, runner] = [new World(model, seed), new Runner(options)];
  const { clock, inbox } = world;
  const startMs = clock.nowMs;
  inbox.unshift({ type: 'began', atMs: startMs, project: 'simulated', faults: [...faults], only });
  const events: RecordedEvent[] = [];
  let estimateMs = 0;
  for (; !runner.isDone; clock.advance(STEP_MS)) {
    if (clock.nowMs - startMs > LIMIT_MS) throw new Error('the run does not end');
    const output = runner.step(intercept(inbox.splice(0), world, runner), clock.nowMs);
    events.push(...output.events);
    if (estimateMs === 0 && runner.assessment.trialCount > 0)
      estimateMs = clock.nowMs - startMs + runner.progress().leftMs;
    for (const effect of output.effects)
      clock.spawn(
        (function* () {
          options.onEffect?.(effect, world);
          yield* execute(world, effect);
          inbox.push({ type: 'effect-ended', id: effect.id, failure: null });
        })(),
      );
  }
  return { report: buildReport(runner.assessment, clock.nowMs), events, world, estimateMs };
}

/** The services that the run restarted as a repair, although they were running. */
export const needlessRepairs = (events: readonly RecordedEvent[]): string[] =>
  events.flatMap((event, index) => {
    if (event.type !== 'repair') return [];
    const last = events
      .slice(0, index)
      .findLast((one) => one.type === 'service' && one.service.service === event.service);
    return last?.type === 'service' && last.service.isUp ? event.service : [];
  });
