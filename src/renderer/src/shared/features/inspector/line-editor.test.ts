import { expect, test } from 'vitest';
import { typeInto } from './line-editor.ts';

test('a line is sent only on Enter', () => {
  expect(typeInto('', 'pu')).toEqual({ line: 'pu', send: '', echo: 'pu' });
  expect(typeInto('pu', 't é\r')).toEqual({ line: '', send: 'put é\n', echo: 't é\r\n' });
});

test('pasted lines are sent, and a trailing partial line is buffered', () => {
  expect(typeInto('', 'get a\nget b\r\nqu')).toEqual({
    line: 'qu',
    send: 'get a\nget b\n',
    echo: 'get a\r\nget b\r\nqu',
  });
});

test('Backspace deletes the last character, and other control keys do nothing', () => {
  expect(typeInto('aé', '\u007F')).toEqual({ line: 'a', send: '', echo: '\b \b' });
  expect(typeInto('', '\u007F')).toEqual({ line: '', send: '', echo: '' });
  expect(typeInto('a', '\u001B[A')).toEqual({ line: 'a', send: '', echo: '' });
  expect(typeInto('a', '\u0003')).toEqual({ line: 'a', send: '', echo: '' });
});
