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
  if (isAuthenticated(exchange)) return false;
  const tokens = valuesIn(exchange.response).filter(({ value }) => TOKEN.test(value));
  const presents = (one: Captured): boolean =>
    credentialsOf(one).some(([, header]) => tokens.some(({ value }) => header.includes(value)));
  return tokens.length > 0 && all.some(presents);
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
