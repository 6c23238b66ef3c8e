import { PersistentVolumeClaim, Pod, Service } from 'kubernetes-models/v1';
import { expect, test } from 'vitest';
import { ROLES } from '#protocol/roles.ts';
import { NODE_LIMITS } from '../../shared/state/node-limits.ts';
import { claimSpec, podSpec, serviceSpec, type PodOptions, type PodSpec } from './pod.ts';

const podOf = (change: Partial<PodOptions>): PodSpec =>
  podSpec({
    role: 'datanode',
    image: 'orrery:1',
    env: {},
    limits: NODE_LIMITS.datanode,
    peers: { role: 'datanode' },
    supervisor: 'orrery',
    ...change,
  });
const variablesOf = (change: Partial<PodOptions>) =>
  Object.fromEntries(podOf(change).containers[0].env.map(({ name, ...source }) => [name, source]));

test.each(ROLES)('the objects of a %s match their schemas', (role) => {
  for (const supervisor of ['kubernetes', 'orrery'] as const)
    expect(() => new Pod({ spec: podOf({ role, supervisor, claim: 'data-1' }) }).validate()).not.toThrow();
  expect(() => new Service({ spec: serviceSpec(role, { role }) }).validate()).not.toThrow();
  expect(() => new PersistentVolumeClaim({ spec: claimSpec() }).validate()).not.toThrow();
});

test('Kubernetes neither probes nor restarts a pod that Orrery supervises', () => {
  const pod = podOf({ supervisor: 'orrery' });
  expect(pod).toMatchObject({ restartPolicy: 'Never', shareProcessNamespace: true });
  expect(JSON.stringify(pod)).not.toContain('Probe');
  expect(podOf({ supervisor: 'kubernetes' }).containers[0]).toHaveProperty('livenessProbe');
});

test('only a stateful role mounts its claim', () => {
  expect(podOf({ claim: 'data-1' }).volumes).toContainEqual({
    name: 'data',
    persistentVolumeClaim: { claimName: 'data-1' },
  });
  expect(JSON.stringify(podOf({ role: 'worker', claim: 'data-1' }))).not.toContain('data-1');
});

test("a datanode announces its pod's address, and its machine is its failure domain", () => {
  expect(variablesOf({ env: { ORRERY_FAILURE_DOMAIN: 'home' } })).toMatchObject({
    ORRERY_HOST: { valueFrom: { fieldRef: { fieldPath: 'status.podIP' } } },
    ORRERY_FAILURE_DOMAIN: { valueFrom: { fieldRef: { fieldPath: 'spec.nodeName' } } },
  });
});

test("a Service's name with the pod's namespace is allowed, beside the user's hosts", () => {
  const variables = variablesOf({ role: 'master', service: 'master', env: { ORRERY_ALLOWED_HOSTS: 'lab.example' } });
  expect(variables['ORRERY_ALLOWED_HOSTS']).toEqual({ value: 'master.$(POD_NAMESPACE),lab.example' });
  // Kubernetes expands only variables that are defined earlier.
  const names = Object.keys(variables);
  expect(names.slice(0, names.indexOf('ORRERY_ALLOWED_HOSTS'))).toContain('POD_NAMESPACE');
});

test('a literal value is not expanded', () => {
  expect(variablesOf({ env: { https_proxy: 'http://a:$(b)$$@proxy' } })['https_proxy']).toEqual({
    value: 'http://a:$$(b)$$$$@proxy',
  });
});
