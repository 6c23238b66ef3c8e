import { mkdtempSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { readRequestOptions } from './resilience-requests.ts';

const folder = mkdtempSync(path.join(os.tmpdir(), 'orrery-requests-'));
afterAll(() => rmSync(folder, { recursive: true }));

function file(name: string, content: string | Buffer): string {
  writeFileSync(path.join(folder, name), content);
  return path.join(folder, name);
}

const har = (...urls: string[]): string =>
  JSON.stringify({
    log: {
      entries: urls.map((url) => ({ request: { method: 'GET', url, headers: [{ name: 'cookie', value: 'old=1' }] } })),
    },
  });

test.each(['utf8', 'utf16le'] as const)('files are read in %s with a byte order mark', (encoding) => {
  const saved = (name: string, text: string): string => file(name, Buffer.from(`\uFEFF${text}`, encoding));
  const recorded = saved('my site.HAR', har('http://localhost:8080/a', 'http://localhost:8080/a.css'));
  const typed = saved('my requests.txt', "curl 'web:80/é' \\\r\n  -H 'A: 1'\r\n");
  expect(readRequestOptions([recorded, `@${typed}`], ['Cookie: new=2'])).toMatchObject({
    requests: [
      { address: 'http://localhost:8080/a', headers: { Cookie: ['new=2'] } },
      { address: 'web:80/é', headers: { A: ['1'], Cookie: ['new=2'] } },
    ],
    notes: ['Skipped in the HAR file: 1 static asset'],
  });
});

test('an address that ends in .har is not a file', () => {
  expect(readRequestOptions(['web:80/export.har'], []).requests).toMatchObject([{ address: 'web:80/export.har' }]);
});

test('invalid files and options are rejected with the reason', () => {
  const large = file('large.har', '');
  truncateSync(large, 2 ** 26 + 1);
  const body = file('large.bin', Buffer.alloc(3 * 2 ** 20 + 1, '\n'));
  expect(() => readRequestOptions([large], [])).toThrow('larger than 64 MiB');
  expect(() => readRequestOptions([`web:80/ -d '@${body}'`], [])).toThrow('at most 3 MiB');
  expect(() => readRequestOptions([path.join(folder, 'missing.har')], [])).toThrow('missing.har');
  expect(() => readRequestOptions([file('cdn.har', har('https://example.org/'))], [])).toThrow('1 to other hosts');
  expect(() => readRequestOptions([' '], [])).toThrow('--request is empty');
  expect(() => readRequestOptions([], ['Cookie: a=1'])).toThrow('--header needs a --request');
});
