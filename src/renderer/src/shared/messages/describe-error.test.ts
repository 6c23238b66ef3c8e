import { afterEach, expect, test } from 'vitest';
import { ERRORS } from '#protocol/error-table.ts';
import { isErrorCode, OrreryError } from '#protocol/errors.ts';
import type { UserRequest } from '#core/shared/state/journal.ts';
import { clusterStore } from '../stores/cluster-store.ts';
import { describeFailure, describeReported, requestFailureText } from './describe-error.ts';
import { setLanguage } from './i18n.ts';

afterEach(() => setLanguage('en'));

const valuesIn = (text: string): string[] => [...new Set(text.match(/«\w+»|\?/g))].sort();

test.each(['fr', 'es'] as const)('every error has a text in %s, with the same details as in English', (language) => {
  setLanguage(language);
  for (const code of Object.keys(ERRORS).filter(isErrorCode)) {
    const names = `${ERRORS[code].what} ${ERRORS[code].todo}`.match(/(?<=\{)\w+/g) ?? [];
    const error = new OrreryError(code, Object.fromEntries(names.map((name) => [name, `«${name}»`])));
    const { what, todo } = describeFailure(error);
    for (const [text = '', english = ''] of [
      [what, error.message],
      [todo, error.toBody().todo],
    ]) {
      expect(text, code).not.toBe(english);
      expect(valuesIn(text), code).toEqual(valuesIn(english));
      expect(text.replace(english, ''), code).not.toMatch(/«(?:reason|cause|what|when)»/);
    }
  }
});

test('English prose is quoted after the translated sentence, and never joins it', () => {
  setLanguage('fr');
  expect(describeFailure(new OrreryError('bad-key', { reason: 'it has more than 512 bytes' })).what).toMatch(
    /^[^:]+ valide\. En anglais : « The record key is not valid: it has more than 512 bytes\. »$/,
  );
});

test('details are kept as they are, and a text of another release is shown unchanged', () => {
  setLanguage('fr');
  expect(describeFailure(new OrreryError('unknown-city', { name: '{a} $& (b).' })).what).toBe(
    'Aucune ville ne s’appelle {a} $& (b)..',
  );
  expect(describeReported({ code: 'no-cluster', error: 'No cluster.' })).toEqual({ what: 'No cluster.', todo: '' });
});

test('a monitor that is starting is named, not its address', () => {
  const endpoints = { master: 'http://127.0.0.1:4520', headnode: 'http://127.0.0.1:45201', course: {} };
  clusterStore.setState(({ snapshot }) => ({ snapshot: { ...snapshot, endpoints } }));
  const { what } = describeFailure(new OrreryError('starting', { node: endpoints.headnode }));
  expect(what).toBe('headnode is still starting.');
});

test('only a calculation that was refused says that it created no task', () => {
  const textOf = (more: Partial<UserRequest>) =>
    requestFailureText({ kind: 'calculate', outcome: 'error', answer: 'Failed.', ...more } as UserRequest);
  expect(textOf({ code: 'bad-expression' })).toBe(
    'Failed. No task was created. Use digits, + - * / ( ) . and spaces only.',
  );
  expect(textOf({ code: 'task-queued', outcome: 'unknown' })).not.toContain('No task');
  expect(textOf({})).toBe('Failed.');
});
