/** Derives the cases that a smoke test does not contain: two writes on one record, other texts, and the last item. */
import { fillTemplate } from '#core/compose/workload/carried-values.ts';
import { fieldsIn, specOf, type Noted } from '#core/compose/workload/learned-requests.ts';
import { markableOf } from '#core/compose/workload/body-fields.ts';
import { withMark } from '#core/compose/workload/marked-request.ts';
import { jobsMs } from '#core/compose/resilience/experiments/patience.ts';
import { ProjectRequest } from '../resilience/project-request.ts';
import { untilQuiet } from './lab.ts';
import { requestOf } from './learned-writes.ts';
import type { Context } from './tester.ts';

/** A larger stock is not used up. */
const ITEMS_MAX = 100;
const OTHER_TEXT = 'zqother';

function derive({ bench, record }: Context, parent: number, request: ProjectRequest, state: number): number {
  const write = bench.writes.derive(parent, request, state);
  record({ type: 'write-derived', atMs: Date.now(), write, of: parent });
  return write;
}

/**
 * A smoke test pays one order and cancels another. Returns `other` with the ids that `write` has from the same kind of
 * step, so that both concern one order; null if they share no such step, or already do.
 */
export function onSameRecord(context: Context, write: number, other: number): number | null {
  const { writes } = context.bench;
  const [own, template] = [write, other].map((one) => writes.learned[one]?.template);
  const counterpartOf = (source: Noted): Noted =>
    own?.carried.find((one) => one.source.label === source.label)?.source ?? source;
  if (!template?.carried.some(({ source }) => counterpartOf(source) !== source)) return null;
  const captured = fillTemplate(template, (source) => counterpartOf(source).captured.response);
  return captured && derive(context, other, requestOf(captured), writes.stateOf(write));
}

/**
 * Equal requests cannot overwrite each other's text, as two keys of one JSON column do. Returns the write with other texts;
 * null unless it changes a text of an existing row.
 */
export function withOtherTexts(context: Context, write: number): number | null {
  const { experiments, bench } = context;
  const { template, original } = bench.writes.learned[write] ?? {};
  const updates = experiments.normalOf(write).effect.filter(({ op }) => op === 'update');
  const rewritesText = updates.some(({ cells }) =>
    Object.values(cells).some(({ by, isLabel }) => by === undefined && !isLabel),
  );
  const captured = template && rewritesText && fillTemplate(template, (source) => source.captured.response);
  if (!captured || !original) return null;
  // The template has placeholders in place of the ids that name the record.
  const own = new Set(fieldsIn(template.captured).map(({ name, value }) => `${name} ${value}`));
  const fields = markableOf(fieldsIn(captured)).filter(
    ({ name, value }) => value !== '' && own.has(`${name} ${value}`),
  );
  if (fields.length === 0) return null;
  const spec = withMark(specOf({ kind: 'write', captured }, fields), OTHER_TEXT);
  return derive(context, write, new ProjectRequest(spec, original.request.target, []), bench.writes.stateOf(write));
}

/** How many more times the write can lower a number before that is negative; null if it lowers none. */
function itemsLeft({ experiments, bench }: Context, write: number): number | null {
  const counts = experiments
    .normalOf(write)
    .effect.flatMap(({ cells }) => Object.values(cells))
    .flatMap(({ from, by = 0 }) => (from !== undefined && by < 0 ? Number(bench.values.textOf(from)) / -by : []))
    .filter((count) => count >= 1 && count <= ITEMS_MAX);
  return counts.length === 0 ? null : Math.floor(Math.min(...counts));
}

/** The latest earlier write that supplied an id to this one, as a cart does to its checkout. */
export const supplierOf = ({ bench }: Context, write: number): Noted | undefined =>
  bench.writes.learned[write]?.template?.carried
    .map(({ source }) => source)
    .toSorted((a, b) => b.captured.startUs - a.captured.startUs)[0];

/**
 * Repeats a write that lowers a number until it is refused. Returns two copies that start where exactly one more fits,
 * each with a cart of its own if it needs one. Null if that adds nothing to the plain `twice`.
 */
export async function atLastItem(context: Context, write: number): Promise<[number, number] | null> {
  const { bench, experiments } = context;
  const { stores, writes } = bench;
  const { template, original } = writes.learned[write] ?? {};
  const [left, supplier] = [itemsLeft(context, write), supplierOf(context, write)];
  if (left === null || !original || (left === 1 && !supplier)) return null;
  const prepare = async (): Promise<ProjectRequest | null> => {
    if (!supplier || !template) return original.request;
    const response = await writes.fetch(requestOf(supplier.captured));
    if (response === null || response.status >= 400) return null;
    const captured = fillTemplate(template, (source) => (source === supplier ? response : source.captured.response));
    return captured && requestOf(captured);
  };
  await untilQuiet(bench, 0);
  await stores.restore(writes.stateOf(write));
  let lastFitting: number | null = null;
  for (let sent = 0; sent < left; sent += 1) {
    const [state, request] = [await stores.save(), await prepare()];
    if (request === null || !(await writes.send(write, request)).isAcknowledged) break;
    lastFitting = state;
    await untilQuiet(bench, 0);
  }
  if (lastFitting === null) return null;
  await untilQuiet(bench, jobsMs(experiments.normalOf(write)));
  await stores.restore(lastFitting);
  const [first, second] = [await prepare(), await prepare()];
  if (first === null || second === null) return null;
  await untilQuiet(bench, 0);
  const state = await stores.save();
  const one = derive(context, write, first, state);
  return [one, supplier ? derive(context, write, second, state) : one];
}
