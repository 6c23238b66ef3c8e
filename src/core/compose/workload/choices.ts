/** Finds the fields by which requests to one route may choose between different code, as a payment's method does. Pure. */
import { isFreeText, isIdField, isToken } from './body-fields.ts';
import { fieldsIn, literalsIn, passwordsIn, type Captured } from './learned-requests.ts';

/** A field with more values may hold data, and a row for each would only take time. */
const CHOICES_MAX = 3;
const KEYWORD = /^(?:[a-z][a-z_.-]{1,29}|[A-Z][A-Z_]{1,29})$/;

function keywordsIn(captured: Captured): Map<string, string> {
  const secrets = passwordsIn(captured).map(({ name }) => name);
  const fields = [...fieldsIn(captured), ...literalsIn(captured, 'keyword')].filter(
    (field) => !isFreeText(field) && !isIdField(field.name) && !isToken(field.name) && !secrets.includes(field.name),
  );
  return new Map(fields.flatMap(({ name, value }) => (KEYWORD.test(value) ? [[name, value]] : [])));
}

/** For each of these requests, a text that is equal for those with the same choices. A further value counts as the first. */
export function choicesOf<Step extends { captured: Captured | null }>(steps: readonly Step[]): Map<Step, string> {
  const all = steps.map(({ captured }) => (captured ? keywordsIn(captured) : new Map<string, string>()));
  const fields = [...new Set(all.flatMap((keywords) => [...keywords.keys()]))].map((name) => {
    const values = all.map((keywords) => keywords.get(name));
    const choices = [...new Set(values)].filter((value) => value !== undefined).slice(0, CHOICES_MAX);
    return values.map((value) => Math.max(0, choices.indexOf(value ?? '')));
  });
  return new Map(steps.map((step, index) => [step, fields.map((choices) => choices[index]).join()]));
}
