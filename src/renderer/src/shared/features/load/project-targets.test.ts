import { expect, test } from 'vitest';
import type { ServicePort } from '#core/shared/services/project.ts';
import { FIRST_DRAFT, readDraft } from './draft.ts';
import { fitToProject, portTargets } from './project-targets.ts';

const service = (node: string, ports: ServicePort[]) => ({
  node,
  service: { service: node, image: 'python:3', hostNetwork: false, interactive: false, ports },
});

test('every published TCP port is a target, named by its service', () => {
  const nodes = [
    service('web', [{ container: 8000, protocol: 'tcp', host: 32_774 }]),
    service('store', []),
    service('queue', [
      { container: 5672, protocol: 'tcp', host: 5672 },
      { container: 15_672, protocol: 'tcp', host: 8081 },
      { container: 53, protocol: 'udp', host: 5353 },
    ]),
  ];
  expect(portTargets(nodes)).toEqual([
    { url: 'http://localhost:32774/', label: 'web: localhost:32774' },
    { url: 'http://localhost:5672/', label: 'queue 5672: localhost:5672' },
    { url: 'http://localhost:8081/', label: 'queue 15672: localhost:8081' },
  ]);
});

test('a task draft is pointed at the first port, and an HTTP draft keeps its URL', () => {
  const targets = [{ url: 'http://localhost:32774/', label: 'web' }];
  const { plan } = readDraft(fitToProject(FIRST_DRAFT, targets), 'seed');
  expect(plan?.target).toMatchObject({ kind: 'http', url: 'http://localhost:32774/' });
  const chosen = { ...FIRST_DRAFT, target: 'http' as const, url: 'http://localhost:9/' };
  expect(fitToProject(chosen, targets)).toBe(chosen);
  expect(fitToProject(FIRST_DRAFT, [])).toMatchObject({ target: 'http', url: FIRST_DRAFT.url });
});
