/**
 * Runs a simulated cluster under faults drawn from a seed. Invariants are checked after every step, and the cluster
 * must converge once the faults have ended.
 */
import type { StartObservation } from './core-runner.ts';
import { planFaults, type Fault, type FaultOptions } from './faults.ts';
import type { InvariantName } from './invariant-table.ts';
import { Nemesis } from './nemesis.ts';
import { InvariantViolation, World, type WorldOptions } from './world.ts';

export type SimRunOptions = {
  seed: number;
  /** Virtual seconds during which faults are injected. The cluster then gets extra time to recover. */
  seconds: number;
  /** Name of the bug to inject into a core, or null for none. */
  sabotage: string | null;
  /** Overrides the schedule that the seed would draw. */
  faults: readonly Fault[] | null;
  trace: ((line: string) => void) | null;
};

/**
 * The outcome of a run. `hash` is a digest of what happened, and is equal for two runs with the same seed and options.
 */
export type RunResult = {
  seed: number;
  hash: string;
  events: number;
  messages: number;
  virtualMs: number;
  violation: InvariantViolation | null;
  /** Number of operations of each kind, so that tests can detect a run that exercised nothing. */
  counts: Record<string, number>;
  faults: readonly Fault[];
};

export type SimScenario = {
  name: string;
  /** The bugs that can be injected into the cores as negative controls, by name. */
  sabotages: Readonly<Record<string, { breaks: string }>>;
  run(options: SimRunOptions): RunResult;
};

/**
 * A named invariant. `create` returns a stateful checker for one run; the checker is called with each observation, and
 * returns a violation message or null.
 */
export type Invariant<Seen> = { name: InvariantName; create(): (observation: Seen) => string | null };

/** The context that all nodes and clients of a run share. */
export type SimContext<Seen, Sabotage> = {
  world: World;
  /** Faults end at this time. */
  untilMs: number;
  /** The bug to inject in this run, if any. */
  broken: Sabotage | undefined;
  /** Receives every observation of the cores. */
  observe(observation: Seen): void;
  count(what: string): void;
  fail(invariant: string, what: string): never;
};

type Cluster<Seen> = {
  invariants: readonly Invariant<Seen>[];
  /** Receives each observation after the invariants have passed, so that the scenario can track the cores' state. */
  follow(observation: Seen): void;
  /** Called once all nodes have started. */
  begin?(): void;
  /** Called when a full disk has space again, so that a read-only process can be restarted. */
  freedDisk?(node: string): void;
  /** Throws when the cluster has not settled after the faults. */
  mustBeSettled(): void;
};

type ScenarioDefinition<Seen, Sabotage> = Pick<WorldOptions, 'network'> & {
  name: string;
  sabotages: Readonly<Record<string, Sabotage>>;
  /** The node (master or headnode) that is notified when another node's process starts or exits. */
  monitor: string;
  faults: Omit<FaultOptions, 'untilMs'>;
  /** Time allowed for the cluster to converge after the faults end. */
  livenessMs: number;
  build(context: SimContext<Seen, Sabotage>): Cluster<Seen>;
};

type AnyCoreObservation = { role: string; node: string } & (
  | { at: 'step'; event: { kind: string } }
  | { at: 'effect'; effect: { kind: string; message?: { t: string }; response?: { t?: string; kind?: string } } }
);

export function defineScenario<Seen extends AnyCoreObservation | StartObservation, Sabotage extends { breaks: string }>(
  definition: ScenarioDefinition<Seen, Sabotage>,
): SimScenario {
  const { name, sabotages, network, monitor, livenessMs } = definition;
  return {
    name,
    sabotages,
    run({ seed, seconds, sabotage, faults: schedule, trace }) {
      const untilMs = seconds * 1_000;
      const disk = { syncMsMin: 0.3, syncMsMean: 1.5 };
      const world = new World({ seed, network, disk, skewMsMax: 20, driftPpmMax: 200, trace });
      const faults = schedule ?? planFaults(world.random.split('faults'), { ...definition.faults, untilMs });
      const counts: Record<string, number> = { faults: faults.length };
      const count = (what: string) => void (counts[what] = (counts[what] ?? 0) + 1);
      const fail = (invariant: string, what: string) => {
        throw new InvariantViolation(invariant, world.nowMs, what);
      };
      const observe = (observation: Seen) => {
        for (const { invariant, check } of checks) {
          const problem = check(observation);
          if (problem !== null) fail(invariant, problem);
        }
        cluster.follow(observation);
        if (observation.at !== 'start') nemesis.trigger(triggerOf(observation), observation.node);
      };
      const broken = sabotage === null ? undefined : sabotages[sabotage];
      const cluster = definition.build({ world, untilMs, broken, observe, count, fail });
      const checks = cluster.invariants.map(({ name: invariant, create }) => ({ invariant, check: create() }));
      const nemesis = new Nemesis(world, faults, { monitor, freedDisk: cluster.freedDisk });
      let violation: InvariantViolation | null = null;
      try {
        for (const node of world.nodes.values()) node.start();
        cluster.begin?.();
        world.runUntil(untilMs);
        nemesis.heal();
        world.runUntil(untilMs + livenessMs);
        cluster.mustBeSettled();
      } catch (error) {
        // An exception in a core also counts as a violation.
        const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
        violation =
          error instanceof InvariantViolation ? error : new InvariantViolation('no core throws', world.nowMs, text);
      }
      const { hash, events, nowMs: virtualMs } = world;
      return { seed, hash, events, messages: world.network.messages, virtualMs, violation, counts, faults };
    },
  };
}

/**
 * Returns this observation's trigger name, which faults can wait for. It is the kind of the event, message, response or
 * effect.
 */
function triggerOf(observation: AnyCoreObservation): string {
  if (observation.at === 'step') return observation.event.kind;
  const { kind, message, response } = observation.effect;
  return message?.t ?? response?.t ?? kind;
}

/** The command that replays a run. */
export function replayOf(
  { name }: SimScenario,
  { seed, seconds, sabotage }: SimRunOptions,
  { faults }: RunResult,
): string {
  const broken = sabotage === null ? '' : ` --sabotage ${sabotage}`;
  const flags = `--scenario ${name} --from ${seed} --seeds 1 --seconds ${seconds}${broken}`;
  return `node containers/cluster/sim/run.ts ${flags} --faults '${JSON.stringify(faults)}' --trace`;
}

/**
 * Shrinks a failing schedule (delta debugging): removes halves, quarters and finally single faults while the same
 * invariant still fails.
 */
export function shrinkFaults(scenario: SimScenario, options: SimRunOptions, failed: RunResult): RunResult {
  let best = failed;
  for (let chunk = Math.ceil(best.faults.length / 2); chunk >= 1; chunk = chunk === 1 ? 0 : Math.ceil(chunk / 2)) {
    for (let at = 0; at < best.faults.length;) {
      const faults = best.faults.toSpliced(at, chunk);
      const result = scenario.run({ ...options, faults });
      if (result.violation?.invariant === failed.violation?.invariant) best = result;
      else at += chunk;
    }
  }
  return best;
}
