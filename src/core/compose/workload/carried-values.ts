/** Finds the values in a request that came from earlier responses, and replaces them with placeholders. Pure. */
import { CARRIED, fieldsMatching, replaceFields, type BodyField } from './body-fields.ts';
import { fieldsIn, jsonValuesSent, operationsOf, pathOf, type Captured, type Noted } from './learned-requests.ts';
import { valueAt, valuesIn, type ResponseValue } from './response-values.ts';
import { toByteString } from './shell-words.ts';

/** `encode` writes a new value as the request has the old one. `isReadId`: only `isOwn` has allowed it. */
type Carried = {
  placeholder: string;
  source: Noted;
  path: string[];
  encode: (value: string) => string;
  isReadId?: true;
};
export type Template = { captured: Captured; carried: Carried[] };
export type Offer = ResponseValue & { source: Noted };
type Part = 'target' | 'header' | 'body';

/** Random enough that an equal text in a request is no coincidence. */
export const DISTINCTIVE = /^(?!https?:|\/[\w/-]*$)(?=.*\d|.{20})\S{12,}$/;
const TOKEN_NAME =
  /[cx]srf|nonce|token|challenge|session|form_?(?:key|build)|viewstate|idempoten|version$|^_?rev$|etag|if-match/i;
const ID_NAME = /(?:id|number|slug|key|code|ref|reference|handle|pk|name|^body)\]?$/i;
const UNRELATED_HEADER = /^(?:cookie|host|origin|referer|user-agent|if-none-match|content-.*|accept.*)$/i;
const QUERY_PAIR = /[?&]([^&=]+)=([^&]*)/g;
/** Rails names the format after the id, as in `/issues/7.json`. */
const SEGMENT = /(?<=([^/]*))\/(\d+(?=\.[a-z]+$)|[^/]+)/g;

const inUrl = (value: string): string => encodeURIComponent(value.toWellFormed());
const inJson = (value: string): string => toByteString(JSON.stringify(value).slice(1, -1));
const fromUrl = (value: string): string =>
  value.replaceAll(/%([\da-f]{2})/gi, (_, code: string) => String.fromCodePoint(Number.parseInt(code, 16)));

