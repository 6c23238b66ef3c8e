/** Zod schemas for values that are written as text, such as `250ms` or `under 1%`. */
import { z } from 'zod';
import { OrreryError } from '#protocol/errors.ts';
import {
  isZeroLimit,
  parseDuration,
  parseLimit,
  parseNames,
  parseNumber,
  parsePercentage,
  throwUsageError,
  type Limit,
} from './parse-values.ts';

/**
 * Returns a schema that accepts a string and outputs the result of `parse`. `parse` must throw `bad-usage` for invalid
 * text. `pattern` goes into the JSON Schema, as a hint for editors.
 */
export function parsedText<T>(parse: (text: string) => T, description: string, pattern?: string) {
  return z
    .string({ error: ({ input }) => (input === undefined ? 'is missing' : parseError(parse, String(input))) })
    .meta({ description, ...(pattern !== undefined && { pattern }) })
    .transform(parseTransform(parse));
}

/**
 * Returns a schema that accepts a number, or a string that `parse` converts to one. Strings are needed because
 * templates put numbers in quotes, and users write `1 000` or `2k`.
 */
export const numberOrText = (number: z.ZodNumber, parse: (text: string) => number = parseNumber) =>
  z.union([z.string('must be a number').transform(parseTransform(parse)).pipe(number), number]);

function parseTransform<T>(parse: (text: string) => T) {
  return (text: string, context: z.RefinementCtx<string>): T => {
    const reason = parseError(parse, text);
    if (reason === undefined) return parse(text);
    context.issues.push({ code: 'custom', message: reason, input: text });
    return z.NEVER;
  };
}

/** The error message of `parse` for a text; undefined if it is valid. */
export function parseError(parse: (text: string) => unknown, text: string): string | undefined {
  try {
    parse(text);
    return undefined;
  } catch (error) {
    if (error instanceof OrreryError) return String(error.details['reason']);
    throw error;
  }
}

const names = z
  .string()
  .regex(/[^\s,;]/, 'name a node')
  .max(2_000);

/** Schema for node names: a single name, a string with several names, or a list. */
export const nodeNames = (description: string) =>
  z
    .union([names, z.array(names).min(1)], 'name a node, or several: [worker-1, worker-2]')
    .describe(description)
    .transform((nameOrList) => [nameOrList].flat().flatMap(parseNames));

/** The pattern that the JSON Schema gives editors for a duration. The parser accepts other spellings too. */
const DURATION = String.raw`\d+(\.\d+)?(ms|s|m|min|h)`;
const SHARE = String.raw`\d+(\.\d+)?%`;

/** Schema for a duration such as `250ms`, `30s` or `2min`; outputs ms. */
export const duration = (description: string) => parsedText(parseDuration, description, `^${DURATION}$`);

export const percentage = (description: string) => parsedText(parsePercentage, description, `^${SHARE}$`);

export const durationLimit = (description: string) =>
  parsedText(
    (text) => satisfiable(parseLimit(text, parseDuration, '250ms'), Infinity, text),
    `${description} Like \`under 250ms\` or \`over 1s\`.`,
    `^(under|over) ${DURATION}$`,
  );

/** The limit `0`, which only an exact zero meets, is represented as `under` 0. */
const ZERO_LIMIT: Limit = { side: 'under', value: 0 };

function parsePercentageLimit(text: string): Limit {
  if (isZeroLimit(text)) return ZERO_LIMIT;
  const limit = parseLimit(text, parsePercentage, '1%');
  return satisfiable(limit, 1, limit.side === 'under' ? `${text}; to allow none, write 0` : text);
}

export const percentageLimit = (description: string) =>
  z
    .union([
      parsedText(parsePercentageLimit, description, `^((under|over) ${SHARE}|0%)$`),
      z.literal(0).transform(() => ZERO_LIMIT),
    ])
    .describe(`${description} Like \`under 1%\`, or \`0\` for none.`);

/** Returns the limit, or throws if no value from 0 to `max` can meet it. */
function satisfiable(limit: Limit, max: number, text: string): Limit {
  const isPossible = limit.side === 'under' ? limit.value > 0 : limit.value < max;
  return isPossible ? limit : throwUsageError(`nothing is ${text}`);
}
