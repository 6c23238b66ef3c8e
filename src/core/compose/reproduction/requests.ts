/** Writes requests of the smoke test as lines of a script, with variables for credentials and for the values of responses. Pure. */
import { repeatableHeaders } from '../../shared/input/request-spec.ts';
import {
  isHarmlessHeader,
  withoutAddressSecrets,
  withoutBodySecrets,
  type Hide,
} from '../resilience/formats/credentials.ts';
import { CARRIED } from '../workload/body-fields.ts';
import type { Template } from '../workload/carried-values.ts';
import { headerOf, type Noted } from '../workload/learned-requests.ts';
import { parseCookies } from '../workload/cookies.ts';
import { valueAt, valuesIn } from '../workload/response-values.ts';
import { fromByteString } from '../workload/shell-words.ts';
import { cookieIssuers } from '../workload/write-steps.ts';
import { quote, variable, variableName, word } from './shell.ts';
import { addressesOwnRecord, asWord, namesOf, scriptTemplateOf, type History, type Steps } from './steps.ts';

type Carried = Template['carried'][number];
export type Secret = { name: string; what: string; value: string };

/** A server may remember these, and ignore the request when the script runs again. */
const IDENTITY_HEADER = /idempoten|request-id|delivery/i;
/** These only describe a browser, or would make the response unreadable. */
const NEEDLESS_HEADER =
  /^(?:user-agent|accept-encoding|referer|sec-.*|priority|dnt|upgrade-insecure-requests|cookie)$/i;

export const urlVariableOf = ({ captured }: Noted): string => variableName('URL', `${captured.node}_${captured.port}`);

const keysOf = (path: readonly string[], item: string): string =>
  `.${path.map((name) => `[${name === '[]' ? item : JSON.stringify(name)}]`).join('')}`;
/** A search may also list the user's records. Only one of this run has the run's mark in a text. */
const inOwnRecord = (path: readonly string[]): string =>
  `first(${keysOf(path.slice(0, -1), '')} | select(any(.[] | strings; contains($run)))) | ${keysOf(path.slice(-1), '0')}`;
const capture = (pattern: string): string => `capture(${JSON.stringify(pattern)}).value`;

