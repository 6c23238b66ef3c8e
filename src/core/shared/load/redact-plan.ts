/** Redacts the secrets in a load test's plan before it goes into the journal, the history or a report. */
import type { HttpHeaders, LoadPlan } from './load-plan.ts';
import { keepingPlaceholders } from './request-template.ts';

const SECRET_HEADER = /^cookie$|auth(?!ority)|(api|access|private)[-_]?key|token|secret|passw|session|signature/i;
/** Placeholder for a redacted header. */
export const REDACTED = '(not kept)';
/** Placeholder for a redacted URL parameter. */
const REDACTED_PARAMETER = 'not-kept';

export function withoutSecrets(plan: LoadPlan): LoadPlan {
  const { target } = plan;
  if (target.kind !== 'http') return plan;
  const headers: HttpHeaders = Object.fromEntries(
    Object.entries(target.headers).map(([name, value]) => [name, SECRET_HEADER.test(name) ? REDACTED : value]),
  );
  const { username, password } = new URL(target.url);
  // Credentials in the URL are sent as an Authorization header, so record that header as redacted.
  if (username !== '' || password !== '') headers['Authorization'] = REDACTED;
  return { ...plan, target: { ...target, url: keepingPlaceholders(target.url, withoutCredentials), headers } };
}

/** Names of the headers and URL parameters that were redacted in a saved plan. */
export function missingSecrets({ target }: LoadPlan): string[] {
  if (target.kind !== 'http') return [];
  const entries = [...Object.entries(target.headers), ...new URL(target.url).searchParams];
  const isRedacted = (value: string): boolean => value === REDACTED || value === REDACTED_PARAMETER;
  return entries.flatMap(([name, values]) => ([values].flat().some(isRedacted) ? [name] : []));
}

const SECRET_PARAMETER = /api-?_?key|access_?key|token|secret|passw|passphrase|signature|^(sig|auth|key|pwd)$/i;

/** Removes `user:password@` from a URL, and redacts parameters whose names suggest secrets. */
export function withoutCredentials(url: string): string {
  const parsed = new URL(url);
  const secretNames = [...parsed.searchParams.keys()].filter((name) => SECRET_PARAMETER.test(name));
  if (parsed.username === '' && parsed.password === '' && secretNames.length === 0) return url;
  for (const name of secretNames) parsed.searchParams.set(name, REDACTED_PARAMETER);
  parsed.username = '';
  parsed.password = '';
  return parsed.href;
}

/** Returns the settings with the credentials removed from every URL among them. */
export const shownSettings = (settings: Record<string, unknown>): Record<string, unknown> =>
  Object.fromEntries(
    Object.entries(settings).map(([name, value]) => {
      const isAddress = typeof value === 'string' && value.includes('://') && URL.canParse(value);
      return [name, isAddress ? withoutCredentials(value) : value];
    }),
  );
