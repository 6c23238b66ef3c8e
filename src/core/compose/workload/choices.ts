/** Finds the fields by which requests to one route may choose between different code, as a payment's method does. Pure. */
import { isFreeText, isIdField, isToken } from './body-fields.ts';
import { fieldsIn, passwordsIn, type Captured } from './learned-requests.ts';

/** A field with more values holds data, and a row for each would only take time. */
const CHOICES_MAX = 3;
const KEYWORD = /^(?:[a-z][a-z_.-]{1,29}|[A-Z][A-Z_]{1,29})$/;

function keywordsIn(captured: Captured): Map<string, string> {
  const secrets = passwordsIn(captured).map(({ name }) => name);
  const fields = fieldsIn(captured).filter(
    (field) => !isFreeText(field) && !isIdField(field.name) && !isToken(field.name) && !secrets.includes(field.name),
  );
  return new Map(fields.flatMap(({ name, value }) => (KEYWORD.test(value) ? [[name, value]] : [])));
}

/** For each of these requests, a text that is equal for those with the same choices. */
export function choicesOf<Step extends { captured: Captured | null }>(steps: readonly Step[]): Map<Step, string> {
  const all = steps.map(({ captured }) => (captured ? keywordsIn(captured) : new Map<string, string>()));
  const names = [...(all[0]?.keys() ?? [])].filter((name) => {
    const values = new Set(all.map((keywords) => keywords.get(name)));
    return !values.has(undefined) && values.size <= CHOICES_MAX;
  });
  return new Map(steps.map((step, index) => [step, names.map((name) => all[index]?.get(name)).join()]));
}
