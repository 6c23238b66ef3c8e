/** Placeholders in a request: `{n}`, `{random}`, and with inputs `{input}` and their fields. `{{n}}` is the text `{n}`. */
import { exactJson, parseExactJson } from '#algorithms/exact-json.ts';
import { OrreryError } from '#protocol/errors.ts';

/** `number` counts the requests from 1, and also selects the input. */
export type RequestValues = { number: number; random: number };
export type Template = readonly (string | ((values: RequestValues) => string))[];

/** Where a text is sent, which decides how its values are escaped. A form's body is `url`. */
export type TemplateContext = 'url' | 'header' | 'json' | 'text';
type Place = TemplateContext | 'json-string';

const PLACEHOLDER = /\{\{([^{}]+)\}\}|\{([^{}]+)\}/g;
/** All control characters except tab. A line break would begin another header. */
export const NOT_IN_HEADER = /[^\t -~\u0080-\uffff]/;

const refusal = (reason: string): OrreryError => new OrreryError('bad-request', { reason });

/** The inputs of a load test, each as JSON text. Request 1 gets the first, and after the last they start again. */
export class RequestInputs {
  readonly #values: unknown[];
  /** Whether a placeholder has used them. */
  isUsed = false;

  constructor(inputs: readonly string[]) {
    this.#values = inputs.map((json) => parseExactJson(json));
  }

  /** `input`, and the fields of the first input. */
  get names(): string[] {
    return this.#values.length === 0 ? [] : ['input', ...Object.keys(fieldsOf(this.#values[0]))];
  }

  /** Throws `bad-request` if an input lacks the field, or cannot be sent there. */
  column(name: string, place: Place): string[] {
    this.isUsed = true;
    const isField = Object.hasOwn(fieldsOf(this.#values[0]), name);
    return this.#values.map((input, at) => {
      if (isField && !Object.hasOwn(fieldsOf(input), name)) throw refusal(`input ${at + 1} has no field ${name}`);
      const text = escaped(isField ? fieldsOf(input)[name] : input, place);
      if (place === 'header' && NOT_IN_HEADER.test(text))
        throw refusal(`{${name}} of input ${at + 1} has a line break or control character, which a header cannot hold`);
      return text;
    });
  }
}

const fieldsOf = (input: unknown): Record<string, unknown> =>
  exactJson(input).startsWith('{') ? (input as Record<string, unknown>) : {};

function escaped(value: unknown, place: Place): string {
  if (place === 'json') return exactJson(value);
  const text = typeof value === 'string' ? value.toWellFormed() : exactJson(value);
  if (place === 'url') return encodeURIComponent(text);
  return place === 'json-string' ? JSON.stringify(text).slice(1, -1) : text;
}

/**
 * Braces around any other name stay as they are, as JSON and GraphQL need. `convert` is applied once to each fixed text
 * and each input's value, so that a request only has to join them.
 */
export function compileTemplate(
  text: string,
  context: TemplateContext,
  inputs: RequestInputs,
  convert = (part: string): string => part,
): Template {
  const names = placeholderNames(inputs);
  const parts: Template[number][] = [];
  let [from, isInString] = [0, false];
  for (const { 0: whole, 1: doubled, 2: name = '', index } of text.matchAll(PLACEHOLDER)) {
    if (!names.includes(doubled ?? name)) continue;
    const before = text.slice(from, index);
    from = index + whole.length;
    parts.push(convert(before));
    for (const [token] of before.matchAll(/\\.|"/g)) if (token === '"') isInString = !isInString;
    if (doubled !== undefined) parts.push(convert(`{${doubled}}`));
    else if (name === 'n') parts.push(({ number }) => String(number));
    else if (name === 'random') parts.push(({ random }) => String(random));
    else {
      const column = inputs.column(name, context === 'json' && isInString ? 'json-string' : context).map(convert);
      parts.push(({ number }) => column[(number - 1) % column.length] ?? '');
    }
  }
  return [...parts, convert(text.slice(from))];
}

export const isFixed = (template: Template): boolean => template.every((part) => typeof part === 'string');

export function fillTemplate(template: Template, values: RequestValues): string {
  let text = '';
  for (const part of template) text += typeof part === 'string' ? part : part(values);
  return text;
}

/** Applies `change`, such as a URL parser, without letting it escape the braces and what they enclose. */
export function keepingPlaceholders(url: string, change: (url: string) => string, names?: readonly string[]): string {
  const kept: string[] = [];
  const masked = url.replaceAll(PLACEHOLDER, (whole, doubled?: string, name?: string) =>
    names?.includes(doubled ?? name ?? '') === false ? whole : `placeholder-${kept.push(whole)}-masked`,
  );
  return change(masked).replaceAll(
    /placeholder-(\d+)-masked/g,
    (whole, number: string) => kept[Number(number) - 1] ?? whole,
  );
}

export const placeholderNames = (inputs: RequestInputs): string[] => ['n', 'random', ...inputs.names];
