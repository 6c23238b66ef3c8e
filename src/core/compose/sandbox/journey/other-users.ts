/** Copies of a write that another user sends: one who signs up as the smoke test's user did, or another that it knows. */
import {
  CARRIED,
  isFreeText,
  isMailAddress,
  isToken,
  replaceFields,
  type BodyField,
} from '../../workload/body-fields.ts';
import { DISTINCTIVE } from '../../workload/carried-values.ts';
import {
  credentialsOf,
  fieldsIn,
  headerOf,
  passwordsIn,
  type Captured,
  type Noted,
} from '../../workload/learned-requests.ts';
import { cookiesOf, parseCookies } from '../../workload/cookies.ts';
import { chainOf, isLogin, plainStep, type Step } from '../../workload/write-steps.ts';
import {
  accountOf,
  asWrite,
  createsAccount,
  hasIssued,
  isLoginOf,
  isRefresh,
  logsIn,
  nameFieldOf,
  nameIn,
  plainText,
  USER_HEADER,
  userOf,
  type Account,
} from './accounts.ts';
import { freshCopyOf, textsOf, type FreshCopy, type History } from './fresh-copies.ts';
import { invitationOf, UNINVITED } from './invitations.ts';

const KNOWN_USERS_MAX = 2;
/** These belong to a session. */
const NO_KEY = /^cookie$|[cx]srf/i;

/** `copies` are alternatives, the likeliest first. `isNew`: each of their runs creates another user. */
export type OtherUser = { copies: FreshCopy[]; isNew: boolean };

/** Whether another user needs this earlier write of their own. Each of several must select all that the previous one does. */
type IsOwn = (earlier: Noted) => boolean;

/** `repeated` and the pages and refreshes among `requests` that give them tokens. The write is the last of them. */
function stepsOf(requests: readonly Noted[], repeated: readonly Noted[]): Step[] {
  const all = requests.flatMap((noted) => (isLogin(noted) ? (isRefresh(noted) ? asWrite(noted) : []) : noted));
  const steps = repeated.flatMap((root) =>
    chainOf(all, root, 'values', (noted) => repeated.includes(noted) || isRefresh(noted)),
  );
  return all.flatMap((request) => steps.find(({ noted }) => noted === request) ?? []);
}

/** A login in the smoke test's session would end it, or give it to another user. */
const withoutCookies = (steps: readonly Step[]): Step[] =>
  steps.map((step) => {
    const headers = step.captured.headers.filter(([name]) => name.toLowerCase() !== 'cookie');
    return { ...step, captured: { ...step.captured, headers } };
  });

/** The `writes` of other users stay in their sessions, and so do the pages that give them tokens. */
function withForeign(writes: readonly Noted[], steps: readonly Step[]): Step[] {
  const sources = steps.flatMap(({ noted, carried }) =>
    writes.includes(noted) ? carried.map(({ source }) => source) : [],
  );
  const foreign = [...writes, ...sources.filter(({ kind }) => kind === 'read')];
  return steps.map((step) => ({ ...step, isForeign: foreign.includes(step.noted) }));
}

