/** Formats errors in the user's language, as a message and a suggested fix. */
import { toOrreryError, type OrreryError } from '#protocol/errors.ts';
import { t } from './i18n.ts';

export type ErrorDescription = { what: string; todo: string };

/** The error's message and hint. The error table is in English, so other languages also show the code. */
export function describeFailure(error: OrreryError): ErrorDescription {
  const { error: what, todo, code } = error.toBody();
  return { what, todo: t('error.todo', { todo, code }) };
}

/** Returns an error's message and suggested fix as one string. `source` names the component that failed. */
export function failureText(error: unknown, source: string): string {
  const { what, todo } = describeFailure(toOrreryError(error, source));
  return `${what} ${todo}`;
}
