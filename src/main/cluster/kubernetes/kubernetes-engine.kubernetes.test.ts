/** The shared engine test cases, with the `edit` role under the `restricted` policy. */
import { afterAll, beforeAll } from 'vitest';
import { freePort } from '#containers/shared/free-port.testing.ts';
import { engineCases } from '../../shared/engine/engine.cases.ts';
import { stubEngine, type StubEngine } from './stub-engine.testing.ts';
import { testNamespace } from './test-cluster.testing.ts';

let stub: StubEngine;
beforeAll(async () => {
  stub = await stubEngine(await testNamespace());
});
afterAll(() => stub.end());

engineCases({
  name: 'Kubernetes',
  title: /^Kubernetes 1\.\d+\.\d+.* \(context test, namespace test-\w+\)$/,
  engine: () => stub.engine,
  real: true,
  freePort,
  // The only exception: the log API has one stream.
  mergesStreams: true,
});
