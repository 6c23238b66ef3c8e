import { expect, test } from 'vitest';
import { EMPTY_SNAPSHOT, type ClusterSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { resolveUrl } from './open-system.ts';

test('a service can be addressed by its container port or its published port', () => {
  const service = { service: 'web', ports: [{ container: 80, protocol: 'tcp', host: 8000 }] };
  const snapshot = { ...EMPTY_SNAPSHOT, nodes: [{ node: 'web', service }] } as unknown as ClusterSnapshot;
  for (const port of [80, 8000]) expect(resolveUrl(snapshot, `web:${port}/posts`)).toBe('http://127.0.0.1:8000/posts');
  expect(() => resolveUrl(snapshot, 'web:81/')).toThrow('web publishes no port 81');
});
