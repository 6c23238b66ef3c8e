import { expect, test } from 'vitest';
import { reachableUrl, readWebhookUrl } from './webhook-url.ts';

test('URLs are normalised, validated and rewritten for containers', () => {
  expect(readWebhookUrl('HTTP://LocalHost:6000/')).toEqual({ ok: true, url: 'http://localhost:6000' });
  expect(readWebhookUrl('http://h:80/w1/')).toEqual({ ok: true, url: 'http://h/w1' });
  for (const bad of [
    '',
    'localhost:6000',
    'ftp://h',
    'http://',
    'http://u:p@h',
    'http://h/?a',
    `http://${'h'.repeat(600)}`,
  ]) {
    expect(readWebhookUrl(bad).ok, bad).toBe(false);
  }
  expect(reachableUrl('http://localhost:6000', 'host.docker.internal')).toBe('http://host.docker.internal:6000');
  expect(reachableUrl('http://127.0.0.1:6000/w1', 'gate')).toBe('http://gate:6000/w1');
  expect(reachableUrl('http://[::1]:6000', 'gate')).toBe('http://gate:6000');
  expect(reachableUrl('http://10.0.0.7:6000', 'gate')).toBe('http://10.0.0.7:6000');
  expect(reachableUrl('http://localhost:6000', null)).toBe('http://localhost:6000');
});
