import { expect, test } from 'vitest';
import { isForbiddenLiteral, isOwnNode, isProgramAddress } from './webhook-address.ts';
import { reachableUrl, readWebhookUrl } from './webhook-url.ts';

test.each([
  ['127.0.0.1', true],
  ['172.17.0.1', true],
  ['192.168.1.20', true],
  ['10.1.2.3', true],
  ['::1', true],
  ['fd12:3456::7', true],
  ['::ffff:192.168.1.20', true],
  ['169.254.169.254', false],
  ['::ffff:169.254.169.254', false],
  ['::ffff:a9fe:a9fe', false],
  ['fd00:ec2::254', false],
  ['100.100.100.200', false],
  ['fe80::1', false],
  ['0.0.0.0', false],
  ['::', false],
  ['224.0.0.1', false],
  ['255.255.255.255', false],
  ['198.51.100.7', true],
  ['::ffff:198.51.100.7', true],
  ['93.184.216.34', false],
  ['2606:2800:220:1::1', false],
  ['evil.test', false],
])('a worker at %s is allowed: %s', (address, expected) => {
  expect(isProgramAddress(address, ['198.51.100.7'])).toBe(expected);
});

test.each([
  ['http://worker-1:7401', true],
  ['http://worker-1:6000', true],
  ['http://localhost:7400', true],
  ['http://127.0.0.1:7400/health', true],
  ['http://127.0.0.1:6000', false],
  ['http://my-container:7401', false],
])('%s is a node of the cluster: %s', (url, expected) => {
  expect(isOwnNode(url, ['worker-1:7401', '127.0.0.1:7400'])).toBe(expected);
});

test('an address is normalised before it is checked or called', () => {
  for (const text of ['http://2852039166', 'http://0xa9fea9fe/', 'http://169.254.43518', 'http://169.254.169.254:80']) {
    const read = readWebhookUrl(text);
    expect(read.ok && isProgramAddress(new URL(read.url).hostname, []), text).toBe(false);
  }
  expect(reachableUrl('http://0.0.0.0:6000', null)).toBe('http://127.0.0.1:6000');
});

test.each([
  ['http://169.254.169.254', true],
  ['http://93.184.216.34', true],
  ['http://2852039166', true],
  ['http://[fd00:ec2::254]:80', true],
  ['http://[::1]:6000', false],
  ['http://192.168.1.20:6000', false],
  ['http://my-container:6000', false],
])('%s is rejected before any call: %s', (url, expected) => {
  expect(isForbiddenLiteral(url, (address) => isProgramAddress(address, []))).toBe(expected);
});
