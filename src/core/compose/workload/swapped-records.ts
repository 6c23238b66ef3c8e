/** Lets two records of one kind change places in a request, such as the two accounts of a transfer. Pure. */
import { fieldsMatching, replaceFields, type BodyField } from './body-fields.ts';
import { hasCreated } from './carried-values.ts';
import { fieldsIn, literalsIn, type Captured, type Noted } from './learned-requests.ts';
import { valuesIn } from './response-values.ts';

const OWN_ID = /^(?:_?id|uuid)$/i;
const IN_TARGET = /([/=])([^/?&=]+)/g;

function idOf(step: Noted): string | undefined {
  const values = valuesIn(step.captured.response).toSorted((a, b) => a.path.length - b.path.length);
  const named = values.find(({ path }) => path[0] === 'body' && OWN_ID.test(path.at(-1) ?? ''));
  return (named ?? values.find(({ value }) => hasCreated(step, value)))?.value;
}

/** A field's name tells a record's role, as in `parentId`, so only the values show its kind. `earlier` are the requests before it. */
export function swappedRecords(request: Captured, earlier: readonly Noted[]): Captured[] {
  const { target, body } = request;
  const inTarget = fieldsMatching(target, IN_TARGET);
  const inBody = [...fieldsIn(request), ...literalsIn(request, 'number')];
  const named = Map.groupBy([...inTarget, ...inBody], ({ value }) => value);
  const kinds = Map.groupBy(
    earlier.filter(({ kind }) => kind === 'write'),
    ({ label }) => label,
  );
  const swapped = [...kinds.values()].flatMap((steps) => {
    const ids = new Set(steps.map(idOf));
    const [one, other] = [...named].flatMap(([value, [first]]) => (first && ids.has(value) ? first : []));
    if (!one || !other) return [];
    const swap = (text: string, fields: BodyField[]): string =>
      replaceFields(
        text,
        fields.filter((field) => field === one || field === other),
        (field) => (field === one ? other : one).value,
      );
    return { ...request, target: swap(target, inTarget), body: swap(body, inBody) };
  });
  return [...new Map(swapped.map((one) => [one.target + one.body, one])).values()];
}
