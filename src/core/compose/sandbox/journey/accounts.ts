/** Follows the cookies and tokens of a request back to the login or sign-up of its user. */
import { isMailAddress, type BodyField } from '../../workload/body-fields.ts';
import {
  credentialsOf,
  fieldsIn,
  headerOf,
  isAuthenticated,
  isCredentialWrite,
  isSignUp,
  mayBeginSession,
  passwordsIn,
  type Noted,
} from '../../workload/learned-requests.ts';
import { cookiesOf } from '../../workload/cookies.ts';
import { valuesIn } from '../../workload/response-values.ts';
import { plainStep, type Step } from '../../workload/write-steps.ts';
import { textsOf, type History } from './fresh-copies.ts';

/** A shorter value may occur in a credential by chance. */
const TOKEN_LENGTH_MIN = 12;
/** A gateway names the user in such a header. */
export const USER_HEADER = /(?:user(?:-?(?:id|name))?|email)$/i;

/** How a user got their session. At least one of the two is set. */
export type Account = { signUp: Noted | undefined; login: Noted | undefined };

/** As a write, a login can have a mark and supply values. */
export const asWrite = (noted: Noted): Noted => ({ ...noted, kind: 'write' });
/** A form encodes the `@` of a mail address, and JSON does not. */
export const plainText = ({ value }: BodyField): string =>
  new URLSearchParams(`v=${value.replaceAll('+', '%2B')}`).get('v') ?? '';

/** A phone number is no text, but may be all that a login has beside its password. */
export function nameFieldOf(login: Step): BodyField[] {
  const texts = textsOf({ ...login, noted: asWrite(login.noted) });
  const numbers = fieldsIn(login.captured).filter((field) => /^\+?\d{6,}$/.test(plainText(field)));
  return [...texts.filter(isMailAddress), ...texts, ...numbers].slice(0, 1);
}

export const nameIn = (login: Noted): string => nameFieldOf(plainStep(login)).map(plainText).join();
export const mentions = ({ captured }: Noted, names: readonly string[]): boolean =>
  fieldsIn(captured).some((field) => field.value !== '' && names.includes(plainText(field)));
export const isLoginOf = (signUp: Noted, login: Noted): boolean => mentions(signUp, [nameIn(login)]);

const isIn = (text: string, token: string): boolean => token.length >= TOKEN_LENGTH_MIN && text.includes(token);
export const hasIssued = ({ captured }: Noted, credentials: string): boolean =>
  valuesIn(captured.response).some(({ value }) => isIn(credentials, value));

const needsNoPassword = ({ captured }: Noted): boolean =>
  captured.method === 'POST' &&
  isCredentialWrite(captured) &&
  passwordsIn(captured).length === 0 &&
  mayBeginSession(captured);
/** It exchanges one token for another, and names no user. */
export const isRefresh = (noted: Noted): boolean =>
  needsNoPassword(noted) && (nameIn(noted) === '' || /refresh/i.test(noted.captured.target + noted.captured.body));
export const logsIn = (noted: Noted): boolean =>
  passwordsIn(noted.captured).length > 0
    ? noted.kind === 'login' && noted.captured.status < 400
    : needsNoPassword(noted) && !isRefresh(noted) && !isAuthenticated(noted.captured);
export const createsAccount = ({ kind, captured }: Noted): boolean => kind === 'write' && isSignUp(captured);

type Issued = { token: string; entry: Noted };

const accountAt = (entry: Noted, entries: readonly Noted[]): Account =>
  createsAccount(entry)
    ? { signUp: entry, login: entries.findLast((noted) => logsIn(noted) && isLoginOf(entry, noted)) }
    : { signUp: entries.findLast((noted) => createsAccount(noted) && isLoginOf(noted, entry)), login: entry };

/** `inherited` are a cookie that is older than its login, one that a later response has changed, and a refreshed token. */
function accountsIn(history: History): Map<Noted, Account> {
  const accounts = new Map<Noted, Account>();
  const [entries, issued, inherited]: [Noted[], Issued[], Issued[]] = [[], [], []];
  for (const noted of history.keys()) {
    const { captured } = noted;
    const cookie = headerOf(captured, 'cookie');
    const presented = `${credentialsOf(captured).join()} ${isRefresh(noted) ? captured.body : ''}`;
    const entry = [...inherited, ...issued].findLast(({ token }) => isIn(presented, token))?.entry;
    // Only the latest of several equal reads is kept, so the source of a cookie may be missing.
    const likely =
      entry ??
      entries.findLast(
        (request) => cookie !== '' && (logsIn(request) || cookiesOf(request.captured.response).length > 0),
      );
    if (likely) accounts.set(noted, accountAt(likely, entries));
    const tokensFor = (owner: Noted): Issued[] =>
      valuesIn(captured.response).map(({ value }) => ({ token: value, entry: owner }));
    if (logsIn(noted)) inherited.push({ token: cookie, entry: noted });
    if (logsIn(noted) || createsAccount(noted)) {
      entries.push(noted);
      issued.push(...tokensFor(noted));
    } else if (entry)
      inherited.push(
        ...(isRefresh(noted) ? tokensFor(entry) : cookiesOf(captured.response).map(([, token]) => ({ token, entry }))),
      );
  }
  return accounts;
}

const known = new WeakMap<History, Map<Noted, Account>>();

/** Null unless a login or a sign-up of the smoke test has issued the request's credentials. */
export function accountOf(history: History, noted: Noted): Account | null {
  const accounts = known.get(history) ?? accountsIn(history);
  known.set(history, accounts);
  return accounts.get(noted) ?? null;
}

export const userOf = (account: Account | null): Noted | string | undefined =>
  account?.signUp ?? (account?.login && nameIn(account.login));
