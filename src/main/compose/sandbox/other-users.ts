/** Copies of a write that another user sends: one who signs up as the smoke test's user did, or another that it knows. */
import { isFreeText, isMailAddress, replaceFields, type BodyField } from '#core/compose/workload/body-fields.ts';
import {
  credentialsOf,
  fieldsIn,
  headerOf,
  isSignUp,
  passwordsIn,
  type Noted,
} from '#core/compose/workload/learned-requests.ts';
import { cookiesOf, valuesIn } from '#core/compose/workload/response-values.ts';
import { chainOf, isLogin, plainStep, type Step } from '#core/compose/workload/write-steps.ts';
import { freshCopyOf, textsOf, type FreshCopy, type History } from './fresh-copies.ts';

/** A shorter value may occur in a credential by chance. */
const TOKEN_LENGTH_MIN = 12;
const KNOWN_USERS_MAX = 2;

/** How a user got their session. At least one of the two is set. */
type Account = { signUp: Noted | undefined; login: Noted | undefined };
/** `copies` are alternatives, the likeliest first. `isNew`: each of their runs creates another user. */
export type OtherUser = { copies: FreshCopy[]; isNew: boolean };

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

/** Null unless a login or a sign-up of the smoke test has issued the request's credentials. */
function accountOf(history: History, noted: Noted): Account | null {
  const all = [...history.keys()];
  const entries = all.slice(0, all.indexOf(noted)).filter((one) => entersPassword(one) || createsAccount(one));
  const sent = credentialsOf(noted.captured).join();
  const hasIssued = ({ captured }: Noted): boolean =>
    valuesIn(captured.response).some(({ value }) => value.length >= TOKEN_LENGTH_MIN && sent.includes(value));
  // A cookie may change with each response, or be older than the login.
  const mayHaveSession = (one: Noted): boolean =>
    headerOf(noted.captured, 'cookie') !== '' && (entersPassword(one) || cookiesOf(one.captured.response).length > 0);
  const entry = entries.findLast(hasIssued) ?? entries.findLast(mayHaveSession);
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
  const others = new Map(all.filter(entersPassword).map((one) => [nameIn(one), one]));
  others.delete(nameIn(login));
  const secretsOf = (one: Noted): BodyField[] => [...nameFieldOf(plainStep(one)), ...passwordsIn(one.captured)];
  return [...others.values()].slice(0, KNOWN_USERS_MAX).map((other) => {
    const valueOf = ({ name, value }: BodyField): string =>
      fieldsIn(other.captured).find((field) => field.name === name)?.value ?? value;
    const body = replaceFields(login.captured.body, secretsOf(login), valueOf);
    const entering = asWrite({ ...login, captured: { ...login.captured, body } });
    const steps = stepsOf(all.with(all.indexOf(login), entering), [entering, ...repeated]);
    return { copies: [freshCopyOf(history, steps)], isNew: false };
  });
}

/** The users who send a password or a key with each request. */
function keyedUsersOf(history: History, write: Step): OtherUser[] {
  const keys = new Set([...history.keys()].map(({ captured }) => headerOf(captured, 'authorization')));
  for (const key of ['', headerOf(write.noted.captured, 'authorization')]) keys.delete(key);
  return [...keys].slice(0, KNOWN_USERS_MAX).map((key) => {
    const headers = write.captured.headers.map(([name, value]): [string, string] => [
      name,
      name.toLowerCase() === 'authorization' ? key : value,
    ]);
    return { copies: [freshCopyOf(history, [{ ...write, captured: { ...write.captured, headers } }])], isNew: false };
  });
}

/**
 * First those who act on the smoke test's records. Then those who repeat the user's earlier writes for which `isOwn` holds,
 * such as the one that fills a cart. Null if no user has sent the write.
 */
export function otherUsersOf(history: History, write: Step, isOwn: (earlier: Noted) => boolean): OtherUser[] | null {
  const account = accountOf(history, write.noted);
  if (account === null) return headerOf(write.captured, 'authorization') === '' ? null : keyedUsersOf(history, write);
  const all = [...history.keys()];
  const own = all
    .slice(0, all.indexOf(write.noted))
    .filter((one) => one.kind === 'write' && isOwn(one) && userOf(accountOf(history, one)) === userOf(account));
  return [[write.noted], ...(own.length > 0 ? [[...own, write.noted]] : [])].flatMap((repeated) => [
    ...newUserOf(history, account, repeated),
    ...(account.login ? loggedInUsersOf(history, account.login, repeated) : []),
  ]);
}
