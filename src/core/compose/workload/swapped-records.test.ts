import { expect, test } from 'vitest';
import type { Captured, Noted } from './learned-requests.ts';
import { swappedRecords } from './swapped-records.ts';

const captured = (target: string, body: string, response = '{}') =>
  ({
    target,
    body,
    headers: [['content-type', body.startsWith('{') ? 'application/json' : 'application/x-www-form-urlencoded']],
    response: { status: 201, headers: {}, body: response },
  }) as Captured;
const creating = (label: string, id: number): Noted => ({
  label,
  kind: 'write',
  captured: captured('/', '{}', JSON.stringify({ owner: { id: 99 }, id })),
});
const EARLIER = [creating('POST /folders', 9), creating('POST /folders', 10), creating('POST /tags', 3)];

test.each([
  ['/links', '{"from":9,"to":10,"weight":3}', ['/links {"from":10,"to":9,"weight":3}']],
  ['/folders/9/parent', '{"parentId":"10"}', ['/folders/10/parent {"parentId":"9"}']],
  ['/merge?into=9', 'folder=10', ['/merge?into=10 folder=9']],
  ['/folders/9/tags', '{"tagId":3}', []],
  ['/folders/9', '{"id":9}', []],
])('%s with %s', (target, body, expected) => {
  expect(swappedRecords(captured(target, body), EARLIER).map((one) => `${one.target} ${one.body}`)).toEqual(expected);
});

test.each(['{"folderId":#}', '#', '{"code":0,"data":#}'])('knows the id in %s by the new row', (response) => {
  const earlier = ['9', '10'].map((id) => ({
    ...creating('POST /folders', 0),
    captured: captured('/', '{}', response.replace('#', id)),
    records: { created: [{ place: 'db: folders', id }], referenced: [] },
  }));
  expect(swappedRecords(captured('/move/9/10', ''), earlier)).toMatchObject([{ target: '/move/10/9' }]);
});
