import { expect, test } from 'vitest';
import type { Experiment } from '../../resilience/recording/experiment-events.ts';
import { flashMessageOf, pageMessageOf } from '../../workload/flash-message.ts';
import { FormFailures } from './form-failures.ts';

const page = (token: string, message = '') => `<input value="${token}"><p>${message}</p><li>Not shipped</li>`;

test('a message is what shows only once, or stands in the query', () => {
  expect(flashMessageOf('/a?failed=1', page('x1', 'Not saved: 17'), page('y2'))).toEqual(['failed 0', 'Not saved: 0']);
});

test('the message of a page leaves out its layout, its scripts and its input', () => {
  const failed = page('y2', 'Not saved<textarea>Hello</textarea><script>a < b</script>');
  expect(pageMessageOf(failed, [page('x1')])).toEqual(['Not saved']);
  expect(pageMessageOf('<p>Saved. You have no items</p>', ['<p>You have no items</p>'])).toEqual(['Saved.']);
});

// In each row: the suspect's message, those of two plain runs, and that of the suspect's repeat.
test.each([
  ['another message', ['Failed', 'Saved', 'Saved', 'Failed'], false],
  ['a message where there is usually none', ['Failed', '', '', 'Failed'], false],
  ['the usual message', ['Saved', 'Saved', 'Saved'], true],
  ['the usual message without its id', ['Order null placed,Order placed', 'Order 0 placed', 'Order 0 placed'], true],
  ['a denial beside that id', ['Order 0 not placed', 'Order 0 placed', 'Order 0 placed', 'Order 0 not placed'], false],
  ['a warning beside the usual message', ['Saved,Slow', 'Saved', 'Saved', 'Saved,Slow'], true],
  ['another message in the usual markup', ['li,Failed', 'li,Saved', 'li,Saved', 'li,Failed'], false],
  ['no message', [''], true],
  ['the message of an earlier experiment', ['Failed,Saved', 'Saved', 'Saved', 'Saved'], true],
  ['a text that varies by itself', ['Tip A', 'Tip B', 'Tip C'], true],
])('a redirect with %s', async (_, texts, isAcknowledged) => {
  const experiment = { write: 0, sent: [0], responses: [{ status: 302, isAcknowledged: true }] } as Experiment;
  const messages = async () => [texts.shift()?.split(',').filter(Boolean) ?? []];
  const { responses } = await new FormFailures({ messages }, async () => experiment).correct(experiment, experiment);
  expect([responses, texts]).toEqual([[{ status: 302, isAcknowledged }], []]);
});
