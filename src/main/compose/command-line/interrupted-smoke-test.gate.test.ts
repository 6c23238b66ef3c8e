/** The stage of a run in which the original is frozen, and the smoke test would reach it if it outlived the copy. */
import { afterAll, beforeAll, test } from 'vitest';
import { freePort } from '#containers/shared/free-port.testing.ts';
import { RUN_LIMIT_MS } from '../resilience/weak-project.testing.ts';
import { Notebook, SMOKE_TEST_RUNS } from './notebook.testing.ts';

const project = new Notebook(await freePort());

beforeAll(() => project.start(), RUN_LIMIT_MS);
afterAll(() => project.remove(), RUN_LIMIT_MS);

test.for(['SIGINT', 'SIGKILL'] as const)('%s while the smoke test runs', { timeout: RUN_LIMIT_MS }, (signal) =>
  project.expectHarmless(signal, SMOKE_TEST_RUNS, `${project.smoke} endless`),
);
