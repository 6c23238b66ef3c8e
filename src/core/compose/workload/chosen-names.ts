/** Finds the path segments that name a record of the smoke test, which may choose another name in each run. Pure. */
import { isFreeText, type BodyField } from './body-fields.ts';
import { fieldsIn, pathOf, slugOf, type Captured } from './learned-requests.ts';

/** A single word in another field is more likely a kind or a state, which a route may have too. */
const mayBeName = (field: BodyField): boolean => isFreeText(field) || /[-\d]/.test(field.value);

/**
 * Each request with a number in place of the names that earlier ones have stored, so that its label masks them. A word that a
 * path has had before is a part of the route.
 */
export function withoutChosenNames(
  steps: readonly { captured: Captured | null; appended: readonly string[] }[],
): (Captured | null)[] {
  const [names, words] = [new Set<string>(), new Set([''])];
  return steps.map(({ captured, appended }) => {
    if (captured === null) return null;
    const segments = pathOf(captured).split('/');
    const path = segments.map((segment) => (names.has(slugOf(segment)) ? '1' : segment)).join('/');
    for (const segment of segments) words.add(slugOf(segment));
    const texts = appended.length > 0 ? fieldsIn(captured).filter(mayBeName) : [];
    for (const { value } of texts) if (!words.has(slugOf(value))) names.add(slugOf(value));
    return { ...captured, target: path + captured.target.slice(pathOf(captured).length) };
  });
}
