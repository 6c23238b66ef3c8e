/** Copies of a write that another user sends: one who signs up as the smoke test's user did, or another that it knows. */
import { isFreeText, isMailAddress, replaceFields, type BodyField } from '#core/compose/workload/body-fields.ts';
import {
  credentialsOf,
  fieldsIn,
  headerOf,
  isSignUp,
  passwordsIn,
  type Captured,
  type Noted,
} from '#core/compose/workload/learned-requests.ts';
import { parseCookies } from '#core/compose/workload/redirect-page.ts';
import { cookiesOf, valuesIn } from '#core/compose/workload/response-values.ts';
import { chainOf, isLogin, plainStep, type Step } from '#core/compose/workload/write-steps.ts';
import { freshCopyOf, textsOf, type FreshCopy, type History } from './fresh-copies.ts';

/** A shorter value may occur in a credential by chance. */
const TOKEN_LENGTH_MIN = 12;
const KNOWN_USERS_MAX = 2;
/** These belong to a session. */
const NO_KEY = /^cookie$|[cx]srf/i;

/** How a user got their session. At least one of the two is set. */
type Account = { signUp: Noted | undefined; login: Noted | undefined };
/** `copies` are alternatives, the likeliest first. `isNew`: each of their runs creates another user. */
export type OtherUser = { copies: FreshCopy[]; isNew: boolean };

/** Whether another user needs this earlier write of their own. Each of several must select all that the previous one does. */
type IsOwn = (earlier: Noted) => boolean;

const entersPassword = ({ kind, captured }: Noted): boolean =>
  kind === 'login' && captured.status < 400 && passwordsIn(captured).length > 0;
const createsAccount = ({ kind, captured }: Noted): boolean => kind === 'write' && isSignUp(captured);
/** As a write, a login can have a mark and supply values. */
const asWrite = (noted: Noted): Noted => ({ ...noted, kind: 'write' });
/** A form encodes the `@` of a mail address, and JSON does not. */
const plainText = ({ value }: BodyField): string => value.replace('%40', '@');

function nameFieldOf(login: Step): BodyField[] {
  const texts = textsOf({ ...login, noted: asWrite(login.noted) });
  return [...texts.filter(isMailAddress), ...texts].slice(0, 1);
}

const nameIn = (login: Noted): string => nameFieldOf(plainStep(login)).map(plainText).join();
const isLoginOf = (signUp: Noted, login: Noted): boolean =>
  textsOf(plainStep(signUp)).map(plainText).includes(nameIn(login));

const hasIssued = ({ captured }: Noted, credentials: string): boolean =>
  valuesIn(captured.response).some(({ value }) => value.length >= TOKEN_LENGTH_MIN && credentials.includes(value));

/** Null unless a login or a sign-up of the smoke test has issued the request's credentials. */
function accountOf(history: History, noted: Noted): Account | null {
  const all = [...history.keys()];
  const entries = all.slice(0, all.indexOf(noted)).filter((one) => entersPassword(one) || createsAccount(one));
  const sent = credentialsOf(noted.captured).join();
  // A cookie may change with each response, or be older than the login.
  const mayHaveSession = (one: Noted): boolean =>
    headerOf(noted.captured, 'cookie') !== '' && (entersPassword(one) || cookiesOf(one.captured.response).length > 0);
  const entry = entries.findLast((one) => hasIssued(one, sent)) ?? entries.findLast(mayHaveSession);
  if (entry === undefined) return null;
  return createsAccount(entry)
    ? { signUp: entry, login: entries.findLast((one) => entersPassword(one) && isLoginOf(entry, one)) }
    : { signUp: entries.findLast((one) => createsAccount(one) && isLoginOf(one, entry)), login: entry };
}

const userOf = (account: Account | null): Noted | string | undefined =>
  account?.signUp ?? (account?.login && nameIn(account.login));

/** `repeated` and the pages among `requests` that give them tokens. The write is the last of them. */
function stepsOf(requests: readonly Noted[], repeated: readonly Noted[]): Step[] {
  const all = requests.filter((one) => !isLogin(one));
  const steps = repeated.flatMap((root) => chainOf(all, root, 'values', (one) => repeated.includes(one)));
  return all.flatMap((one) => steps.find(({ noted }) => noted === one) ?? []);
}

/** A sign-up may have a unique name beside its address, or accept only letters there. */
function newUserOf(history: History, { signUp, login }: Account, repeated: readonly Noted[]): OtherUser[] {
  if (signUp === undefined) return [];
  const entering = login && asWrite(login);
  const all = [...history.keys()].map((one) => (one === login && entering ? entering : one));
  const steps = stepsOf(all, [signUp, ...(entering ? [entering] : []), ...repeated]);
  // A sign-up that logs the user in leaves no login form to fill.
  const loggedOut = steps.map((step) => (step.noted === signUp ? { ...step, endsSession: true } : step));
  const chains = login && cookiesOf(signUp.captured.response).length > 0 ? [steps, loggedOut] : [steps];
  const isIdentity = (field: BodyField): boolean =>
    isMailAddress(field) || (login !== undefined && plainText(field) === nameIn(login));
  const copies = [(field: BodyField): boolean => isIdentity(field) || isFreeText(field), isIdentity].flatMap(
    (isMarked) => {
      const fieldsOf = (step: Step): BodyField[] =>
        step.noted === signUp ? textsOf(step).filter(isMarked) : step.noted === entering ? nameFieldOf(step) : [];
      return chains.map((chain) => freshCopyOf(history, chain, fieldsOf));
    },
  );
  return [{ copies, isNew: true }];
}

