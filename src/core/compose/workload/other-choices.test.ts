import { expect, test } from 'vitest';
import type { Captured } from './learned-requests.ts';
import { otherChoices } from './other-choices.ts';

const FORM = [['content-type', 'application/x-www-form-urlencoded']];
const LINES =
  '{"lines":[{"id":"a1","qty":1,"unit":"kg"},{"id":"b2","qty":2,"unit":"kg"},{"id":"c3","qty":3,"unit":"l"}]}';
const MENUS = `<SELECT class=wide name='course'><option value="">–<option value=4>A<option value="9" selected>B</SELECT>
  <select name="language"><option value="de"><option value="fa"></select>`;

test.each([
  ['both ends of a list', '/lines/a1 ', LINES, ['/lines/b2 ', '/lines/c3 ']],
  [
    'no amount and no attribute',
    '/ {"lineId":"b2","qty":2,"unit":"kg"}',
    LINES,
    ['a1', 'c3'].map((id) => `/ {"lineId":"${id}","qty":2,"unit":"kg"}`),
  ],
  ['a key of the same name', '/ {"sku":"nut"}', '[{"sku":"bolt"},{"sku":"nut"}]', ['/ {"sku":"bolt"}']],
  ['no value that would need escaping', '/ {"sku":"nut"}', '[{"sku":"a\\"&b"},{"sku":"nut"}]', []],
  [
    'a long id under any name',
    '/ {"product":"cm4x7k2p90001"}',
    '[{"_id":"cm4x7k2p90001"},{"_id":"cm4x7k2p90002"}]',
    ['/ {"product":"cm4x7k2p90002"}'],
  ],
  [
    'a menu of long ids',
    '/ p=cm4x7k2p90001',
    '<select name=p><option value=cm4x7k2p90001><option value=cm4x7k2p90002>',
    ['/ p=cm4x7k2p90002'],
  ],
  ['the neighbour of a listed id', '/ {"seatIds":[4],"sizes":[4]}', '', ['/ {"seatIds":[3],"sizes":[4]}']],
  ['a menu of records', '/ course=4&language=de', MENUS, ['/ course=9&language=de']],
  [
    'the neighbours of seeded ids',
    '/teams/7 {"user_id":1,"cents":5}',
    '',
    ['/teams/7 {"user_id":2,"cents":5}', '/teams/6 {"user_id":1,"cents":5}'],
  ],
  ['a nested form field', '/ issue%5Btracker_id%5D=3', '', ['/ issue%5Btracker_id%5D=2']],
  ['no record that the smoke test has created', '/v1/orders/{carried-0}?page=2 {"cartId":{carried-1}}', LINES, []],
])('chooses %s', (_, sent, shown, expected) => {
  const [target, body] = sent.split(' ');
  const chosen = otherChoices({ target, body, headers: FORM } as Captured, [{ response: { body: shown } } as Captured]);
  expect(chosen.map((one) => `${one.target} ${one.body}`)).toEqual(expected);
});
