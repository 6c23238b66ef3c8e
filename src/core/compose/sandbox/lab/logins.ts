/** A session in a file or in memory ends with a logout or a restart, and a token expires. No restore brings either back. */
import { restore, untilQuiet, type Bench } from './bench.ts';
import type { Renew } from '../journey/fresh-copies.ts';
import { inNewSession } from '../journey/other-users.ts';
import type { Repeat } from './recovery.ts';

/** An application may throttle its logins. */
const LOGINS_MAX = 2;

/** Begins another session for the user of a learned write. Undefined if the smoke test has no such login, or it is refused. */
export async function logIn(bench: Bench, write: number, state: number): Promise<Renew | undefined> {
  const { template } = bench.writes.learned[write] ?? {};
  const login = template && inNewSession(template.history, template);
  if (!login) return undefined;
  await restore(bench, state);
  const prepared = await bench.writes.prepare(login);
  await untilQuiet(bench, 0);
  return prepared?.renew;
}

/** Keeps the new session only if the write `works` in it. */
export async function renewSession(bench: Bench, write: number, works: () => Promise<boolean>): Promise<boolean> {
  const renew = await logIn(bench, write, bench.writes.stateOf(write));
  if (!renew) return false;
  const { sessions } = bench.writes;
  sessions.push({ write, renew });
  let isKept = false;
  try {
    return (isKept = await works());
  } finally {
    if (!isKept) sessions.pop();
  }
}

/** Wraps a plain repeat, so that one which is refused is tried in a new session. */
export function withLogins(bench: Bench, write: number, repeat: () => Promise<Repeat>): () => Promise<Repeat> {
  const { writes } = bench;
  let logins = 0;
  return async () => {
    const { status, isNormal } = await repeat();
    if (isNormal || status === null || status >= 500 || logins === LOGINS_MAX) return { status, isNormal };
    logins += 1;
    if (!(await renewSession(bench, write, async () => (await repeat()).isNormal))) return { status, isNormal };
    // The service may only have become ready meanwhile.
    const renewed = writes.sessions.splice(-1);
    if (!(await repeat()).isNormal) writes.sessions.push(...renewed);
    return { status, isNormal: true };
  };
}
