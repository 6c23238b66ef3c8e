/** The two laws of the sandbox, for one generated application. */
import { applicationOf, ROUTE } from './designs.testing.ts';
import { generateDesign } from './generator.testing.ts';
import { JUDGED_FAULTS, wrongStatesOf } from './oracle.testing.ts';
import { simulate, statesOf } from './simulate.testing.ts';

/** No wrong final state gets a ✓, or is said not to apply. No correct application gets a weak spot. */
export async function violationsOf(seed: number): Promise<string[]> {
  const application = applicationOf(generateDesign(seed));
  const wrong = await wrongStatesOf(application);
  const states = statesOf((await simulate(application, { seed })).report)[ROUTE] ?? {};
  return JUDGED_FAULTS.flatMap((fault) => {
    const [state = 'untested', example] = [states[fault], wrong[fault]];
    if (example === undefined) return state === 'weak' ? `seed ${seed}: false alarm under ${fault}` : [];
    return ['fine', 'none'].includes(state) ? `seed ${seed}: false pass of ${example}` : [];
  });
}
