import { expect, test } from 'vitest';
import { NamePatterns } from './name-patterns.ts';

const fresh = () => new NamePatterns('orq7x2');

test.each([
  ['celery', 'celery'],
  ['bull:receipts:failed', 'bull:receipts:failed'],
  ['_kombu.binding.celery', '_kombu.binding.celery'],
  ['cache:v2:userProfile', 'cache:v2:userProfile'],
  ['order:17:lines', 'order:*:lines'],
  ['{order:17}:lines', '{order:*}:lines'],
  ['celery-task-meta-abcdefab-4b1c-4c3e-9f1a-0242ac120002', 'celery-task-meta-*'],
  ['stat:processed:2026-03-01', 'stat:processed:*'],
  ['job:deadbeef', 'job:*'],
  ['job:ab-V1StGXR8_Z5jdHi6B', 'job:*'],
  ['note:ORQ7X200017', 'note:*'],
  ['note:orq7x200017@example.com', 'note:*'],
  ['invite:jane.doe@example.com', 'invite:*'],
  ['user:jane:orders', 'user:*:orders'],
  ['limit:2001:db8:0:1', 'limit:*'],
  ['search:red shoes', 'search:*'],
  ['odd:a*[b]\\\u00ff\n', 'odd:*'],
])('%j has the pattern %s', (name, pattern) => expect(fresh().of([name])).toEqual([pattern]));

test('a random identifier that looks like a word joins the others of its length', () => {
  const patterns = fresh();
  expect(patterns.of(['link:count'])).toEqual(['link:count']);
  patterns.of(['link:x9Kq2', 'link:7hTz0', 'link:Qw3Zp']);
  expect(patterns.of(['link:Mango', 'link:count', 'link:latest'])).toEqual(['link:*', 'link:count', 'link:latest']);
});

test('many words in one position are data, but a name keeps the pattern that it had', () => {
  const patterns = fresh();
  const words = 'ghijklm'.split('').flatMap((first) => 'nopqrst'.split('').map((second) => `page:${first}${second}`));
  expect(patterns.of(['page:views'])).toEqual(['page:views']);
  expect(new Set(patterns.of(words))).toEqual(new Set(['page:*']));
  expect(patterns.of(['page:views', 'page:about', 'queue:mail'])).toEqual(['page:views', 'page:*', 'queue:mail']);
});
