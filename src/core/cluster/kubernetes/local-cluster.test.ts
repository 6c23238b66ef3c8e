import { expect, test } from 'vitest';
import { localCluster, registryProblem } from './local-cluster.ts';

test.each([
  ['minikube', 'https://192.168.49.2:8443', { tool: 'minikube', name: 'minikube' }],
  ['minikube', 'https://127.0.0.1:55000', { tool: 'minikube', name: 'minikube' }],
  ['kind-my-lab', 'https://127.0.0.1:41234', { tool: 'kind', name: 'my-lab' }],
  ['k3d-k3s-default', 'https://0.0.0.0:6550', { tool: 'k3d', name: 'k3s-default' }],
  ['docker-desktop', 'https://kubernetes.docker.internal:6443', { tool: 'docker-desktop', name: 'docker-desktop' }],
  ['minikube', 'https://kubernetes.example.com', null],
  ['kind-staging', 'https://10.1.2.3:6443', null],
  ['kind-staging', 'https://127.0.0.1.example.com', null],
  ['kind-staging', 'not a URL', null],
  // A tunnel to a remote cluster also has a loopback address.
  ['production', 'https://127.0.0.1:6443', null],
])('context %s at %s is %j', (name, server, expected) => {
  expect(localCluster({ name, server })).toEqual(expected);
});

test('a minikube profile of any name is known by its provider', () => {
  const context = { name: 'course', server: 'https://192.168.58.2:8443' };
  expect(localCluster({ ...context, provider: 'minikube.sigs.k8s.io' })).toEqual({ tool: 'minikube', name: 'course' });
  expect(localCluster(context)).toBeNull();
});

test('a registry has to name its host', () => {
  for (const text of ['localhost:5000', '127.0.0.1:5000', 'registry:5000', 'registry.example.com/team/lab-1/'])
    expect(registryProblem(text), text).toBeNull();
  for (const text of ['', 'team', 'team/lab', 'https://example.com', 'example.com/Team', 'example.com/a:1', '-a.b'])
    expect(registryProblem(text), text).not.toBeNull();
});
