/**
 * Compares the body of a response with those that its request gets when it works. Pure.
 *
 * A body has failed if it states an error, or if other content has taken the place of the normal one. A body that only
 * lacks something, or has something more, still acknowledges its write: an application that swallows an error responds so.
 */
import { STATUS, type BodyShape, type FieldValue, type Part } from './response-shape.ts';

/** `unusual` is still a success. */
export type BodyResult = 'usual' | 'unusual' | 'failed';

/** `value` is undefined if it varies. */
type NormalField = { level: string; isAlways: boolean; value: FieldValue | undefined };
/** What the successful responses of a request have in common. `words` are those of a page. */
export type NormalBody = { errorPaths: Set<string>; fields: Map<string, NormalField>; words: string[] };

type Field = { isTop: boolean; name: string; value: FieldValue; normal: NormalField | undefined };

const SUCCESS = /^(?:is_?)?(?:ok|success(?:ful)?|succeeded)$/i;
const ERROR = /^(?:is_?|has_?)?(?:errors?|fail(?:ed|ure)?)$/i;
/** This status promises the work, whatever else its body holds. */
const ACCEPTED = 202;

const wordsOf = (text: string): Set<string> => new Set(text.match(/\p{L}+/gu));
const keyOf = (level: string, name: string): string => `${level} ${name}`;

/** Null if there are no samples. */
export function normalBodyOf(samples: readonly BodyShape[]): NormalBody | null {
  const [first] = samples;
  if (first === undefined) return null;
  const all = samples.flatMap(({ parts }, sample) =>
    parts.flatMap(({ level, fields }) =>
      [...fields].map(([name, value]) => ({ key: keyOf(level, name), level, value, sample })),
    ),
  );
  const fields = [...Map.groupBy(all, ({ key }) => key)].map(([key, same]): [string, NormalField] => {
    const isAlways = new Set(same.map(({ sample }) => sample)).size === samples.length;
    const isConstant = new Set(same.map(({ value }) => value)).size === 1;
    return [key, { level: same[0]?.level ?? '', isAlways, value: isConstant ? same[0]?.value : undefined }];
  });
  const errorPaths = [...first.errorPaths].filter((path) => samples.every((one) => one.errorPaths.has(path)));
  const pages = samples.map(({ text }) => wordsOf(text));
  return {
    errorPaths: new Set(errorPaths),
    fields: new Map(fields),
    words: [...wordsOf(first.text)].filter((word) => pages.every((page) => page.has(word))),
  };
}

const hasChanged = ({ value, normal }: Field): boolean =>
  normal?.isAlways === true && normal.value !== undefined && normal.value !== value;
const isFlag = ({ name, value }: Field): boolean => typeof value === 'boolean' || name === '__typename';
const deniesSuccess = ({ name, value }: Field): boolean => value === false && SUCCESS.test(name);
const claimsSuccess = ({ name, value }: Field): boolean => value === true && SUCCESS.test(name);
/** A store has numbered a new row. */
const hasNewId = ({ name, value, normal }: Field): boolean =>
  name === 'id' && typeof value === 'number' && value > 0 && normal?.isAlways === true && normal.value === undefined;

/** An error in a field that is normally empty, or in one that normally has a constant value. */
function statesError(field: Field): boolean {
  const { name, value, normal } = field;
  if (ERROR.test(name)) return value !== false && value !== 0 && (!normal?.isAlways || hasChanged(field));
  if (!hasChanged(field)) return false;
  if (typeof value === 'string') return ERROR.test(value);
  if (typeof value !== 'number' || !STATUS.test(name)) return deniesSuccess(field);
  return (value >= 400 && value < 600 && Number(normal?.value) < 400) || (name === 'code' && normal?.value === 0);
}

/** As `"status": 0` has, where it is normally 1. */
const hasLostResult = (field: Field): boolean =>
  field.isTop &&
  [SUCCESS, STATUS].some((form) => form.test(field.name)) &&
  typeof field.value === 'number' &&
  field.value <= 0 &&
  hasChanged(field) &&
  Number(field.normal?.value) > 0;

/** Whether an object has fields that no normal response has, and nothing that they have. One that says `true` may mean yes. */
const isForeign = (fields: readonly Field[]): boolean =>
  fields.some(({ normal }) => normal === undefined) &&
  fields.every((field) => (field.normal === undefined ? field.value !== true : hasChanged(field)));

/** How a body differs from the normal ones. `flipped` are the flags at its top that were constant. */
type Difference = { fields: Field[]; objects: { own: Field[]; isItem: boolean; lacks: boolean }[]; flipped: Field[] };

function writeHasFailed({ fields, objects, flipped }: Difference, status: number): boolean {
  if (flipped.some(({ name }) => name === '__typename')) return true;
  if (fields.some(claimsSuccess) && !fields.some(deniesSuccess)) return false;
  const isReplaced = objects.some(({ own, isItem, lacks }) =>
    own.some(statesError) ? !isItem || lacks || own.length === 1 : lacks && isForeign(own) && status !== ACCEPTED,
  );
  // A flag beside the normal content may report a state, such as low stock, that the writes themselves have changed.
  const isDenied = flipped.some(({ value }) => value === false) && !fields.some(hasNewId);
  // Beside an id, a number may be the state of a record.
  return isReplaced || isDenied || (fields.some(hasLostResult) && fields.every(({ name }) => !/id$/i.test(name)));
}

/** A read may list things that have failed. One that gets another request's content is a wrong response instead. */
const readHasFailed = ({ objects }: Difference): boolean =>
  objects.some(({ own, lacks }) => lacks && own.some(statesError));

function lacksWords({ text }: BodyShape, normal: NormalBody): boolean {
  const words = wordsOf(text);
  return normal.words.some((word) => !words.has(word));
}

/** Without normal bodies, only one that states an error has failed. */
export function compareBody(body: BodyShape, normal: NormalBody | null, isWrite: boolean, status = 200): BodyResult {
  const fieldsOf = ({ level, isTop, fields }: Part): Field[] =>
    [...fields].map(([name, value]) => ({ isTop, name, value, normal: normal?.fields.get(keyOf(level, name)) }));
  const fields = body.parts.flatMap(fieldsOf);
  const top = fields.filter(({ isTop }) => isTop);
  if (body.isError || (isWrite && top.some(deniesSuccess))) return 'failed';
  if (normal === null) return 'usual';
  if ([...body.errorPaths].some((path) => !normal.errorPaths.has(path))) return 'failed';
  const present = new Set(fields.map((one) => one.normal));
  const lacking = new Set(
    [...normal.fields.values()].flatMap((one) => (one.isAlways && !present.has(one) ? one.level : [])),
  );
  const objects = body.parts.map((part) => ({
    own: fieldsOf(part),
    isItem: part.level.includes('[]'),
    lacks: lacking.has(part.level),
  }));
  const lacks = objects.some((one) => one.lacks);
  const flipped = top.filter((field) => isFlag(field) && hasChanged(field));
  const isAffirmed = top.some((field) => field.value === true && !flipped.includes(field));
  const restsOnFlags = lacks ? !top.some(claimsSuccess) : top.every(isFlag) && !isAffirmed;
  if (flipped.some((field) => restsOnFlags || statesError(field))) return 'failed';
  if ((isWrite ? writeHasFailed : readHasFailed)({ fields, objects, flipped }, status)) return 'failed';
  const differs =
    lacks ||
    flipped.length > 0 ||
    top.some((field) => field.normal === undefined) ||
    (isWrite && lacksWords(body, normal));
  return differs ? 'unusual' : 'usual';
}
