/** One user demotes, befriends or pays another. This finds the request in which the second does so to the first. */
import { isMailAddress, replaceFields } from '../../workload/body-fields.ts';
import { fillTemplate } from '../../workload/carried-values.ts';
import { credentialsOf, fieldsIn, type Captured, type Noted } from '../../workload/learned-requests.ts';
import { valueAt, valuesIn } from '../../workload/response-values.ts';
import type { Step } from '../../workload/write-steps.ts';
import { accountOf, createsAccount, logsIn, nameIn, USER_HEADER, userOf } from './accounts.ts';
import type { History } from './fresh-copies.ts';

/** A write may name the records of many users. */
const USERS_MAX = 2;

const identityOf = (captured: Captured): Captured['headers'] => {
  const credentials = new Map(credentialsOf(captured));
  return captured.headers.filter(([name]) => credentials.has(name) || USER_HEADER.test(name));
};

/** Equal for the requests of one user, and empty for an anonymous one. */
function senderOf(history: History, noted: Noted): Noted | string {
  if (createsAccount(noted)) return noted;
  return userOf(accountOf(history, noted)) ?? identityOf(noted.captured).join();
}

/** The id of the row that one of `steps` has added to the same table, as a founder's membership is added with the team. */
function counterpartOf({ source, path }: Step['carried'][number], steps: readonly Noted[]): string | undefined {
  const valueIn = (noted: Noted | undefined): string | undefined =>
    noted && valueAt(valuesIn(noted.captured.response), path)?.value;
  const named = valueIn(source);
  const places = (source.records?.created ?? []).flatMap(({ place, id }) => (id === named ? place : []));
  return (
    valueIn(steps.findLast(({ label }) => label === source.label)) ??
    steps.flatMap(({ records }) => records?.created ?? []).findLast(({ place }) => places.includes(place))?.id
  );
}

/** The address and the name under which the user has signed up or logged in. */
const namesOf = (user: Noted | string): string[] =>
  typeof user === 'string'
    ? [user]
    : [
        ...fieldsIn(user.captured)
          .filter((field) => isMailAddress(field) || /name$/i.test(field.name))
          .map(({ value }) => value),
        nameIn(user),
      ];

/** A request that names only its own user stays as it is. */
function withNamesSwapped(request: Captured, theirs: readonly string[], senderNames: readonly string[]): Captured {
  const [segments, fields] = [request.target.split('/'), fieldsIn(request)];
  const swap = (text: string): string =>
    (text && (senderNames[theirs.indexOf(text)] ?? theirs[senderNames.indexOf(text)])) || text;
  if (![...segments, ...fields.map(({ value }) => value)].some((text) => text !== '' && theirs.includes(text)))
    return request;
  const named = fields.filter(({ value }) => swap(value) !== value);
  return {
    ...request,
    target: segments.map(swap).join('/'),
    body: replaceFields(request.body, named, ({ value }) => swap(value)),
  };
}

export function swappedUsers(history: History, write: Step): Captured[] {
  const all = [...history.keys()].filter((noted) => noted.captured.status < 400 && !logsIn(noted));
  const senders = Map.groupBy(all, (noted) => senderOf(history, noted));
  const user = senderOf(history, write.noted);
  const isEarlier = (noted: Noted): boolean => noted.captured.startUs < write.captured.startUs;
  const userSteps = (senders.get(user) ?? []).filter(isEarlier);
  const swapped = [...senders].flatMap(([partner, steps]) => {
    const sent = steps.filter((noted) => !createsAccount(noted) && identityOf(noted.captured).length > 0);
    const session = sent.findLast(isEarlier) ?? sent[0];
    if (user === '' || partner === user || session === undefined) return [];
    const carried = write.carried.map((value) => {
      const isTheirs = steps.includes(value.source);
      // A transfer names an account of each.
      const twins = userSteps.includes(value.source)
        ? steps.filter(
            (step) => step.label === value.source.label && write.carried.some(({ source }) => source === step),
          )
        : [];
      const id = counterpartOf(value, isTheirs ? userSteps : twins);
      return id === undefined ? value : { ...value, encode: () => value.encode(id) };
    });
    const filled = fillTemplate({ ...write, carried }, (source) => source.captured.response);
    if (filled === null) return [];
    const { target, body } = withNamesSwapped(filled, namesOf(partner), namesOf(user));
    if (target === write.noted.captured.target && body === write.noted.captured.body) return [];
    const rest = filled.headers.filter((header) => !identityOf(filled).includes(header));
    return { ...filled, target, body, headers: [...rest, ...identityOf(session.captured)] };
  });
  return swapped.slice(0, USERS_MAX);
}
