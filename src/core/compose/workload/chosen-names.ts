/** Finds the path segments that name a record of the smoke test, which may get another name in each run. Pure. */
import { isStateName } from '#protocol/row-state.ts';
import { fieldsIn, pathOf, slugOf, type Captured } from './learned-requests.ts';
import { valuesIn } from './response-values.ts';

/** `body`, an envelope and the field. What lies deeper describes other records. */
const DEPTH_MAX = 3;

/** The values that a request and its response give to a new record. Only the last segment of a redirect can be one. */
function namesIn(captured: Captured): string[] {
  const { body = [], location = [] } = Object.groupBy(valuesIn(captured.response), ({ path }) => path[0] ?? '');
  const returned = body.flatMap(({ path, value, isLink }) =>
    isLink || path.length > DEPTH_MAX ? [] : { name: path.at(-1) ?? '', value },
  );
  const fields = [...fieldsIn(captured), ...returned].filter(({ name }) => !isStateName(name));
  const isCreated = captured.status === 201;
  return [...fields, ...(isCreated ? location.filter(({ isLink }) => isLink).slice(-1) : [])].map(({ value }) =>
    slugOf(value),
  );
}

/**
 * Each request with a number in place of the names that it or an earlier one has stored, so that its label masks them. A word that a
 * path has had before is a part of the route.
 */
export function withoutChosenNames(
  steps: readonly { captured: Captured | null; appended: readonly string[] }[],
): (Captured | null)[] {
  const [names, words] = [new Set<string>(), new Set([''])];
  return steps.map(({ captured, appended }) => {
    if (captured === null) return null;
    const [path, own] = [pathOf(captured), appended.length > 0 ? namesIn(captured) : []];
    const segments = path.replace(/\/$/, '').split('/');
    const [previous = '', last = ''] = segments.slice(-2).map(slugOf);
    const followsList = /^[a-z]+$/.test(previous) && !names.has(previous);
    // A PUT may choose the name of its new record in its path.
    if (captured.method === 'PUT' && followsList && own.includes(last) && !words.has(last)) names.add(last);
    // What follows a record in the path of a POST is an action or a list.
    const endsWithWord = captured.method === 'POST' && !followsList;
    const masked = segments.map((segment, index) =>
      names.has(slugOf(segment)) && !(endsWithWord && index === segments.length - 1) ? '1' : segment,
    );
    for (const segment of segments) words.add(slugOf(segment));
    for (const name of own) if (!words.has(name)) names.add(name);
    return { ...captured, target: masked.join('/') + captured.target.slice(segments.join('/').length) };
  });
}
