/** Reads from the body of a response with a successful status whether its request has failed. Pure. */

type Fields = Record<string, unknown>;

/** What a body says about its request. It stays in memory. */
export type BodyTraits = {
  /** A JSON-RPC error, or GraphQL errors without a result. */
  isError: boolean;
  /** The paths of the GraphQL errors that accompany a result. */
  errorPaths: Set<string>;
  /** The booleans and the `__typename` at the top level, and at the top of a GraphQL or JSON-RPC result. */
  flags: Map<string, unknown>;
  /** The other fields at those levels that are not empty. A body that is no JSON object has its type in their place. */
  content: Set<string>;
};

/** `unusual` is still a success. */
type BodyResult = 'usual' | 'unusual' | 'failed';

const GRAPHQL_FIELDS = ['data', 'errors', 'extensions'];
const SUCCESS_FLAG = /(?:^|\.)(?:is_?)?(?:ok|success(?:ful)?|succeeded)$/i;
const ERROR_FIELD = /(?:^|\.)(?:is_?|has_?)?(?:errors?|failed)$/i;

const isFields = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value);
const isEmpty = (value: unknown): boolean =>
  (value ?? '') === '' || (typeof value === 'object' && Object.keys(value ?? {}).length === 0);
const isGraphQl = (value: unknown): value is Fields =>
  isFields(value) && Object.keys(value).every((name) => GRAPHQL_FIELDS.includes(name));
/** Version 1.0 does not name itself. */
const isJsonRpc = (value: unknown): value is Fields =>
  isFields(value) && ('jsonrpc' in value || Object.keys(value).toSorted().join() === 'error,id,result');

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text.trim());
  } catch {
    return undefined;
  }
}

export function traitsOf(body: string): BodyTraits {
  const traits: BodyTraits = { isError: false, errorPaths: new Set(), flags: new Map(), content: new Set() };
  const value = parseJson(body);
  if (isFields(value)) addResponse(traits, value, '');
  else if (Array.isArray(value) && value.length > 0 && (value.every(isGraphQl) || value.every(isJsonRpc)))
    value.forEach((response, index) => addResponse(traits, response, `${index}.`));
  else if (typeof value === 'boolean') traits.flags.set('', value);
  else if (body.trim() !== '') traits.content.add(Array.isArray(value) ? '(list)' : '(text)');
  return traits;
}

function addResponse(traits: BodyTraits, response: Fields, path: string): void {
  const { data, errors, error, result } = response;
  const addFields = (fields: unknown, prefix: string): void => {
    for (const [name, value] of Object.entries(isFields(fields) ? fields : {}))
      if (typeof value === 'boolean' || name === '__typename') traits.flags.set(path + prefix + name, value);
      else if (!isEmpty(value)) traits.content.add(path + prefix + name);
  };
  addFields(response, '');
  if (isJsonRpc(response)) {
    traits.isError ||= !isEmpty(error);
    addFields(result, 'result.');
  }
  // Some servers add fields of their own, such as a request id.
  if (!isGraphQl(response) && !('data' in response && Array.isArray(errors))) return;
  const results = Object.entries(isFields(data) ? data : {}).filter(([name]) => name !== '__typename');
  addFields(data, 'data.');
  for (const [name, value] of results) {
    addFields(value, `data.${name}.`);
    // Many schemas return a mutation's errors as a part of its result.
    if (isFields(value) && !isEmpty(value['errors'] ?? value['userErrors'])) traits.errorPaths.add(path + name);
  }
  if (!Array.isArray(errors) || errors.length === 0) return;
  traits.isError ||= results.every(([, value]) => value === null);
  for (const one of errors) {
    const steps: unknown[] = isFields(one) && Array.isArray(one['path']) ? one['path'] : [];
    traits.errorPaths.add(path + steps.filter((step) => typeof step === 'string').join('.'));
  }
}

/** What all these bodies have in common; null if there are none. */
export function commonTraits(samples: readonly BodyTraits[]): BodyTraits | null {
  const [first] = samples;
  if (first === undefined) return null;
  const inAll = (key: 'errorPaths' | 'content'): Set<string> =>
    new Set([...first[key]].filter((name) => samples.every((one) => one[key].has(name))));
  const flags = [...first.flags].filter(([name, value]) => samples.every((one) => one.flags.get(name) === value));
  return { isError: false, errorPaths: inAll('errorPaths'), flags: new Map(flags), content: inAll('content') };
}

/** Compares a body with the normal ones of its request. Without those, only a body that states an error has failed. */
export function compareBody(body: BodyTraits, normal: BodyTraits | null, isWrite: boolean): BodyResult {
  const deniesSuccess = [...body.flags].some(([name, value]) => value === false && SUCCESS_FLAG.test(name));
  if (body.isError || (isWrite && deniesSuccess)) return 'failed';
  if (normal === null) return 'usual';
  if ([...body.errorPaths].some((path) => !normal.errorPaths.has(path))) return 'failed';
  const added = [...body.content].filter((name) => !normal.content.has(name));
  const lacksContent = [...normal.content].some((name) => !body.content.has(name));
  const hasError = added.some((name) => ERROR_FIELD.test(name));
  const changed = [...normal.flags].flatMap(([name, value]) => (body.flags.get(name) === value ? [] : name));
  // A read that still delivers its content has not failed because it says `cached: false` or `hasMore: true`.
  const isAboutFailure = (name: string): boolean =>
    isWrite || lacksContent || normal.content.size === 0 || SUCCESS_FLAG.test(name) || ERROR_FIELD.test(name);
  if (changed.some((name) => hasError || (body.flags.has(name) && isAboutFailure(name)))) return 'failed';
  return lacksContent || added.length + changed.length > 0 ? 'unusual' : 'usual';
}

/** Whether the body says that its request failed. `successes` are bodies that the same request got when it worked. */
export const bodySaysFailure = (body: string, successes: readonly string[] = [], isWrite = true): boolean =>
  compareBody(traitsOf(body), commonTraits(successes.map(traitsOf)), isWrite) === 'failed';
