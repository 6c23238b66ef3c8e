import { beforeEach, expect, test, vi } from 'vitest';
import { withEngines } from '../../app/panel/panel-engines.ts';
import { variablesOf } from '../kubernetes/saved-choice.ts';
import { testNamespace } from '../kubernetes/test-cluster.testing.ts';
import { callAt, testFilesAndRetries, testSaves } from './functions.cases.ts';
import { Lab } from './lab.testing.ts';

beforeEach(async () => {
  const { kubeconfig, target } = await testNamespace();
  for (const [name, value] of Object.entries({ KUBECONFIG: kubeconfig, ...variablesOf(target) }))
    vi.stubEnv(name, value);
  return () => vi.unstubAllEnvs();
});

testFilesAndRetries('kubernetes');
testSaves('kubernetes', '1', 2);

test("a function's own image is delivered, and its worker can be killed", async () => {
  const lab = new Lab('kubernetes', { 'f.mjs': 'export default () => process.env.GREETING' });
  const own = await withEngines(lab.home, async (engineFor) => (await engineFor('docker')).prepare(() => undefined));
  lab.write({ Dockerfile: `FROM ${own}\nENV GREETING=hello\n` });
  const { master } = await lab.up('--function f.mjs --workers 1');
  expect(await callAt(master, 'f', null)).toMatchObject({ result: 'hello' });
  expect(await lab.orrery('kill worker-1')).toMatchObject({ code: 0 });
  expect((await lab.snapshot()).nodes.find(({ node }) => node === 'worker-1')?.tombstone?.exitCode).toBe(137);
});
