/** Lets a request name another record that exists already, such as the next product of the seed data, or another line of an order. Pure. */
import { isKeyName } from '#protocol/store-reading.ts';
import { isIdField, replaceFields, type BodyField } from './body-fields.ts';
import { DISTINCTIVE, slotsIn } from './carried-values.ts';
import { attributeOf, descendantsOf, elementsIn, parseHtml } from './html-page.ts';
import { parseJson } from './json-text.ts';
import type { Captured } from './learned-requests.ts';

/** The values that the entries of one list have under `name`. */
type Choices = { name: string; values: string[] };

const DEPTH_MAX = 6;
/** It needs no escaping in a URL, a form or JSON. */
const PLAIN = /^[\w.-]{1,100}$/;
const SERIAL = /^[1-9]\d{0,8}$/;

function listsIn(value: unknown, depth = 0): Choices[] {
  if (typeof value !== 'object' || value === null || depth > DEPTH_MAX) return [];
  const records = (Array.isArray(value) ? value : []).filter((one) => typeof one === 'object' && one !== null);
  const fields = (records as Record<string, unknown>[])
    .flatMap((record) => Object.entries(record))
    .filter(([name, one]) => typeof one === 'string' || (typeof one === 'number' && isKeyName(name)));
  return [
    ...[...Map.groupBy(fields, ([name]) => name)].map(([name, same]) => ({
      name,
      values: same.map(([, one]) => String(one)),
    })),
    ...Object.values(value).flatMap((part) => listsIn(part, depth + 1)),
  ];
}

/** Only ids count, because another word is only another setting. */
const menusIn = (page: string): Choices[] =>
  elementsIn(/<select/i.test(page) ? descendantsOf(parseHtml(page)) : [], 'select').map((menu) => ({
    name: attributeOf(menu, 'name') ?? '',
    values: elementsIn(descendantsOf(menu), 'option')
      .flatMap((option) => attributeOf(option, 'value') ?? [])
      .filter((value) => /^(?=.*\d)[\da-f-]+$/i.test(value) || DISTINCTIVE.test(value)),
  }));

/** Neighbours in a list often belong together, so its far end is tried too. */
function alternativesOf({ name, value }: BodyField, isId: boolean, lists: readonly Choices[]): string[] {
  const list = lists.findLast(
    (one) => (one.name === name || (isId && isKeyName(one.name))) && one.values.includes(value),
  );
  const others = list?.values.filter((one) => one !== value && PLAIN.test(one)) ?? [];
  if (others.length > 0) return [...new Set([...others.slice(0, 1), ...others.slice(-1)])];
  return isId && SERIAL.test(value) ? [String(value === '1' ? 2 : Number(value) - 1)] : [];
}

/** `request` has placeholders for the records that the smoke test has created. `earlier` are the requests before it. */
export function otherChoices(request: Captured, earlier: readonly Captured[]): Captured[] {
  const lists = earlier
    .flatMap(({ response: { body } }) => [...listsIn(parseJson(body ?? '')), ...menusIn(body ?? '')])
    .filter(({ values }) => values.length > 1 && new Set(values).size === values.length);
  const { segments, query, fields } = slotsIn(request);
  const vary = (part: 'target' | 'body', slots: BodyField[], areIds = false): Captured[][] =>
    slots.map((slot) =>
      alternativesOf(slot, areIds || isIdField(slot.name) || DISTINCTIVE.test(slot.value), lists).map((other) => ({
        ...request,
        [part]: replaceFields(request[part], [slot], () => other),
      })),
    );
  const bySlot = [...vary('body', fields), ...vary('target', segments.toReversed(), true), ...vary('target', query)];
  return [0, 1].flatMap((rank) => bySlot.flatMap((same) => same[rank] ?? []));
}
