/** Finds the earlier requests that a write depends on, and carries their fresh values into a copy of it. Pure. */
import { learnedBodyOf, type RequestSpec } from '../../shared/input/request-spec.ts';
import type { HttpResponse } from '../resilience/recording/response-classifier.ts';
import type { BodyField } from './body-fields.ts';
import { templateOf, type Template } from './carried-values.ts';
import {
  cookiesOf,
  headerLinesOf,
  parseCookies,
  receivedCookies,
  withCookies,
  type ReceivedCookie,
} from './cookies.ts';
import { renameIn } from './delivery-identity.ts';
import { fieldsIn, headerOf, specOf, type Noted } from './learned-requests.ts';
import { withMark } from './marked-request.ts';
import { valueAt, valuesIn } from './response-values.ts';
import { fromByteString } from './shell-words.ts';

const STEPS_MAX = 12;
/** A shorter value may occur in a request by chance. */
const TOKEN_LENGTH_MIN = 8;

/**
 * A request with placeholders for the values that it takes from earlier steps. `endsSession`: the cookies so far are dropped after it.
 * `isForeign`: another user sends it, so it shares no cookies with the other steps.
 */
export type Step = Template & { noted: Noted; endsSession?: boolean; isForeign?: boolean };
/** `spec` has `{value}` in the `fields`. */
export type MarkedStep = Step & { spec: RequestSpec; fields: string[] };

/**
 * Which earlier requests precede a write. `tokens`: the reads that gave it a token. `values`: also the writes that gave
 * it a value, and those that used the same. `session`: all writes since the login, since a session can hold a cart.
 */
export type ChainScope = 'tokens' | 'values' | 'session';

export const plainStep = (noted: Noted): Step => ({ noted, captured: noted.captured, carried: [] });

/** `remaining` counts the steps after it. */
export const markStep = (
  step: Step,
  fields: readonly BodyField[],
  remaining = 0,
  { keepsRecipients = false } = {},
): MarkedStep => ({
  ...step,
  spec: specOf({ kind: step.noted.kind, captured: step.captured }, fields, {
    keySuffix: remaining === 0 ? '' : `-${remaining}`,
    keepsRecipients,
  }),
  fields: fields.map(({ name }) => name),
});

const cookiesSent = ({ captured }: Noted): Map<string, string> => parseCookies(headerOf(captured, 'cookie'));
export const isLogin = ({ kind, captured }: Noted): boolean =>
  kind === 'logout' || (kind === 'login' && captured.method !== 'GET');
const shapeOf = ({ label, captured }: Noted): string =>
  [label, captured.target, ...fieldsIn(captured).map(({ name }) => name)].join();

/** The requests that began a session: they came without one of this request's cookies, and got it. */
export const cookieIssuers = (noted: Noted, earlier: readonly Noted[]): Noted[] =>
  [...cookiesSent(noted).keys()].flatMap(
    (cookie) =>
      earlier.findLast(
        (one) => cookiesOf(one.captured.response).some(([name]) => name === cookie) && !cookiesSent(one).has(cookie),
      ) ?? [],
  );

/** The steps of a write, which is the last of them. Of the writes in `history`, only those that are `allowed` are used. */
export function chainOf(
  history: readonly Noted[],
  write: Noted,
  scope: ChainScope,
  allowed: (write: Noted) => boolean,
): Step[] {
  const before = history.slice(0, Math.max(0, history.indexOf(write)));
  // A session that began before the login would be anonymous in a copy.
  const since = before.slice(before.findLastIndex(isLogin) + 1);
  const mayRepeat = (noted: Noted): boolean =>
    noted.kind === 'write'
      ? scope !== 'tokens' && allowed(noted)
      : noted.kind === 'read' || (noted.captured.method === 'GET' && noted.captured.status < 400);
  const analyse = (noted: Noted) => {
    const earlier = noted === write ? since : since.slice(0, since.indexOf(noted));
    const template = templateOf(noted, earlier, mayRepeat);
    const sources = [...template.carried.map(({ source }) => source), ...cookieIssuers(noted, earlier)];
    return { step: { ...template, noted }, sources: sources.filter(mayRepeat) };
  };
  const steps = new Map<Noted, Step>();
  const add = (noted: Noted): void => {
    if (steps.has(noted) || steps.size > STEPS_MAX) return;
    const { step, sources } = analyse(noted);
    steps.set(noted, step);
    sources.forEach(add);
  };
  add(write);
  // What preceded an earlier use of the same write prepared that one.
  const shape = shapeOf(write);
  const recent = since.slice(since.findLastIndex((one) => shapeOf(one) === shape) + 1);
  for (const one of recent.filter((noted) => noted.kind === 'write' && mayRepeat(noted)).slice(1 - STEPS_MAX))
    if (scope === 'session' || analyse(one).sources.some((source) => steps.has(source))) add(one);
  return steps.size > STEPS_MAX ? [plainStep(write)] : [...since, write].flatMap((noted) => steps.get(noted) ?? []);
}

