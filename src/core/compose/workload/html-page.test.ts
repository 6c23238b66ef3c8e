import { expect, test } from 'vitest';
import { captured, responseOf } from './captured.testing.ts';
import { flashMessageOf, pageMessageOf } from './flash-message.ts';
import { linesOfPage } from './html-page.ts';
import { otherChoices } from './other-choices.ts';
import { valuesIn } from './response-values.ts';

test.each([
  ['<input type=hidden name=t value="a&plus;b&sol;&equals;&amp;lt;">', ['a+b/=&lt;']],
  [`<input data-if="n > 1" TYPE=HIDDEN name=t value='a'>`, ['a']],
  ['<input title=" value=no" type=hidden name=t value=a>', ['a']],
  ['<!-- <input type=hidden name=t value=old> --><meta name=t content=a>', ['a']],
  ['<turbo-stream><template><input type=hidden name=t value=a></template></turbo-stream>', ['a']],
  ['<noscript><input type=hidden name=t value=a></noscript>', ['a']],
  ['<tr><td><input type=hidden name=t value=a><input name=q value=b>', ['a']],
])('%s offers %j', (reply, values) => {
  expect(valuesIn(responseOf({ reply })).map(({ value }) => value)).toEqual(values);
});

test('a message has its entities decoded, also in the JSON of an attribute', () => {
  const page = (message: string): string => `<h1>Q&amp;A</h1><p title="a > b">${message}</p>`;
  const message = 'Can&#39;t save the caf&eacute; &amp; bar';
  expect(pageMessageOf(page(message), [page('')])).toEqual(["Can't save the café & bar"]);
  expect(flashMessageOf('/', page(message), page(''))).toEqual(["Can't save the café & bar"]);
  const data = (flash: string): string => `<div data-page="{&quot;flash&quot;:&quot;${flash}&quot;}"></div>`;
  expect(flashMessageOf('/', data('Not saved'), data(''))).toEqual(['Not saved']);
});

test('the lines of a page are its texts', () => {
  expect(linesOfPage('<!-- a > b --><li>1 &lt; 2</li>\n<li>x\n y</li>')).toEqual(['1 < 2', 'x', 'y']);
  expect(linesOfPage('a < b\nc')).toEqual(['a < b', 'c']);
});

test('a menu ends with its element', () => {
  const reply = '<select name="item"><option value=4><option value=6></select><datalist><option value=9></datalist>';
  const others = otherChoices(captured('POST /cart', { body: 'item=4' }), [captured('GET /', { reply })]);
  expect(others.map(({ body }) => body)).toEqual(['item=6']);
});
