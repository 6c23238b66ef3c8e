/**
 * node containers/cluster/sim/run.ts --scenario compute|store [--seeds 2000] [--from 1] [--seconds 6]
 *   [--sabotage name] [--faults json] [--trace] [--shrink] [--verbose]
 * Runs seeds in sequence and prints the failing ones with a command that replays them. The first 20
 * run twice, to check determinism.
 *
 * Exit code 0: all passed; 1: a seed failed or a run was not deterministic; 2: bad usage.
 */
import { parseArgs } from 'node:util';
import { messageOf } from '../../shared/protocol/errors.ts';
import type { Fault } from './faults.ts';
import { computeScenario } from './compute-scenario.ts';
import { storeScenario } from './store-scenario.ts';
import { replayOf, shrinkFaults, type SimRunOptions, type SimScenario } from './scenario.ts';

const SCENARIOS = [computeScenario, storeScenario];
const REPEATED_SEEDS = 20;

const print = (line: string): void => void process.stdout.write(`${line}\n`);

type Search = { scenario: SimScenario; seeds: number; options: SimRunOptions; isVerbose: boolean; shrinks: boolean };

/** Parses the command line. Throws on invalid usage. */
function readArguments(): Search {
  const { values } = parseArgs({
    options: {
      scenario: { type: 'string' },
      seeds: { type: 'string', default: '2000' },
      from: { type: 'string', default: '1' },
      seconds: { type: 'string', default: '6' },
      sabotage: { type: 'string' },
      faults: { type: 'string' },
      trace: { type: 'boolean', default: false },
      shrink: { type: 'boolean', default: false },
      verbose: { type: 'boolean', default: false },
    },
  });
  const scenario = SCENARIOS.find(({ name }) => name === values.scenario);
  const [seeds = 0, seed = 0, seconds = 0] = [values.seeds, values.from, values.seconds].map(Number);
  if (scenario === undefined || !(seeds > 0 && seed > 0 && seconds > 0))
    throw new Error(
      `usage: --scenario ${SCENARIOS.map(({ name }) => name).join('|')} [--seeds n] [--from n] [--seconds n]`,
    );
  const { sabotage = null } = values;
  if (sabotage !== null && !Object.hasOwn(scenario.sabotages, sabotage))
    throw new Error(`--sabotage is one of: ${Object.keys(scenario.sabotages).join(', ')}`);
  const faults = values.faults === undefined ? null : (JSON.parse(values.faults) as Fault[]);
  const options = { seed, seconds, sabotage, faults, trace: values.trace ? print : null };
  return { scenario, seeds, options, isVerbose: values.verbose, shrinks: values.shrink };
}

/** Runs the scenario once per seed, prints the results, and returns the number of seeds that failed. */
function runSeeds({ scenario, seeds, options: first, isVerbose, shrinks }: Search): number {
  const startedMs = performance.now();
  const totals = { events: 0, messages: 0, virtualMs: 0 };
  const counts: Record<string, number> = {};
  let failures = 0;
  for (let { seed } = first; seed < first.seed + seeds; seed += 1) {
    const options = { ...first, seed };
    const result = scenario.run(options);
    const { hash, events, messages, virtualMs, violation } = result;
    totals.events += events;
    totals.messages += messages;
    totals.virtualMs += virtualMs;
    for (const [name, count] of Object.entries(result.counts)) counts[name] = (counts[name] ?? 0) + count;
    const verdict = violation === null ? 'ok' : `FAILED ${violation.message}`;
    if (isVerbose || violation !== null)
      print(`seed ${seed} → ${hash} ${events} events ${(virtualMs / 1_000).toFixed(1)} s ${verdict}`);
    const isRepeated = violation === null && seed < first.seed + REPEATED_SEEDS;
    const isNondeterministic = isRepeated && scenario.run({ ...options, trace: null }).hash !== hash;
    if (isNondeterministic) print(`seed ${seed} is not deterministic`);
    if (violation !== null)
      print(`  replay: ${replayOf(scenario, options, shrinks ? shrinkFaults(scenario, options, result) : result)}`);
    if (isNondeterministic || violation !== null) failures += 1;
  }
  const tookS = (performance.now() - startedMs) / 1_000;
  const rate = (count: number) => Math.round(count / tookS).toLocaleString('en');
  print(
    `${scenario.name}: ${seeds} seeds, ${failures} failed, ${tookS.toFixed(1)} s, ${rate(seeds * 60)} seeds/min, ` +
      `${rate(totals.messages)} messages/s, ${rate(totals.events)} events/s, ${(totals.virtualMs / 3_600_000).toFixed(2)} cluster hours`,
  );
  const counted = Object.entries(counts).map(([name, count]) => `${name} ${count}`);
  print(`  ${counted.join(', ')}`);
  return failures;
}

try {
  process.exitCode = runSeeds(readArguments()) === 0 ? 0 : 1;
} catch (error) {
  print(messageOf(error));
  process.exitCode = 2;
}