/** A sign-up may have a unique name beside its address, or accept only letters there. */
function newUserOf(
  history: History,
  { signUp, login }: Account,
  repeated: readonly Noted[],
  { grants, answers, lookups } = UNINVITED,
): OtherUser[] {
  if (signUp === undefined) return [];
  const suppliers = new Map([login ?? [], lookups].flat().map((noted) => [noted, asWrite(noted)]));
  const entering = login && suppliers.get(login);
  const all = [...history.keys()].map((noted) => suppliers.get(noted) ?? noted);
  const steps = withForeign(grants, stepsOf(all, [signUp, ...suppliers.values(), ...grants, ...answers, ...repeated]));
  // A sign-up that logs the user in leaves no login form to fill.
  const loggedOut = steps.map((step) => (step.noted === signUp ? { ...step, endsSession: true } : step));
  const chains = login && cookiesOf(signUp.captured.response).length > 0 ? [steps, loggedOut] : [steps];
  const isIdentity = (field: BodyField): boolean =>
    isMailAddress(field) || (login !== undefined && plainText(field) === nameIn(login));
  const copies = [(field: BodyField): boolean => isIdentity(field) || isFreeText(field), isIdentity].flatMap(
    (isMarked) => {
      const renamed = textsOf(plainStep(signUp)).filter(isMarked).map(plainText);
      const fieldsOf = (step: Step): BodyField[] => {
        if (step.noted === entering) return nameFieldOf(step);
        return textsOf(step).filter((field) =>
          step.noted === signUp ? isMarked(field) : step.isForeign && renamed.includes(plainText(field)),
        );
      };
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
    (noted) => createsAccount(noted) && !all.some((candidate) => logsIn(candidate) && isLoginOf(noted, candidate)),
  );
  const accounts = new Map([...all.filter(logsIn), ...signUps].map((noted) => [nameIn(noted), noted]));
  accounts.delete(nameIn(login));
  const passwords = passwordsIn(login.captured);
  // A password may have any name.
  const secrets =
    passwords.length > 0
      ? [...nameFieldOf(plainStep(login)), ...passwords]
      : fieldsIn(login.captured).filter(({ name }) => !isToken(name));
  const isNamedIn = (account: Noted): boolean =>
    nameFieldOf(plainStep(login)).every(({ name }) => fieldsIn(account.captured).some((field) => field.name === name));
  return [...accounts.values()]
    .filter(isNamedIn)
    .slice(0, KNOWN_USERS_MAX)
    .map((account) => {
      const valueOf = ({ name, value }: BodyField): string =>
        fieldsIn(account.captured).find((field) => field.name === name)?.value ?? value;
      const body = replaceFields(login.captured.body, secrets, valueOf);
      const entering = asWrite({ ...login, captured: { ...login.captured, body } });
      const steps = stepsOf(all.with(all.indexOf(login), entering), [entering, ...repeated]);
      // A cookie that no step issues may be needed, such as that of a CSRF token.
      const chains = headerOf(login.captured, 'cookie') === '' ? [steps] : [withoutCookies(steps), steps];
      return { copies: chains.map((chain) => freshCopyOf(history, chain)), isNew: false };
    });
}

/** The write after its user has logged in once more, and has sent the `repeated` ones. */
export function inNewSession(history: History, { noted }: Step, repeated: readonly Noted[] = []): FreshCopy | null {
  const login = accountOf(history, noted)?.login;
  if (!login) return null;
  const [all, entering] = [[...history.keys()], asWrite(login)];
  return freshCopyOf(
    history,
    withoutCookies(stepsOf(all.with(all.indexOf(login), entering), [entering, ...repeated, noted])),
  );
}

/**
 * Returns a reader of the credentials that may name the write's user, and that no login of `account` renews: a password in
 * `Authorization`, an API key, or a cookie from the seed data. It reads nothing if the write has none.
 */
function keyReader(history: History, { captured }: Noted, account: Account | null): (request: Captured) => string {
  const headers = credentialsOf(captured).filter(([name]) => !NO_KEY.test(name));
  // Beside a user's token, an API key names the application.
  const authorization = headers.filter(([name]) => name.toLowerCase() === 'authorization');
  const issuers = account ? [account.signUp, account.login, ...[...history.keys()].filter(isRefresh)] : [];
  const keys = (authorization.length > 0 ? authorization : headers).filter(
    ([, value]) => !issuers.some((entry) => entry && hasIssued(entry, value)),
  );
  if (keys.length > 0 || account !== null)
    return (request) => keys.map(([name]) => headerOf(request, name.toLowerCase())).join('');
  const anonymous = new Map(
    [...history.keys()].flatMap((noted) =>
      isLogin(noted) || isRefresh(noted) ? [] : cookiesOf(noted.captured.response),
    ),
  );
  const names = [...parseCookies(headerOf(captured, 'cookie')).keys()].filter((name) => !anonymous.has(name));
  return (request) => names.map((name) => parseCookies(headerOf(request, 'cookie')).get(name)).join('');
}

/** A smoke test may also check that a wrong key is refused. */
const acceptedIn = (history: History): Captured[] =>
  [...history.keys()].flatMap(({ captured }) => (captured.status === 401 ? [] : captured));

function userWith(history: History, write: Step, valueOf: (header: string) => string | false): OtherUser {
  const headers = write.captured.headers.map(([name, value]): [string, string] => [name, valueOf(name) || value]);
  return { copies: [freshCopyOf(history, [{ ...write, captured: { ...write.captured, headers } }])], isNew: false };
}

/** Each sends the write with the credentials of an earlier or later request that has another key. */
function keyedUsersOf(history: History, write: Step, keyOf: (request: Captured) => string): OtherUser[] {
  const accepted = new Map(acceptedIn(history).map((captured) => [keyOf(captured), captured]));
  for (const key of ['', keyOf(write.noted.captured)]) accepted.delete(key);
  const credentials = new Map(credentialsOf(write.captured));
  return [...accepted.values()]
    .slice(0, KNOWN_USERS_MAX)
    .map((exchange) =>
      userWith(history, write, (name) => credentials.has(name) && headerOf(exchange, name.toLowerCase())),
    );
}

/**
 * Behind a gateway, a header such as `X-User-Id` names the user. The others are its other values, or the next number.
 * The id of a request or an event is used only once, and that of a created record is replaced as any other.
 */
function namedUsersOf(history: History, write: Step): OtherUser[][] {
  return write.captured.headers.flatMap(([name, sentValue]) => {
    const values = acceptedIn(history).flatMap((captured) => headerOf(captured, name.toLowerCase()) || []);
    const isReused =
      /-id$/i.test(name) && values.filter((value) => value === sentValue).length > 1 && !DISTINCTIVE.test(sentValue);
    if (sentValue.includes(CARRIED) || !(USER_HEADER.test(name) || isReused)) return [];
    const otherValues = new Set([
      ...values,
      ...(USER_HEADER.test(name) && /^\d{1,9}$/.test(sentValue) ? [String(Number(sentValue) + 1)] : []),
    ]);
    otherValues.delete(sentValue);
    if (otherValues.size === 0 && !USER_HEADER.test(name)) return [];
    return [
      [...otherValues]
        .slice(0, KNOWN_USERS_MAX)
        .map((value) => userWith(history, write, (header) => header === name && value)),
    ];
  });
}

/**
 * First those who act on the smoke test's records. Then those who repeat the user's earlier writes that one of `choices` selects,
 * such as the one that fills a cart. Last those whom another user invites.
 */
function accountUsersOf(history: History, write: Noted, account: Account, choices: readonly IsOwn[]): OtherUser[] {
  const all = [...history.keys()];
  const userSteps = all
    .slice(0, all.indexOf(write))
    .filter(
      (noted) =>
        noted.kind === 'write' &&
        choices.some((isOwn) => isOwn(noted)) &&
        userOf(accountOf(history, noted)) === userOf(account),
    );
  const chains = [[], ...choices.map((isOwn) => userSteps.filter(isOwn))].map((steps) => [...steps, write]);
  const distinct = chains.filter(({ length }, index) => length !== chains[index - 1]?.length);
  const invitation = invitationOf(history, write, account);
  return [
    ...distinct.flatMap((repeated) => [
      ...newUserOf(history, account, repeated),
      ...(account.login ? loggedInUsersOf(history, account.login, repeated) : []),
    ]),
    ...distinct.flatMap((repeated) => (invitation ? newUserOf(history, account, repeated, invitation) : [])),
  ];
}

/**
 * The other users for each way in which the write may name its own: a session, and a key. Only the application knows which
 * of the two counts, so each needs a race.
 */
export function otherUsersOf(history: History, write: Step, ...choices: IsOwn[]): OtherUser[][] {
  const account = accountOf(history, write.noted);
  const keyOf = keyReader(history, write.noted, account);
  const groups = [
    ...(account === null ? [] : [accountUsersOf(history, write.noted, account, choices)]),
    ...(keyOf(write.noted.captured) === '' ? [] : [keyedUsersOf(history, write, keyOf)]),
  ];
  return groups.some(({ length }) => length > 0) ? groups : [...groups, ...namedUsersOf(history, write)];
}