/** The steps from the one that began the last one's session. All of them if it began earlier, or has no cookie. */
export function sinceSessionBegan(steps: readonly Step[]): Step[] {
  const earlier = steps.map(({ noted }) => noted);
  const write = earlier.pop();
  const issuers = write ? cookieIssuers(write, earlier) : [];
  const start = earlier.findIndex((noted) => issuers.includes(noted));
  return steps.slice(Math.max(0, start));
}

/** The chains to try, each longer than the last. Writes that only share the session are added one by one, the latest first. */
export function* chainsOf(
  history: readonly Noted[],
  write: Noted,
  allowed: readonly string[],
): Generator<{ scope: ChainScope; steps: Step[] }> {
  const within = (scope: ChainScope, labels: readonly string[]): Step[] =>
    chainOf(history, write, scope, ({ label }) => labels.includes(label));
  const labelsOf = (scope: ChainScope): string[] =>
    within(scope, allowed).flatMap(({ noted }) => (noted.kind === 'write' ? noted.label : []));
  const [linked, all] = [labelsOf('values'), labelsOf('session')];
  const widening = all.map((_, index) => ['session', [...linked, ...all.slice(-index - 1)]] as const);
  let length = 1;
  for (const [scope, labels] of [['tokens', []] as const, ['values', linked] as const, ...widening]) {
    const steps = within(scope, labels);
    if (steps.length > length) yield { scope, steps };
    length = Math.max(length, steps.length);
  }
}

/** Edits its address, headers and body. `convert` turns a byte string into the form of that text. */
function mapTexts(
  request: RequestSpec,
  edit: (text: string, convert: (bytes: string) => string) => string,
): RequestSpec {
  const headers = Object.entries(request.headers).map(
    ([name, lines]) => [name, [lines].flat().map((line) => edit(line, fromByteString))] as const,
  );
  return {
    ...request,
    address: edit(request.address, fromByteString),
    headers: Object.fromEntries(headers),
    ...learnedBodyOf(request.body === null ? null : edit(atob(request.body), String)),
  };
}

/** One copy of a chain. Like a browser, it sends the cookies that its earlier steps received. */
export class ChainCopy {
  readonly #steps: readonly MarkedStep[];
  readonly #mark: string;
  /** By an id that the smoke test has chosen, this copy's. */
  readonly #renamed: ReadonlyMap<string, string>;
  #cookies: ReceivedCookie[] = [];
  readonly #responses = new Map<Noted, HttpResponse>();

  constructor(steps: readonly MarkedStep[], mark: string, renamed: ReadonlyMap<string, string> = new Map()) {
    [this.#steps, this.#mark, this.#renamed] = [steps, mark, renamed];
  }

  /** Returns false if the response lacks a value that a later step needs. */
  receive(step: MarkedStep, response: HttpResponse): boolean {
    const { noted, endsSession, isForeign } = step;
    if (!isForeign) this.#cookies.push(...receivedCookies(this.request(step), response, noted.captured.response));
    if (endsSession) this.#cookies = [];
    const needed = this.#steps.flatMap(({ carried }) => carried).filter(({ source }) => source === noted);
    this.#responses.set(noted, response);
    return needed.every((one) => this.#valueOf(one) !== undefined);
  }

  /** A source that this copy has not repeated keeps its original value. */
  #valueOf({ source, path, encode }: Step['carried'][number]): string | undefined {
    const found = valueAt(valuesIn(this.#responses.get(source) ?? source.captured.response), path);
    return found && encode(found.value);
  }

  /** `request` with this copy's cookies and tokens, wherever it has those that `step` had in the smoke test. */
  renew(step: MarkedStep, request: RequestSpec): RequestSpec {
    const original = new ChainCopy([], '');
    const tokens = step.carried.map((one) => [original.#valueOf(one), this.#valueOf(one)]);
    const renewed = parseCookies(headerLinesOf(this.request(step), 'cookie').join('; '));
    const cookies = [...cookiesSent(step.noted)].map(([name, value]) => [value, renewed.get(name) ?? '']);
    return mapTexts(request, (text, convert) =>
      [...tokens, ...cookies].reduce(
        (all, [old = '', fresh = old]) =>
          old.length < TOKEN_LENGTH_MIN ? all : all.replaceAll(convert(old), () => convert(fresh)),
        text,
      ),
    );
  }

  request({ spec, carried, noted, isForeign }: MarkedStep): RequestSpec {
    const marked = noted.kind === 'write' ? withMark(spec, this.#mark) : spec;
    const request = mapTexts(marked, (text, convert) =>
      carried.reduce(
        (all, one) => all.replaceAll(one.placeholder, () => convert(this.#valueOf(one) ?? '')),
        renameIn(text, this.#renamed),
      ),
    );
    return isForeign ? request : withCookies(request, this.#cookies);
  }
}
