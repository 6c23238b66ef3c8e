import { expect, test } from 'vitest';
import { amqp1 } from './amqp1.ts';

const char = String.fromCharCode;
const [TRANSFER, DISPOSITION] = [0x14, 0x15];
const [ZERO, NONE, YES, NO, ACCEPTED] = ['\x43', '\x40', '\x41', '\x42', '\0\x53\x24\x45'];

function frame(channel: number, code: number, ...fields: string[]): string {
  const content = fields.join('');
  const body = `\0\x53${char(code)}\xc0${char(content.length + 1, fields.length)}${content}`;
  return `\0\0\0${char(body.length + 8)}\x02\0\0${char(channel)}${body}`;
}
const segment = (text: string) => [Buffer.from(text, 'latin1'), 0, text.length] as const;

test('a message counts once when its frames alternate with those of another session', () => {
  const frames = segment([1, 2, 1, 2].map((channel) => frame(channel, TRANSFER, ZERO, ZERO)).join(''));
  const { request, response } = amqp1.decoder();
  expect(request(...frames)).toMatchObject({ count: 2 });
  expect(response(...frames)?.messages).toHaveLength(2);
});

test('a broker that settles its own delivery does not respond to the client’s message with the same id', () => {
  const { response } = amqp1.decoder();
  const settled = (isReceiver: string) =>
    response(...segment(frame(0, DISPOSITION, isReceiver, ZERO, NONE, YES, ACCEPTED)))?.streams;
  expect(settled(NO)).toEqual([]);
  expect(settled(YES)).toEqual([{ stream: 0, isError: false }]);
});
