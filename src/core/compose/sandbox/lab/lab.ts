/** Carries out one experiment: restores a state, sends writes, applies the fault, and reads what has changed. */
import { EVERY_READ } from '#protocol/call-gate.ts';
import type { RowChange } from '#protocol/store-changes.ts';
import { comparesReads, isInterruption } from '../../resilience/experiments/model/plans.ts';
import type { Action, Experiment, ExperimentPlan } from '../../resilience/recording/experiment-events.ts';
import { restore, untilQuiet, type Bench, type Timing } from './bench.ts';
import { cutAlways, cutOnce, delayCall, failStatement, kill, killWhenBusy, lag } from './interruptions.ts';
import { observe } from './observation.ts';
import { hang, refuse, restart, stop } from './outages.ts';
import { Overlap } from './overlaps.ts';
import { reachOf, redeliver, type Sender } from './redelivery.ts';
import { Trial, type Fault, type Response, type Schedule } from './trial.ts';
import { failInSqlite, holdInSqlite, killInSqlite } from './sqlite-faults.ts';
import { isInProcess } from '../../resilience/experiments/model/calls.ts';

const NO_FAULT: Fault = { decide: () => 'pass', around: (send) => send() };

/** The reference of the experiments with reads. It counts if the write makes the call at which those are held. */
const readAround = (trial: Trial): Fault => ({
  ...NO_FAULT,
  decide: (seen) => ((trial.isInForce ||= trial.hold.count(seen)), 'pass'),
});

/** Every other action overlaps two requests. */
const FAULTS: Partial<Record<Action['type'], (trial: Trial, action: Action) => Fault>> = {
  'cut-before': cutOnce,
  'cut-after': cutOnce,
  'cut-always': cutAlways,
  error: failStatement,
  kill,
  delay: delayCall,
  replicas: delayCall,
  lag,
  'read-around': readAround,
  refuse,
  hang,
  stop,
  restart,
};

function scheduleOf(trial: Trial): Schedule {
  const { action } = trial.plan;
  if (action === undefined) return inTurn(trial, NO_FAULT);
  if (isInProcess(action.point) && action.type !== 'read-around')
    return action.type === 'hold'
      ? holdInSqlite(trial, action)
      : inTurn(trial, (action.type === 'kill' ? killInSqlite : failInSqlite)(trial, action));
  if (action.isBusy) return killWhenBusy(trial);
  const fault = FAULTS[action.type]?.(trial, action);
  return fault ? inTurn(trial, fault) : new Overlap(trial, action);
}

/** The name of the reads that must wait for a verdict, as writes do. */
function heldReadOf({ action }: ExperimentPlan): string | undefined {
  if (action?.type === 'refuse' || action?.type === 'hang') return EVERY_READ;
  return action?.isRead ? action.point.name : undefined;
}

export async function runExperiment(bench: Bench, plan: ExperimentPlan, timing: Timing): Promise<Experiment> {
  await restore(bench, bench.writes.stateOf(plan.write));
  const prepared = await prepare(bench, plan);
  const hasReads = comparesReads(plan) || bench.writes.hiddenStoreOf(plan.write) !== undefined;
  const reads = hasReads ? await bench.writes.readBefore(plan.write) : null;
  if (hasReads) await Promise.all([bench.gates.flush(), bench.gates.catchUp()]);
  const trial = new Trial(bench, plan, timing);
  const [schedule, heldRead] = [scheduleOf(trial), heldReadOf(plan)];
  bench.gates.decide = (seen) => {
    if (trial.isObserving || seen.isEntry) return 'pass';
    trial.log.add(seen, trial.inFlight > 0);
    trial.crashes.addCall(seen);
    return schedule.decide(seen);
  };
  const run = async (): Promise<Experiment> => observe(trial, { prepared, reads }, await schedule.run());
  try {
    return await (heldRead === undefined ? run() : bench.gates.holdingRead(heldRead, run));
  } finally {
    bench.gates.decide = () => 'pass';
    trial.release();
  }
}

/** Sends the steps of the plan's fresh copies, and returns what they have changed. */
async function prepare(bench: Bench, plan: ExperimentPlan): Promise<RowChange[]> {
  const skipped = bench.writes.idsToSkip([plan.write, ...plan.sent]);
  if (skipped > 0) await bench.stores.skipIds(skipped);
  const settleMs = await bench.writes.begin(plan);
  if (settleMs === null) return [];
  await untilQuiet(bench, 2 * settleMs);
  const changes = await bench.stores.changes();
  await bench.stores.save();
  await bench.gates.catchUp();
  return changes;
}

const inTurn = (trial: Trial, fault: Fault): Schedule => ({
  decide: fault.decide,
  async run() {
    const { bench, plan, timing } = trial;
    const responses: Response[] = [];
    for (const [index, write] of plan.sent.entries()) {
      if (index > 0) await untilQuiet(bench, timing.jobsMs, trial.quietMsAfter(plan.sent.slice(0, index)));
      if (index === 0) responses.push(await fault.around(() => trial.send(write)));
      else responses.push(await (isInterruption(plan) ? sendAgain(trial, write) : trial.send(write)));
    }
    return responses;
  },
});

async function sendAgain(trial: Trial, write: number): Promise<Response> {
  const { bench, plan, timing, log } = trial;
  let earlier = 0;
  const sender: Sender = {
    send: async () => {
      await trial.revive();
      await bench.gates.catchUp();
      earlier = log.seen.length;
      return trial.send(write);
    },
    // A read of SQLite leaves no trace, but nothing has to reconnect there.
    reach: () =>
      plan.action && isInProcess(plan.action.point)
        ? { hasReachedFault: true, hasReachedStore: true }
        : reachOf(bench, log.seen.slice(earlier), plan.action?.point.to),
    // A retry that is refused is sent again while the outcome is observed.
    isDeliberate: ({ status }) => plan.action?.isRetried ?? status === timing.duplicateStatus,
  };
  const { response, isServed } = await redeliver(sender, bench.clock);
  trial.isInForce &&= isServed;
  return response;
}
