import { expect, test } from 'vitest';
import { checkedPathsOf, mayBeStore, webPortsOf } from './found-requests.ts';

function isProbed(name: string, image: string, port: number, protocol?: 'http' | 'redis'): boolean {
  const ports = [{ container: port, host: 40_000, protocol: 'tcp' as const }];
  const service = { service: name, image, ports, hostNetwork: false, interactive: false };
  return webPortsOf([{ node: name, service }], protocol ? [{ to: name, port, protocol }] : []).length > 0;
}

test('a port is not probed if its number, service, image, protocol or process suggests a store', () => {
  expect(isProbed('app', 'app', 7000)).toBe(true);
  expect(isProbed('feedback', 'postgrest/postgrest:v12', 3000, 'http')).toBe(true);
  expect(isProbed('app', 'app', 5432)).toBe(false);
  expect([isProbed('app', 'app', 5678), isProbed('app', 'n8nio/n8n', 5678)]).toEqual([false, true]);
  expect(isProbed('orders-db', 'app', 7000)).toBe(false);
  expect(isProbed('app', 'registry:5000/bitnami/redis:7', 7000)).toBe(false);
  expect(isProbed('app', 'app', 7000, 'redis')).toBe(false);
  expect(mayBeStore(7000, ['sh', 'redis-server'])).toBe(true);
  expect(mayBeStore(80, ['nginx', 'redis-server'])).toBe(false);
});

test.each(['shop-copy-41db07/8c1e2a90f3b4/node:24', 'shop-copy-a1f2e3/8c1db490f3b4/node', 'db.example.com/cache/web'])(
  'the path of the image %s does not make its service a store',
  (image) => expect(isProbed('app', image, 7000)).toBe(true),
);

test('a port gets the health paths of its own container, and of the services behind it', () => {
  const node = (name: string, healthPaths: string[], isPublished: boolean) => {
    const ports = isPublished ? [{ container: 80, host: 8080, protocol: 'tcp' as const }] : [];
    return {
      node: name,
      service: { service: name, image: '', hostNetwork: false, interactive: false, ports, healthPaths },
    };
  };
  const nodes = [node('app', ['/api/up', '/'], false), node('proxy', ['/ping'], true), node('admin', ['/other'], true)];
  expect(checkedPathsOf({ node: 'proxy' }, nodes)).toEqual(['/ping', '/api/up']);
});
