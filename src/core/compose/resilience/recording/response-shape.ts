/** Reduces the body of a response to its shape: the fields in which it can say how its request went. Pure. */
import { parseJson } from '../../workload/json-text.ts';

type Fields = Record<string, unknown>;
/** A long text, a list or an object is `null`: only its presence is compared. */
export type FieldValue = boolean | number | string | null;

/** One object of a body, without its empty fields. A body that is no object has its type as its only field. */
export type Part = {
  /** Its path, which the items of a list share. */
  level: string;
  /** Whether it is a whole response, or a GraphQL or JSON-RPC result, as opposed to data that those wrap. */
  isTop: boolean;
  fields: Map<string, FieldValue>;
};

/** It stays in memory. */
export type BodyShape = {
  /** The body is an error by itself: of JSON-RPC, of GraphQL without a result, or with nothing else in it. */
  isError: boolean;
  /** The paths of the GraphQL errors that accompany a result. */
  errorPaths: Set<string>;
  /** The top, and whatever is reached from there through lists and through envelopes. */
  parts: Part[];
  /** The body if it is no JSON, such as a page. */
  text: string;
};

export const STATUS = /(?:status|code)$/i;
const GRAPHQL_FIELDS = ['data', 'errors', 'extensions'];
/** Begins a line of server-sent events, or a row of React's server components. */
const LINE_PREFIX = /^(?:data|[\da-f]+): ?/;
const [PARTS_MAX, ITEMS_MAX, DEPTH_MAX, VALUE_LENGTH_MAX] = [200, 20, 12, 40];

const isFields = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value);
const isEmpty = (value: unknown): boolean =>
  (value ?? '') === '' ||
  value === '$undefined' ||
  (typeof value === 'object' && Object.keys(value ?? {}).length === 0);
const isGraphQl = (value: unknown): value is Fields =>
  isFields(value) && Object.keys(value).every((name) => GRAPHQL_FIELDS.includes(name));
/** Version 1.0 does not name itself. */
const isJsonRpc = (value: unknown): value is Fields =>
  isFields(value) && ('jsonrpc' in value || Object.keys(value).toSorted().join() === 'error,id,result');
/** The keys of a map, such as ids, all get one name. */
const nameOf = (key: string): string => (/\d/.test(key) ? '#' : key);

function valueOf(value: unknown): FieldValue {
  if (typeof value === 'boolean' || typeof value === 'number') return value;
  return typeof value === 'string' && value.length <= VALUE_LENGTH_MAX ? value : null;
}

/** The JSON values of a body: one, or those on the lines of a stream. None for any other text. */
function documentsIn(body: string): unknown[] {
  const whole = parseJson(body);
  if (whole !== undefined) return [whole];
  if (body.startsWith('<')) return [];
  return body
    .split('\n')
    .map((line) => line.replace(LINE_PREFIX, ''))
    .flatMap((line) => (line.startsWith('{') ? (parseJson(line) ?? []) : []));
}

export function shapeOf(body: string): BodyShape {
  const shape: BodyShape = { isError: false, errorPaths: new Set(), parts: [], text: '' };
  const addType = (type: string, value: FieldValue = null): void =>
    void shape.parts.push({ level: '', isTop: true, fields: new Map([[type, value]]) });
  const trimmed = body.trim();
  const documents = documentsIn(trimmed);
  for (const value of documents)
    if (isFields(value)) addResponse(shape, value, '');
    else if (value === null) addPart(shape, {}, '', true);
    else if (!Array.isArray(value)) addType('(value)', valueOf(value));
    else if (value.length > 0 && (value.every(isGraphQl) || value.every(isJsonRpc)))
      value.forEach((response, index) => addResponse(shape, response, `${index}`));
    else {
      addType('(list)');
      addWrapped(shape, value, '', 0);
    }
  if (documents.length > 0) return shape;
  if (trimmed !== '') addType('(text)', valueOf(trimmed));
  else addPart(shape, {}, '', true);
  return { ...shape, text: trimmed };
}

/** An envelope has a single field, or one object beside a status and other numbers. A record has an id. */
function contentOf(entries: [string, unknown][]): [string, unknown] | undefined {
  if (entries.length === 1) return entries[0];
  const [content, more] = entries.filter(([name, value]) => typeof value !== 'number' || /id$/i.test(name));
  const hasStatus = entries.some(([name, value]) => typeof value === 'number' && STATUS.test(name));
  return hasStatus && more === undefined && isFields(content?.[1]) ? content : undefined;
}

/** Returns the field that the object wraps, if any. */
function addPart({ parts }: BodyShape, object: Fields, level: string, isTop: boolean): [string, unknown] | null {
  const entries = Object.entries(object).filter(([, value]) => !isEmpty(value));
  parts.push({ level, isTop, fields: new Map(entries.map(([key, value]) => [nameOf(key), valueOf(value)])) });
  const content = contentOf(entries);
  return content === undefined ? null : [`${level}.${nameOf(content[0])}`, content[1]];
}

function addWrapped(shape: BodyShape, value: unknown, level: string, depth: number): void {
  if (depth > DEPTH_MAX || shape.parts.length > PARTS_MAX) return;
  if (Array.isArray(value))
    for (const item of value.slice(0, ITEMS_MAX)) addWrapped(shape, item, level.replace(/(?:\[\])?$/, '[]'), depth + 1);
  const inner = isFields(value) ? addPart(shape, value, level, false) : null;
  if (inner !== null) addWrapped(shape, inner[1], inner[0], depth + 1);
}

function addResponse(shape: BodyShape, response: Fields, level: string): void {
  const { data, errors, error, result } = response;
  const inner = addPart(shape, response, level, true);
  shape.isError ||= !isEmpty(error) && (isJsonRpc(response) || (inner !== null && isFields(error)));
  if (isJsonRpc(response) && isFields(result)) addPart(shape, result, `${level}.result`, true);
  // Some servers add fields of their own, such as a request id.
  else if (isGraphQl(response) || ('data' in response && Array.isArray(errors))) addGraphQl(shape, data, errors, level);
  else if (inner !== null) addWrapped(shape, inner[1], inner[0], 0);
}

function addGraphQl(shape: BodyShape, data: unknown, errors: unknown, level: string): void {
  const results = Object.entries(isFields(data) ? data : {}).filter(([name]) => name !== '__typename');
  if (isFields(data)) addPart(shape, data, `${level}.data`, true);
  for (const [name, value] of results) {
    if (!isFields(value)) continue;
    addPart(shape, value, `${level}.data.${name}`, true);
    // Many schemas return a mutation's errors as a part of its result.
    if (!isEmpty(value['errors'] ?? value['userErrors'])) shape.errorPaths.add(`${level}.${name}`);
  }
  if (!Array.isArray(errors) || errors.length === 0) return;
  shape.isError ||= results.every(([, value]) => value === null);
  for (const one of errors) {
    const steps: unknown[] = isFields(one) && Array.isArray(one['path']) ? one['path'] : [];
    shape.errorPaths.add([level, ...steps.filter((step) => typeof step === 'string')].join('.'));
  }
}
