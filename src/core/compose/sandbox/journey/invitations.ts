/** A user may act only because another has invited them, or has given them a role or a credit. A new user needs the same. */
import { isMailAddress } from '../../workload/body-fields.ts';
import { templateOf } from '../../workload/carried-values.ts';
import { fieldsIn, type Noted } from '../../workload/learned-requests.ts';
import {
  accountOf,
  asWrite,
  createsAccount,
  logsIn,
  mentions,
  nameIn,
  plainText,
  userOf,
  type Account,
} from './accounts.ts';
import type { History } from './fresh-copies.ts';

export type Invitation = {
  /** The writes of other users that name this one. */
  grants: Noted[];
  /** The user's own writes to the tables of the grants, such as an acceptance. */
  answers: Noted[];
  /** The user's reads that show an id or a token which the answers or the write send. */
  lookups: Noted[];
};

export const UNINVITED: Invitation = { grants: [], answers: [], lookups: [] };

/** Null unless another user has named the write's user before it. */
export function invitationOf(history: History, write: Noted, account: Account): Invitation | null {
  const { signUp, login } = account;
  if (signUp === undefined) return null;
  const all = [...history.keys()];
  const before = (noted: Noted): Noted[] => all.slice(0, all.indexOf(noted));
  const isOwn = (noted: Noted): boolean => userOf(accountOf(history, noted)) === signUp;
  const names = [...fieldsIn(signUp.captured).filter(isMailAddress).map(plainText), nameIn(login ?? signUp)];
  const namesUser = (noted: Noted): boolean =>
    mentions(noted, names) || templateOf(noted, before(noted), (request) => request === signUp).carried.length > 0;
  const writes = before(write).filter((noted) => noted.kind === 'write' && !createsAccount(noted) && !logsIn(noted));
  const grants = writes.filter((noted) => !isOwn(noted) && namesUser(noted));
  const [first] = grants;
  if (first === undefined) return null;
  const later = before(write).slice(all.indexOf(first)).filter(isOwn);
  const places = grants.flatMap((noted) => history.get(noted)?.appended ?? []);
  const answers = later.filter((noted) => {
    const { changed = [], appended = [] } = history.get(noted) ?? {};
    return writes.includes(noted) && changed.some((place) => places.includes(place) && !appended.includes(place));
  });
  const reads = later.filter(({ kind }) => kind === 'read');
  const shown = [...answers, write].flatMap((noted) => {
    const earlier = before(noted).map((request) => (reads.includes(request) ? asWrite(request) : request));
    return templateOf(noted, earlier, () => true).carried.map(({ source }) => source.captured);
  });
  return { grants, answers, lookups: reads.filter(({ captured }) => shown.includes(captured)) };
}