/** The likeliest first: a value may read the same in all, and its successor not. */
function encodingsIn(part: Part, text: string): Carried['encode'][] {
  if (part === 'header' || text.startsWith('--')) return [toByteString, fromUrl, inUrl];
  return /^\s*[[{]/.test(text) ? [inJson, fromUrl, inUrl] : [inUrl, toByteString];
}

const offersOf = (source: Noted): Offer[] => valuesIn(source.captured.response).map((value) => ({ ...value, source }));

const nameOf = ({ path }: Offer): string => path.at(-1) ?? '';
const textsOf = ({ target, headers, body }: Captured): string[] => [target, body, ...headers.map(([, value]) => value)];
/** `cartId`, `cart_id` and `carts` all give `cart`. */
const stemsOf = (text: string): string[] =>
  (text.match(/[A-Z]?[a-z]+|[A-Z]+/g) ?? [])
    .map((word) => word.toLowerCase().replace(/(?:ies|es|s|e|y)$/, ''))
    .filter((stem) => !/^(?:|u?u?id|number|slug|ke|cod|ref|pk|nam|bod|data|result|location)$/.test(stem));

/**
 * A read supplies only tokens. An id in its response names existing data, and copies that followed it would change or
 * delete one of the user's records after another.
 */
function mayCarry(offer: Offer, slots: readonly Omit<BodyField, 'start'>[]): boolean {
  if (offer.source.kind === 'write') return true;
  const names = [nameOf(offer), ...slots.filter(({ value }) => value === offer.value).map(({ name }) => name)];
  return !offer.path.includes('[]') && names.some((name) => TOKEN_NAME.test(name));
}

/** A later record's `user_id` only refers to the user, whose own `id` comes from the step that created it. */
const referenceRank = (offer: Offer): number => Math.sign(stemsOf(nameOf(offer)).length);

/** Whether the step has created a row with this id. Later responses only mention it. */
export const hasCreated = ({ records }: Noted, value: string): boolean =>
  records?.created.some(({ id }) => id === value) === true;

/** In `{"event": {"id": 1}}`, the enclosing key says whose id it is. */
const namesOf = ({ name, owners = [] }: BodyField): string[] => (/^_?id$/i.test(name) ? [name, ...owners] : [name]);

/** Whether the request has stored the slot in a foreign key to a row of `source`, as an `author` is a row of `POST /users`. */
const refersTo = ({ records }: Noted, slot: BodyField, source: Noted): boolean =>
  (records?.referenced ?? []).some(
    ({ column, place, id }) =>
      id === slot.value &&
      stemsOf(slot.name).some((stem) => stemsOf(column).includes(stem)) &&
      source.records?.created.some((row) => row.place === place && row.id === id),
  );

/** Short ids repeat from table to table, so the names or a foreign key have to agree too. 0: the slot does not hold this id. */
function affinity(offer: Offer, slot: BodyField, isSegment: boolean, request: Noted): number {
  const { source, path, value, isLink } = offer;
  if (slot.name === nameOf(offer) && TOKEN_NAME.test(slot.name)) return 3;
  const isId = isLink
    ? /\d/.test(value)
    : ID_NAME.test(nameOf(offer)) || (referenceRank(offer) === 0 && hasCreated(source, value));
  if (source.kind !== 'write' || !isId) return 0;
  const segments = pathOf(source.captured).split('/').filter(Boolean);
  const owner = path.map(stemsOf).findLast((stems) => stems.length > 0);
  const subject = (!isLink && owner) || stemsOf([segments.at(-1), ...operationsOf(source.captured)].join(' '));
  const wanted = stemsOf(slot.name);
  if (subject.includes(wanted.at(-1) ?? '')) return 3;
  const isOwnId = isLink === true || owner === undefined || path.length <= (path[1] === 'data' ? 4 : 2);
  if (isOwnId && refersTo(request, slot, source)) return 2;
  const isEcho =
    segments.includes(value) || (!isSegment && fieldsIn(source.captured).some((one) => one.name === slot.name));
  return isOwnId && !isEcho && (isSegment || wanted.length === 0) ? 1 : 0;
}

/** Each item of `"seatIds": [1, 2]` or `["a", "b"]` has the name `seatId`. */
function bodySlotsIn(request: Captured): BodyField[] {
  const fields = fieldsIn(request);
  const known = new Set(fields.map(({ start }) => start));
  const others = jsonValuesSent(request).filter(
    ({ type, value, start }) => !known.has(start) && (type === 'string' || /^\d+$/.test(value)),
  );
  return [
    ...fields,
    ...others.filter(({ index, type }) => index === undefined && type === 'number'),
    ...others.flatMap((one) =>
      one.index !== undefined && one.name.endsWith('s') ? { ...one, name: one.name.slice(0, -1), owners: [] } : [],
    ),
  ];
}

/** Where a request may name a record: in its path, its query and its body. */
export const slotsIn = (request: Captured): Record<'segments' | 'query' | 'fields', BodyField[]> => ({
  segments: fieldsMatching(pathOf(request), SEGMENT),
  query: fieldsMatching(request.target, QUERY_PAIR),
  fields: bodySlotsIn(request),
});

/**
 * `earlier` are the requests before it, oldest first. Values are carried only from those that `mayRepeat`. `isOwn` tells the ids in
 * a read's response that cannot name existing data.
 */
export function templateOf(
  request: Noted,
  earlier: readonly Noted[],
  mayRepeat: (one: Noted) => boolean,
  isOwn: (offer: Offer) => boolean = () => false,
): Template {
  const { captured } = request;
  const carried: Carried[] = [];
  const slots = [...fieldsIn(captured), ...captured.headers.map(([name, value]) => ({ name, value }))];
  const carry = (offer: Offer, encode: Carried['encode']): string => {
    const [placeholder, { source, path }] = [`${CARRIED}${carried.length}}`, offer];
    carried.push({ placeholder, source, path, encode, ...(!mayCarry(offer, slots) && { isReadId: true }) });
    return placeholder;
  };
  const offers = earlier
    .toReversed()
    .flatMap(offersOf)
    .filter((offer) => mayCarry(offer, slots) || isOwn(offer));
  // A request that sent a value only had it echoed.
  const isIssued = ({ source, value }: Offer): boolean =>
    !textsOf(source.captured).some((text) => text.includes(value));
  const distinctive = offers
    .filter((offer) => DISTINCTIVE.test(offer.value) && mayRepeat(offer.source) && isIssued(offer))
    .toSorted(
      (a, b) =>
        b.value.length - a.value.length ||
        Number(hasCreated(b.source, b.value)) - Number(hasCreated(a.source, a.value)),
    );
  const withTokens = (text: string, part: Part): string =>
    distinctive.reduce((result, offer) => {
      const encode = encodingsIn(part, text).find((one) => result.includes(one(offer.value)));
      return encode ? result.replaceAll(encode(offer.value), carry(offer, encode)) : result;
    }, text);
  const byValue = Map.groupBy(offers, ({ value }) => value);
  const withIds = (text: string, part: Part, fields: BodyField[], segments: BodyField[] = []): string =>
    replaceFields(
      text,
      [...fields, ...segments].filter(({ value }) => byValue.has(value)),
      (slot) => {
        const names = namesOf(slot);
        const scoreOf = (offer: Offer): number =>
          Math.max(...names.map((name) => affinity(offer, { ...slot, name }, segments.includes(slot), request)));
        const [best] = (byValue.get(slot.value) ?? []).toSorted(
          (a, b) => scoreOf(b) - scoreOf(a) || a.path.length - b.path.length || referenceRank(a) - referenceRank(b),
        );
        const [encode = inUrl] = encodingsIn(part, text);
        return best && scoreOf(best) > 0 && mayRepeat(best.source) ? carry(best, encode) : slot.value;
      },
    );
  const [target, body] = [withTokens(captured.target, 'target'), withTokens(captured.body, 'body')];
  const headers = captured.headers.map(([name, value]): [string, string] => [
    name,
    UNRELATED_HEADER.test(name)
      ? value
      : withIds(
          withTokens(value, 'header'),
          'header',
          /-id$/i.test(name) && !DISTINCTIVE.test(value) ? [{ name, value, start: 0 }] : [],
        ),
  ]);
  const { segments, query, fields } = slotsIn({ ...captured, target, body });
  return {
    captured: {
      ...captured,
      headers,
      target: withIds(target, 'target', query, segments),
      body: withIds(body, 'body', fields),
    },
    carried,
  };
}

/** The request with the values of other responses. Null if one of them lacks its value. */
export function fillTemplate(
  { captured, carried }: Template,
  responseOf: (source: Noted) => Captured['response'],
): Captured | null {
  const values = carried.map(({ source, path }) => valueAt(valuesIn(responseOf(source)), path));
  if (values.includes(undefined)) return null;
  const fill = (text: string): string =>
    carried.reduce(
      (all, one, index) => all.replaceAll(one.placeholder, () => one.encode(values[index]?.value ?? '')),
      text,
    );
  const headers = captured.headers.map(([name, value]): [string, string] => [name, fill(value)]);
  return { ...captured, target: fill(captured.target), body: fill(captured.body), headers };
}