/** Each logs in through the form of `login`, whose response shows where the write's token comes from. */
function loggedInUsersOf(history: History, login: Noted, repeated: readonly Noted[]): OtherUser[] {
  const all = [...history.keys()];
  // A sign-up may begin a session by itself, so that its user never logs in.
  const signUps = all.filter(
    (one) => createsAccount(one) && !all.some((other) => entersPassword(other) && isLoginOf(one, other)),
  );
  const others = new Map([...all.filter(entersPassword), ...signUps].map((one) => [nameIn(one), one]));
  others.delete(nameIn(login));
  const secretsOf = (one: Noted): BodyField[] => [...nameFieldOf(plainStep(one)), ...passwordsIn(one.captured)];
  const isNamedIn = (other: Noted): boolean =>
    nameFieldOf(plainStep(login)).every(({ name }) => fieldsIn(other.captured).some((field) => field.name === name));
  return [...others.values()]
    .filter(isNamedIn)
    .slice(0, KNOWN_USERS_MAX)
    .map((other) => {
      const valueOf = ({ name, value }: BodyField): string =>
        fieldsIn(other.captured).find((field) => field.name === name)?.value ?? value;
      const body = replaceFields(login.captured.body, secretsOf(login), valueOf);
      const entering = asWrite({ ...login, captured: { ...login.captured, body } });
      const steps = stepsOf(all.with(all.indexOf(login), entering), [entering, ...repeated]);
      return { copies: [freshCopyOf(history, steps)], isNew: false };
    });
}

/** The write after its user has logged in once more, and has sent the `repeated` ones. The steps begin without cookies, so that the first session stays valid. */
export function inNewSession(history: History, { noted }: Step, repeated: readonly Noted[] = []): FreshCopy | null {
  const login = accountOf(history, noted)?.login;
  if (!login) return null;
  const [all, entering] = [[...history.keys()], asWrite(login)];
  const steps = stepsOf(all.with(all.indexOf(login), entering), [entering, ...repeated, noted]).map((step) => {
    const headers = step.captured.headers.filter(([name]) => name.toLowerCase() !== 'cookie');
    return { ...step, captured: { ...step.captured, headers } };
  });
  return freshCopyOf(history, steps);
}

/**
 * Returns a reader of the credentials that may name the write's user, and that no login of `account` renews: a password in
 * `Authorization`, an API key, or a cookie from the seed data. It reads nothing if the write has none.
 */
function keyReader(history: History, { captured }: Noted, account: Account | null): (request: Captured) => string {
  const headers = credentialsOf(captured).filter(([name]) => !NO_KEY.test(name));
  // Beside a user's token, an API key names the application.
  const authorization = headers.filter(([name]) => name.toLowerCase() === 'authorization');
  const keys = (authorization.length > 0 ? authorization : headers).filter(
    ([, value]) => ![account?.signUp, account?.login].some((entry) => entry && hasIssued(entry, value)),
  );
  if (keys.length > 0 || account !== null)
    return (request) => keys.map(([name]) => headerOf(request, name.toLowerCase())).join('');
  const anonymous = new Map(
    [...history.keys()].flatMap((one) => (isLogin(one) ? [] : cookiesOf(one.captured.response))),
  );
  const names = [...parseCookies(headerOf(captured, 'cookie')).keys()].filter((name) => !anonymous.has(name));
  return (request) => names.map((name) => parseCookies(headerOf(request, 'cookie')).get(name)).join('');
}

/** Each sends the write with the credentials of an earlier or later request that has another key. */
function keyedUsersOf(history: History, write: Step, keyOf: (request: Captured) => string): OtherUser[] {
  const others = new Map([...history.keys()].map(({ captured }) => [keyOf(captured), captured]));
  for (const key of ['', keyOf(write.noted.captured)]) others.delete(key);
  const credentials = new Map(credentialsOf(write.captured));
  return [...others.values()].slice(0, KNOWN_USERS_MAX).map((other) => {
    const headers = write.captured.headers.map(([name, value]): [string, string] => [
      name,
      (credentials.has(name) && headerOf(other, name.toLowerCase())) || value,
    ]);
    return { copies: [freshCopyOf(history, [{ ...write, captured: { ...write.captured, headers } }])], isNew: false };
  });
}

/**
 * First those who act on the smoke test's records. Then those who repeat the user's earlier writes that one of `choices` selects,
 * such as the one that fills a cart.
 */
function accountUsersOf(history: History, write: Noted, account: Account, choices: readonly IsOwn[]): OtherUser[] {
  const all = [...history.keys()];
  const own = all
    .slice(0, all.indexOf(write))
    .filter(
      (one) =>
        one.kind === 'write' &&
        choices.some((isOwn) => isOwn(one)) &&
        userOf(accountOf(history, one)) === userOf(account),
    );
  const chains = [[], ...choices.map((isOwn) => own.filter(isOwn))].map((steps) => [...steps, write]);
  return chains
    .filter(({ length }, index) => length !== chains[index - 1]?.length)
    .flatMap((repeated) => [
      ...newUserOf(history, account, repeated),
      ...(account.login ? loggedInUsersOf(history, account.login, repeated) : []),
    ]);
}

/**
 * The other users for each way in which the write may name its own: a session, and a key. Only the application knows which
 * of the two counts, so each needs a race.
 */
export function otherUsersOf(history: History, write: Step, ...choices: IsOwn[]): OtherUser[][] {
  const account = accountOf(history, write.noted);
  const keyOf = keyReader(history, write.noted, account);
  return [
    ...(account === null ? [] : [accountUsersOf(history, write.noted, account, choices)]),
    ...(keyOf(write.noted.captured) === '' ? [] : [keyedUsersOf(history, write, keyOf)]),
  ];
}
