/** Reads the inputs of a load test. The generator keeps them in memory. */
import path from 'node:path';
import { messageOf, OrreryError } from '#protocol/errors.ts';
import { formatCount } from '#core/shared/format.ts';
import { PLAN_LIMITS, type LoadPlan } from '#core/shared/load/load-plan.ts';
import { readValues } from '../read-values.ts';

/** Returns each input as JSON text; none if the plan has no inputs. Throws `bad-request`. */
export async function readLoadInputs({ inputs: file }: LoadPlan): Promise<string[]> {
  if (file === undefined) return [];
  const { inputsMax, inputCharactersMax } = PLAN_LIMITS;
  const inputs: string[] = [];
  let characters = 0;
  try {
    for await (const values of readValues(file, () => undefined))
      for (const value of values) {
        characters += value.length;
        if (inputs.push(value) > inputsMax || characters > inputCharactersMax)
          throw new Error(
            `a load test takes at most ${formatCount(inputsMax)} inputs, and ${formatCount(inputCharactersMax)} characters`,
          );
      }
    if (inputs.length === 0) throw new Error('it has no inputs');
    return inputs;
  } catch (error) {
    throw new OrreryError('bad-request', { reason: `${path.basename(file)}: ${messageOf(error)}` });
  }
}
