import { expect, test } from 'vitest';
import { replacedMessageOf } from './replaced-message.ts';

const REQUEST = '/books?action=rename&title=New+title';
const page = (script: string) => `<label>Your name</label><script>${script}</script>`;
const messageIn = (...bodies: unknown[]) => {
  const [success = '', body = ''] = bodies.map((one) => (typeof one === 'string' ? one : JSON.stringify(one)));
  return replacedMessageOf(body, success, REQUEST);
};

test.each([
  ['a field', { message: 'Saved' }, { message: 'Not saved' }],
  ['a plain text', 'ok', 'Not saved'],
  ['the script of a page', page('toast("All saved")'), page("alert('Not saved')")],
  [
    'a script beside an echo',
    { action: 'rename', exec: 'show("All saved")' },
    { action: 'rename', exec: 'show("Not saved")' },
  ],
])('finds another message in %s', (_, success, body) => expect(messageIn(success, body)).toEqual(['Not saved']));

test.each([
  ['a status that stays', { status: 'ok', message: 'Saved' }, { status: 'ok', message: 'Saving later' }],
  ['a flag that stays', { success: true, message: 'Saved' }, { success: true, message: 'Saving later' }],
  ['a record', { id: 4, state: 'sent out' }, { id: 4, state: 'in stock' }],
  ['the old value', { title: 'New title' }, { title: 'Old title' }],
  ['another word', { status: 'saved' }, { status: 'queued' }],
  ['a lost id', 'Order 17 placed', 'Order null placed'],
  ['a lost name', 'Saved as my-post', 'Saved as undefined'],
  ['a reservation', 'Order placed.', 'Order placed, but late'],
  ['a warning alone', {}, { warning: 'Mail is slow' }],
  ['a further script', page('toast("All saved")'), page('toast("All saved"); toast("Mail is slow")')],
])('a response with %s still claims a success', (_, success, body) => expect(messageIn(success, body)).toEqual([]));
