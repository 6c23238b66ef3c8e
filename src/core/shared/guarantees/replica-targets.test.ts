import { expect, test } from 'vitest';
import type { NodeSnapshot } from '../state/cluster-snapshot.ts';
import { withReplicas } from './replica-targets.ts';

const nodes = ['api', 'api-2', 'api-3', 'api-4', 'api-run-1a2b'].map((node, index) => ({
  node,
  engineState: node === 'api-4' ? 'exited' : 'running',
  service: { service: 'api', ports: [{ container: 80, host: 30_000 + index }] },
})) as NodeSnapshot[];

test.each([
  [['api:80'], ['api:80', 'api-2:80', 'api-3:80']],
  [['redis://api:api@api/api'], ['redis://api:api@api/api', 'redis://api:api@api-2/api', 'redis://api:api@api-3/api']],
])('%j reaches every running replica', (targets, expanded) => {
  expect(withReplicas({ nodes }, targets)).toEqual(expanded);
});

test.each([[['api-2:80']], [['api:80', 'api-3:80']], [['api:30000']], [['master']]])(
  '%j is taken literally',
  (targets) => {
    expect(withReplicas({ nodes }, targets)).toEqual(targets);
  },
);
