import { expect, test } from 'vitest';
import { parseRequests } from '#core/compose/workload/parse-requests.ts';
import { markOf } from '#core/compose/resilience/recording/reading.ts';
import { ApplicationRead } from './audit-reads.ts';
import type { ProjectRequest } from './project-request.ts';

type Page = (query: string) => [status: number, text: string];

/** Reads the writes 1 to 3 from an application that responds with `page`. */
function reader(line: string, page: Page) {
  const send: ProjectRequest['send'] = async ({ address }, _, { onData }) => {
    const [status, text] = page(address.split('=')[1] ?? '');
    onData?.(Buffer.from(text));
    return { outcome: 'complete', status };
  };
  const request = { spec: parseRequests(line)[0], service: 'web', label: 'GET web:8000/orders', send };
  const read = new ApplicationRead(request as ProjectRequest, 'zq');
  const writes = [1, 2, 3].map((serial) => ({ serial, atMs: serial }));
  return async (sinceMs = 0) => {
    const { marks, unread } = await read.read(writes, sinceMs, [], new AbortController().signal);
    return unread[0]?.cause ?? marks[0]?.serials.toSorted((a, b) => a - b);
  };
}

const STORED = [1, 3, 3].map((serial) => markOf('zq', serial));
const matches = (query: string): string[] => STORED.filter((mark) => mark === query);
const SEARCH = 'GET web:8000/orders?q={value}';

test.each<[string, string, Page, number[]]>([
  ['a list', 'GET web:8000/orders', () => [200, STORED.join().toUpperCase()], [1, 3, 3]],
  ['a search', SEARCH, (query) => [200, matches(query).join()], [1, 3, 3]],
  [
    'a search that repeats its query',
    SEARCH,
    (query) => [200, `${query} ${query}: ${matches(query).join()}`],
    [1, 3, 3],
  ],
  ['a page for each record', SEARCH, (query) => (STORED.includes(query) ? [200, 'ok'] : [404, `no ${query}`]), [1, 3]],
])('counts through %s', async (_, line, page, serials) => {
  expect(await reader(line, page)()).toEqual(serials);
});

test.each([302, 401, 503])('status %i is no count of zero', async (status) => {
  expect(await reader(SEARCH, () => [status, ''])()).toBe(`it got the status ${status}`);
});

test('notices that earlier writes are gone, although it was asked only for later ones', async () => {
  let stored = STORED;
  const read = reader(SEARCH, (query) => [200, stored.filter((mark) => mark === query).join()]);
  await read();
  stored = [];
  expect(await read(10)).toEqual([]);
});