/** The jq filter that finds the value in a response, which is `{headers, body}`. */
function filterOf({ source, path, encode }: Carried, isSearched: boolean): string {
  const [part, ...rest] = path;
  const name = path.at(-1) ?? '';
  const inLink = valueAt(valuesIn(source.captured.response), path)?.isLink
    ? capture(`^(?:https?://[^/]*)?(?:/[^/?]*){${Number(name) - 1}}/(?<value>[^/?]*)`)
    : undefined;
  const keys = inLink ? rest.slice(0, -1) : rest;
  const inJson = `.body | fromjson | ${isSearched ? inOwnRecord(keys) : keysOf(keys, '0')}`;
  const filters = {
    header: `.headers[${JSON.stringify(name)}][0] | ltrimstr("Bearer ")`,
    cookie: `.headers["set-cookie"][] | ${capture(`^\\Q${name}\\E=(?<value>[^;]*)`)}`,
    location: `.headers.location[0] | ${inLink ?? capture(`[?&]\\Q${name}\\E=(?<value>[^&]*)`)}`,
    page: `.body | ${capture(`\\Q${name}\\E"[^>]*(?:value|content)="(?<value>[^"]*)`)}`,
    body: rest.length === 0 ? '.body' : [inJson, inLink ?? []].flat().join(' | '),
  };
  return `${filters[part as keyof typeof filters]}${encode(' ') === ' ' ? '' : ' | values | @uri'}`;
}

const markOf = (isSecond: boolean): string => `${variable('run')}${isSecond ? 'b' : ''}`;

export class Requests {
  /** Their values are for the trial on the copy, and must not be stored. */
  readonly secrets: Secret[] = [];
  readonly #steps: Steps;
  readonly #history: History;
  readonly #values: { name: string; source: Noted; isSecond: boolean; filter: string }[] = [];
  /** The body of the function that sends the earlier steps, and the command of each write. */
  readonly setup: string[];
  readonly writes: string[];

  constructor(history: History, steps: Steps, writes: readonly Noted[]) {
    [this.#history, this.#steps] = [history, steps];
    const { setup, again = [] } = steps;
    const sent = [...setup, ...again].map((step, index) => {
      const isSecond = index >= setup.length;
      return { step, isSecond, command: this.#command(step, setup.slice(0, setup.indexOf(step)), isSecond) };
    });
    this.writes = writes.map((write, index) => this.#command(write, setup, index > 0));
    this.setup = sent.flatMap(({ step, isSecond, command }, index) => [
      `${command} || abort "step ${index + 1} got status $status"`,
      ...this.#values
        .filter((one) => one.source === step && one.isSecond === isSecond)
        .map(({ name, filter }) => `${name}=$(field ${quote(filter)}) || abort 'step ${index + 1} gave no ${name}'`),
    ]);
  }

  #command(step: Noted, earlier: readonly Noted[], isSecond: boolean): string {
    const again = (isSecond && this.#steps.again) || [];
    const { captured, carried } = scriptTemplateOf(this.#history, step, earlier);
    const text = (bytes: string): string =>
      word(
        fromByteString(
          carried.reduce(
            (all, one) => all.replaceAll(one.placeholder, this.#value(one, again.includes(one.source))),
            bytes,
          ),
        ),
      );
    const headers = Object.entries(repeatableHeaders(captured.headers))
      .filter(([name, value]) => !NEEDLESS_HEADER.test(name) && String(value) !== '*/*')
      .map(([name, value]) => `${name}: ${this.#header(name, String(value), markOf(again.length > 0))}`);
    const cookies = [...parseCookies(headerOf(captured, 'cookie'))];
    const hasOwnCookies = cookies.length > 0 && cookieIssuers(step, earlier).length === 0;
    return [
      `send ${Math.floor(captured.status / 100)}xx -X ${quote(captured.method)}`,
      text(variable(urlVariableOf(step)) + this.#marked(withoutAddressSecrets(captured.target, this.#hide), again)),
      ...headers.map((line) => `-H ${text(line)}`),
      ...(hasOwnCookies ? [`-b ${word(this.#secret('the cookies', headerOf(captured, 'cookie')))}`] : []),
      ...(captured.body
        ? [`--data-raw ${text(this.#marked(withoutBodySecrets(captured.body, this.#hide), again))}`]
        : []),
    ].join(' ');
  }

  #header(name: string, value: string, mark: string): string {
    if (isHarmlessHeader(name) || /^(?:\w+ )?\{carried-\d+\}$/.test(value)) return value;
    return IDENTITY_HEADER.test(name) ? mark + value : this.#secret(`the ${name} header`, value);
  }

  #marked(text: string, again: readonly Noted[]): string {
    const repeated = again.flatMap((step) => namesOf(this.#history, step));
    return this.#steps.names.reduce(
      (all, name) => all.replaceAll(asWord(name), () => markOf(repeated.includes(name)) + name),
      text,
    );
  }

  /** An id that the application shows is no credential, unless its field is named like one. */
  readonly #hide: Hide = (what, value, isGuess) => {
    const isShown = (): boolean =>
      [...this.#history.keys()].some(({ captured }) => captured.response.body?.includes(value));
    return value === '' || (value.startsWith(CARRIED) && value.endsWith('}')) || (isGuess && isShown())
      ? value
      : this.#secret(what, value);
  };

  #secret(what: string, bytes: string): string {
    const value = fromByteString(bytes);
    const known = this.secrets.find((one) => one.value === value);
    const name = known?.name ?? `SECRET_${this.secrets.length + 1}`;
    if (known === undefined) this.secrets.push({ name, what, value });
    return variable(name);
  }

  #value(carried: Carried, isSecond: boolean): string {
    const { source, path, isReadId = false } = carried;
    const filter = filterOf(carried, isReadId && !addressesOwnRecord(source, this.#steps.setup));
    const known = this.#values.find(
      (one) => one.source === source && one.isSecond === isSecond && one.filter === filter,
    );
    const name = known?.name ?? variableName(`v${this.#values.length + 1}`, path.at(-1) ?? '').toLowerCase();
    if (known === undefined) this.#values.push({ name, source, isSecond, filter });
    return variable(name);
  }
}
