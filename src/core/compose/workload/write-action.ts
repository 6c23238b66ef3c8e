/** Tells apart the writes that share a method and a path, by what they do. Pure. */
import { z } from 'zod';
import { hashText } from '#algorithms/text-hash.ts';
import { fieldsOf } from './body-fields.ts';
import { operationNames } from './graphql-operation.ts';
import { parseJson } from './json-text.ts';

/** `body` is a byte string. A `Captured` is one. */
export type ActionRequest = { target: string; headers: readonly (readonly [string, string])[]; body: string };

export type Action = {
  /** The names by which `--write` selects it, the one for its label first. Empty if the request names no action. */
  names: string[];
  /** The names of its fields, its button, and the words of a path in its query. Empty for a remote call, whose name says everything. */
  fields: string[];
};

/** The parameters and fields by which applications dispatch. */
const SELECTOR = /^_*(?:action|intent|op|operation|do|cmd|handler|methodName)$/i;
/** Without rewrite rules, WordPress and OpenCart have the path in such a parameter. */
const ROUTE = /(?:^|_)route$/;
const BUTTON = /^(?:commit|submit|button)$/i;
const CALL_HEADER = /^(?:next-action|x-amz-target|soapaction)$/i;
const [NAME_LENGTH_MAX, DEPTH_MAX, ITEMS_MAX] = [60, 6, 20];

/** A label is stored in reports, so it shows only what looks like an identifier in a program. */
const isIdentifier = (text: string): boolean =>
  text.length <= NAME_LENGTH_MAX && /^[a-z_$][\w$./:-]*$/i.test(text) && !/(?:\d\D*){3}/.test(text);
const digestOf = (text: string): string => hashText(text, 0).toString(16).padStart(8, '0').slice(0, 6);
const nameFor = (text: string): string =>
  isIdentifier(text) ? text.replaceAll('$', '').replaceAll(/[/:]/g, '.') : digestOf(text);

function* objectsIn(value: unknown, path = '', depth = 0): Generator<[path: string, Record<string, unknown>]> {
  if (typeof value !== 'object' || value === null || depth > DEPTH_MAX) return;
  if (Array.isArray(value)) for (const item of value.slice(0, ITEMS_MAX)) yield* objectsIn(item, path, depth + 1);
  else {
    yield [path, value as Record<string, unknown>];
    for (const [name, one] of Object.entries(value)) yield* objectsIn(one, `${path}${name}.`, depth + 1);
  }
}

const livewireSnapshot = z.object({ memo: z.object({ name: z.string() }) });

/** The methods of JSON-RPC and its relatives. Livewire's belong to the component that their snapshot names. */
function methodsIn(json: unknown): string[] {
  const objects = [...objectsIn(json)].map(([, object]) => object);
  const methods = objects.flatMap((object) =>
    typeof object['method'] === 'string' && ['jsonrpc', 'params', 'args'].some((name) => name in object)
      ? object['method']
      : [],
  );
  const owners = objects.flatMap(({ snapshot, model }) =>
    typeof snapshot === 'string'
      ? (livewireSnapshot.safeParse(parseJson(snapshot)).data?.memo.name ?? [])
      : typeof model === 'string'
        ? model
        : [],
  );
  return methods.length === 0 ? [] : [...owners, ...methods];
}

export function actionOf({ target, headers, body }: ActionRequest): Action {
  const type = headers.find(([name]) => /^content-type$/i.test(name))?.[1] ?? '';
  const operations = operationNames(type, body);
  if (operations.length > 0) return { names: operations, fields: [] };
  const [query, json] = [[...new URLSearchParams(/\?(.*)/.exec(target)?.[1])], parseJson(body)];
  const inBody =
    json === undefined
      ? fieldsOf(type, body).map(({ name, value }): [string, unknown] => [
          name,
          new URLSearchParams(`v=${value}`).get('v'),
        ])
      : [...objectsIn(json)].flatMap(([path, object]) =>
          Object.entries(object).map(([name, value]): [string, unknown] => [path + name, value]),
        );
  const pairs = [...query, ...inBody];
  const calls = [
    ...headers.flatMap(([name, value]) => (CALL_HEADER.test(name) ? (/[^/#"]+(?="?$)/.exec(value) ?? []) : [])),
    // SvelteKit's `?/create`, and a Next.js form that works without scripts.
    ...query.flatMap(([name]) => (name.startsWith('/') ? name.slice(1) : [])),
    ...inBody.flatMap(([name]) => /^\$ACTION_ID_(.+)/.exec(name)?.[1] ?? []),
    ...methodsIn(json),
  ];
  const selected = pairs.flatMap(([name, value]) =>
    SELECTOR.test(name) && typeof value === 'string' && /^[\w$./:-]+$/.test(value) ? value : [],
  );
  const parts = [...new Set([...calls, ...selected].map(nameFor))];
  const fields = pairs.map(([name, value]) =>
    BUTTON.test(name) ? String(value).replaceAll(' ', '_') : name.replaceAll(/\d+/g, ''),
  );
  const route = query.flatMap(([name, value]) => (ROUTE.test(name) ? value.split('/') : []));
  const words = route.flatMap((segment) => (/^[a-z_.-]+$/i.test(segment) ? `route.${segment}` : []));
  return {
    names: parts.length === 0 ? [] : [parts.join('.')],
    fields: calls.length > 0 ? [] : [...[...new Set(fields)].toSorted(), ...words],
  };
}

/** `address` is the masked method, host and path. `deletes`: it was seen to begin by deleting a row. */
export type AddressedWrite = { address: string; action: Action; deletes?: boolean };

/** The label of a request as long as no other has the same. */
export const plainLabelOf = ({ address, action: { names } }: AddressedWrite): string =>
  names.length === 0 ? address : `${address} #${names[0]}`;

const traitsOf = ({ action, deletes }: AddressedWrite): string[] => [...(deletes ? ['deletes'] : []), ...action.fields];

/** Equal for the writes that do the same, also from one capture to the next. */
export const identityOf = (write: AddressedWrite): string => [plainLabelOf(write), ...traitsOf(write)].join('\n');

/**
 * The label of each write: equal for those with one identity, and different otherwise. Where the action does not tell them
 * apart, a label also names a field that only its write has, as in `POST wiki:80/index.php #submit.wpMove`.
 */
export function labelWrites(writes: readonly AddressedWrite[]): string[] {
  const distinct = [...new Map(writes.map((write) => [identityOf(write), write])).values()];
  const groups = Map.groupBy(distinct, plainLabelOf);
  const taken = new Set([...groups].flatMap(([label, same]) => (same.length === 1 ? label.toLowerCase() : [])));
  const labels = new Map<string, string>();
  for (const [plain, same] of groups)
    for (const write of same) {
      const others = same.flatMap((other) => (other === write ? [] : traitsOf(other)));
      const own = traitsOf(write)
        .filter((name) => !others.includes(name) && !/[^\w$.[\]-]/.test(name))
        .map((name) => /([^.[\]]*)[.[\]]*$/.exec(name)?.[1] ?? '')
        .filter(isIdentifier);
      const candidates = [...own.map(nameFor), digestOf(identityOf(write))].map(
        (name) => `${plain}${write.action.names.length === 0 ? ' #' : '.'}${name}`,
      );
      const label = same.length === 1 ? plain : (candidates.find((one) => !taken.has(one.toLowerCase())) ?? plain);
      taken.add(label.toLowerCase());
      labels.set(identityOf(write), label);
    }
  return writes.map((write) => labels.get(identityOf(write)) ?? '');
}
