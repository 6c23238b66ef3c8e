import { expect, test } from 'vitest';
import { missingSecrets, withoutCredentials, withoutSecrets } from './redact-plan.ts';
import { formatHeaders, parseHeaders, planOf } from './plan-text.ts';

test.each([
  ['http://ada:secret@localhost:8000/a?api_key=k1&q=x', 'http://localhost:8000/a?api_key=not-kept&q=x'],
  ['http://localhost/?accessToken=t&sig=s', 'http://localhost/?accessToken=not-kept&sig=not-kept'],
  ['http://localhost/?keyboard=de', 'http://localhost/?keyboard=de'],
])('%s is stored as %s', (url, kept) => expect(withoutCredentials(url)).toBe(kept));

test.each([
  ['http://ada:secret@localhost:8000/', {}, ['Authorization']],
  ['http://localhost:8000/?token=t', { Cookie: 'a=b', Accept: '*/*' }, ['Cookie', 'token']],
  [
    'http://localhost:8000/',
    { 'X-Auth': 'a', 'X-Session-Id': 's', 'Idempotency-Key': 'k' },
    ['X-Auth', 'X-Session-Id'],
  ],
  ['http://localhost:8000/', {}, []],
])('a stored plan for %s lists its redacted secrets', (url, headers, missing) => {
  const options = { rate: 1, shape: 'poisson', think: 0, duration: 1_000, timeout: 1_000 };
  const plan = planOf(options, 'seed', { kind: 'http', method: 'GET', url, headers, body: null });
  const kept = withoutSecrets(plan);
  expect(missingSecrets(kept)).toEqual(missing);
  // The result is the same after the headers round-trip through the text form that is used to rerun the plan.
  if (kept.target.kind !== 'http') throw new Error('it is another target');
  const typed = parseHeaders(formatHeaders(kept.target.headers));
  expect(missingSecrets({ ...kept, target: { ...kept.target, headers: typed } })).toEqual(missing);
});
