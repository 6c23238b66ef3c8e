/** The statements around a fault, or those of both requests of a race, in their order. Pure. */
import { message, type ResilienceMessage } from '../../message.ts';
import type { Experiment } from '../../recording/experiment-events.ts';
import { callKey, isInProcess, isWrite } from '../model/calls.ts';

type Step = { to: string; command: string | null };

const [FIRST_MAX, LAST_MAX] = [3, 6];

/** Splits the items wherever their key changes. */
function runsOf<Item>(items: readonly Item[], keyOf: (item: Item) => unknown): [Item, ...Item[]][] {
  const runs: [Item, ...Item[]][] = [];
  for (const item of items) {
    const run = runs.at(-1);
    if (run && keyOf(run[0]) === keyOf(item)) run.push(item);
    else runs.push([item]);
  }
  return runs;
}

/** Only the calls that go elsewhere than to `store` name their service. */
function namesOf(steps: readonly Step[], store: string): string {
  const names = steps.map(({ to, command }) => (to === store ? (command ?? to) : `${to}: ${command ?? 'a call'}`));
  const all = runsOf(names, String).map((run) => (run.length > 1 ? `${run[0]} ×${run.length}` : run[0]));
  return (all.length > FIRST_MAX + LAST_MAX ? [...all.slice(0, FIRST_MAX), '…', ...all.slice(-LAST_MAX)] : all).join(
    ', ',
  );
}

/** Empty if the fault has met the only statement, or the order is unknown. */
export function statementOrderOf({ action, order, calls }: Experiment): ResilienceMessage[] {
  if (action === undefined || isInProcess(action.point)) return [];
  const { point, type } = action;
  const said = (part: string, steps: readonly Step[]): ResilienceMessage[] =>
    steps.length === 0 ? [] : [message(`resilience.write.order.${part}`, { names: namesOf(steps, point.to) })];
  if (order) return runsOf(order, ({ side }) => side).flatMap((run) => said(String(run[0].side ?? 'both'), run));
  const met = calls.filter((call) => callKey(call) === callKey(point))[point.nth];
  if (met === undefined || !/^(?:cut|error|kill)/.test(type)) return [];
  const shown = calls.filter((call) => call === met || (isWrite(call) && call.from === point.from));
  const [before, after] = [shown.slice(0, shown.indexOf(met)), shown.slice(shown.indexOf(met) + 1)];
  return shown.length > 1 ? [...said('before', before), ...said('fault', [met]), ...said('after', after)] : [];
}
