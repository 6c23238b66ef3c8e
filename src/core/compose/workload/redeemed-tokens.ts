/** Recognizes a request that exchanges a token for access to an account. Pure. */
import {
  credentialsOf,
  isAuthenticated,
  isCredentialWrite,
  isOldPassword,
  mayBeginSession,
  methodOf,
  passwordsIn,
  TOKEN,
  type Captured,
} from './learned-requests.ts';
import { valuesIn } from './response-values.ts';

/** Whether another request presents a token from its response. */
function beginsSession(exchange: Captured, all: readonly Captured[]): boolean {
  const tokens = valuesIn(exchange.response).filter(({ value }) => TOKEN.test(value));
  const presented = all.flatMap(credentialsOf).map(([, value]) => value);
  return !isAuthenticated(exchange) && tokens.some(({ value }) => presented.some((one) => one.includes(value)));
}

/**
 * It gets a session, or sets a password without knowing the present one. `all` are the requests of the smoke test. This says
 * nothing about the token itself: it works only once if a repeat is refused.
 */
export function redeemsToken(exchange: Captured, all: readonly Captured[]): boolean {
  if (methodOf(exchange) === 'DELETE') return false;
  const passwords = passwordsIn(exchange);
  if (passwords.length === 0)
    return isCredentialWrite(exchange) ? mayBeginSession(exchange) : beginsSession(exchange, all);
  const known = all.filter(({ startUs }) => startUs < exchange.startUs).flatMap(passwordsIn);
  return (
    isCredentialWrite(exchange) &&
    !passwords.some((field) => isOldPassword(field) || known.some(({ value }) => value === field.value))
  );
}
