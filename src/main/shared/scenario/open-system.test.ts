import { expect, test } from 'vitest';
import { targetOf } from '#core/shared/scenario/scenario-schema.ts';
import { EMPTY_SNAPSHOT, type ClusterSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { resolveUrl } from './open-system.ts';

test('a service can be addressed by its container port or its published port', () => {
  const service = { service: 'web', ports: [{ container: 80, protocol: 'tcp', host: 8000 }] };
  const snapshot = { ...EMPTY_SNAPSHOT, nodes: [{ node: 'web', service }] } as unknown as ClusterSnapshot;
  for (const port of [80, 8000]) expect(resolveUrl(snapshot, `web:${port}/posts`)).toBe('http://127.0.0.1:8000/posts');
  expect(() => resolveUrl(snapshot, 'web:81/')).toThrow('web publishes no port 81');
});

test.each(['web:80/a', 'localhost:8000/a', 'http://127.0.0.1:8000/a', 'http://web:80/a'])(
  'a load on %s reaches the copy, and not the original',
  (target) => {
    const service = { service: 'web', ports: [{ container: 80, protocol: 'tcp', host: 41_000, original: 8000 }] };
    const snapshot = { ...EMPTY_SNAPSHOT, nodes: [{ node: 'web', service }] } as unknown as ClusterSnapshot;
    const resolved = targetOf({ target, method: 'post', headers: {} }, (address) => resolveUrl(snapshot, address));
    expect(resolved).toMatchObject({ url: expect.stringMatching(/^http:\/\/(?:localhost|127\.0\.0\.1):41000\/a$/) });
  },
);
