import { expect, test } from 'vitest';
import { serviceKind } from './service-kind.ts';

test.each([
  ['postgres:17-alpine', 'main', [], 'database'],
  ['docker.io/bitnami/redis@sha256:0a', 'main', [], 'database'],
  ['rabbitmq:3-management', 'main', [], 'queue'],
  ['nginx', 'main', ['http'], 'web'],
  ['python:3', 'keeper', ['redis'], 'database'],
  ['python:3', 'web', ['http', 'amqp'], 'queue'],
  ['python:3', 'user-db', ['http'], 'database'],
  ['python:3', 'queue', ['http'], 'queue'],
  ['python:3', 'webhooks', ['http'], null],
  ['python:3', 'db-2', [], 'database'],
  ['python:3', 'db-replica1', [], 'database'],
  ['python:3', 'db-backup', [], null],
  ['python:3', 'queue-worker', [], null],
  ['debian', 'db-exporter', ['http'], 'monitor'],
  ['prometheuscommunity/postgres-exporter', 'metrics', ['http'], 'monitor'],
  ['redis:8', 'sentinel-a', ['redis'], 'monitor'],
  ['mongo-express', 'main', ['http'], 'web'],
] as const)('image %s, named %s and serving %j, has the kind %s', (image, service, served, kind) => {
  expect(serviceKind({ image, service }, served)).toBe(kind);
});
