/** Invariants of the autoscaler, checked after every step of an ElasticWorld. */
import { standbyTarget } from '../../../shared/protocol/autoscaler.ts';
import type { MasterEvent } from '../../master/decisions/core.ts';
import { acceptsTasks } from '../../master/workers/worker-member.ts';
import type { ScalingRule } from '../../master/scaling/policy.ts';
import { inFlightOf } from '../../master/queue/task-queue.ts';
import type { InvariantName } from '../invariant-table.ts';
import type { ElasticWorld } from './elastic-world.ts';

/** A missing worker must be replaced within this multiple of the mean startup time, plus `SLACK_MS`. */
const START_FACTOR = 1.3;
/** Extra time allowed for the panel's polling interval and the worker's warm-up. */
const SLACK_MS = 1_500;

/** Creates a checker for one run; it throws on a violation. */
export function elasticInvariants(): (world: ElasticWorld, event: MasterEvent) => void {
  /** When the shortage of active workers began. Null if there are enough, or while the panel is down. */
  let shortSinceMs: number | null = null;
  /** When the shortage of standby workers began, or null. */
  let standbysShortSinceMs: number | null = null;
  /**
   * Number of worker promotions and deaths so far. Missing standbys must be replaced within a time limit, which starts
   * over whenever this number changes.
   */
  let disruptions = 0;
  return (world, event) => {
    const { state, nowMs, options } = world;
    const { minimum, maximum } = state.settings.autoscaler;
    const standbysDesired = standbyTarget(state.settings.autoscaler);
    const members = [...state.membership.members.values()];
    const active = members.filter(acceptsTasks).length;
    const fail = (name: InvariantName, message: string): never => {
      throw new Error(`${name}, at ${((nowMs - world.startMs) / 1_000).toFixed(1)} s: ${message}`);
    };
    if (active > maximum)
      fail('workers within bounds', `${active} workers are active, above the maximum of ${maximum}`);
    if (event.kind !== 'tick') return;
    const startupMs = options.startMs;
    const allowedMs = startupMs * START_FACTOR + SLACK_MS;
    // Workers that have not been removed or killed and are not draining.
    const staying = world.staying().length;
    if (staying > maximum + standbysDesired)
      fail('workers within bounds', `${staying} workers exceed ${maximum} active plus ${standbysDesired} standbys`);
    const isPanelDown = world.isPanelAway();
    const lacksActiveWorkers = active < minimum && !isPanelDown;
    shortSinceMs = lacksActiveWorkers ? (shortSinceMs ?? nowMs) : null;
    if (shortSinceMs !== null && nowMs - shortSinceMs > allowedMs)
      fail('workers within bounds', `only ${active} workers are active`);
    const standbys = members.filter(({ health }) => health === 'standby').length;
    const disruptionsNow = world.promotions + world.deaths;
    // Do not expect enough standbys while there are too few active workers, because new workers become active first.
    const isDisrupted = disruptionsNow !== disruptions || active < state.scaling.memory.desired;
    disruptions = disruptionsNow;
    const lacksStandbys = standbys < standbysDesired && !isPanelDown && !isDisrupted;
    standbysShortSinceMs = lacksStandbys ? (standbysShortSinceMs ?? nowMs) : null;
    if (standbysShortSinceMs !== null && nowMs - standbysShortSinceMs > allowedMs)
      fail('standbys are replaced', `only ${standbys} of ${standbysDesired} standbys are ready`);
    for (const { node, health } of members) {
      if (health === 'left' && inFlightOf(state.queue, node) > 0)
        fail('drained workers finish', `${node} has left, but still holds tasks`);
    }
  };
}

const CHECK_EVERY = 20;

/** Wraps a rule to check determinism: periodically evaluates it twice, and throws if the results differ. */
export function withDeterminismCheck(rule: ScalingRule): ScalingRule {
  let calls = 0;
  return (inputs, memory, settings) => {
    calls += 1;
    if (calls % CHECK_EVERY !== 1) return rule(inputs, memory, settings);
    const memoryCopy = structuredClone(memory);
    const choice = rule(inputs, memory, settings);
    const secondChoice = rule(inputs, memoryCopy, settings);
    if (JSON.stringify([choice, memory.desired]) !== JSON.stringify([secondChoice, memoryCopy.desired]))
      throw new Error(
        `scaling is deterministic: equal inputs gave ${JSON.stringify(choice)} and ${JSON.stringify(secondChoice)}`,
      );
    return choice;
  };
}
