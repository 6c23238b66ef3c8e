/** Scenarios on real replicated stores without published ports. Each verdict has its negative control. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { readScenario } from '#core/shared/scenario/read-scenario.ts';
import { describeActual, describeExpected } from '#core/shared/scenario/result-text.ts';
import type { ScenarioResult } from '#core/shared/scenario/scenario-result.ts';
import { localClient } from '../command-line/panel-client.ts';
import { POSTGRES_WITH_STANDBY, StoreProject } from '../../compose/failover/store-project.testing.ts';
import { createPanel } from '../../app/panel/panel.ts';
import { runScenario } from './run-scenario.ts';

/** Runs a scenario on the project, ignoring the scenario's `open` section. The project keeps running. */
async function run(project: StoreProject, text: string): Promise<ScenarioResult> {
  const panel = await createPanel({ home: path.join(project.root, 'home'), host: 'web' });
  const client = localClient(panel.handlers);
  try {
    const scenario = { ...readScenario(text, 'test.yaml'), open: { project: project.name } };
    const signal = new AbortController().signal;
    return await runScenario(scenario, { client, folder: null, signal, onTimelineEntry: () => undefined });
  } finally {
    client.close();
    await panel.close();
  }
}

const unpassed = ({ judged }: ScenarioResult): string[] =>
  judged
    .filter(({ verdict }) => verdict !== 'pass')
    .map((check) => `${check.verdict}: ${describeExpected(check.expected)}: ${describeActual(check)}`);
const storeEvents = ({ timeline }: ScenarioResult) =>
  timeline.flatMap((entry) => (entry.kind === 'event' && 'store' in entry.body ? entry.body : []));

describe('Redis Sentinel', { tags: ['redis', 'docker'] }, () => {
  const project = new StoreProject();
  beforeAll(() => project.start('redis-sentinel'));
  afterAll(() => project.remove());

  test('the count of lost writes in the lesson matches what redis-cli finds', async () => {
    const lesson = path.resolve(import.meta.dirname, '../../../../examples/scenarios/redis-lost-writes.yaml');
    const result = await run(project, readFileSync(lesson, 'utf8'));
    expect(unpassed(result)).toEqual([]);
    const rejoin = storeEvents(result).findLast((event) => event.type === 'store-split-brain-ended');
    const countAll =
      "local n = 0 for _, key in ipairs(redis.call('KEYS', '*')) do n = n + redis.call('SCARD', key) end return n";
    const stored = Number(await project.exec(rejoin?.leader ?? '', 'redis-cli', 'EVAL', countAll, '0'));
    const { acknowledged = 0, lost = null, unknown = 0 } = result.guarantees[0]?.counts ?? {};
    expect(lost).toBeGreaterThan(0);
    expect(stored).toBeGreaterThanOrEqual(acknowledged - Number(lost));
    expect(stored).toBeLessThanOrEqual(acknowledged - Number(lost) + unknown);
    expect(await project.leftovers()).toBe('');
  });
});

describe('etcd', { tags: ['etcd', 'docker'] }, () => {
  const project = new StoreProject();
  beforeAll(() => project.start('etcd'));
  afterAll(() => project.remove());

  const register = (target: string, serializable: boolean) => `
    - name: serializable ${serializable}
      kind: register
      target: ${target}
      write: { request: POST /v3/kv/put, body: '{"key": "{key:base64}", "value": "{value:base64}"}' }
      read:
        request: POST /v3/kv/range
        body: '{"key": "{key:base64}", "serializable": ${serializable}}'
        value: kvs.0.value
        encoding: base64`;

  test('clients follow an election, and only serializable reads from the old leader are stale', async () => {
    const result = await run(
      project,
      `name: etcd
steps:
  - fault: { kind: partition, between: leader, and: rest, for: 20s }
  - wait: a leader is elected
  - wait: the old leader has rejoined
  - wait: the store is healthy
expect:
  settle: 1s
  guarantees:${register('http://leader', false)}
  broken:${register('[etcd-a:2379, etcd-b:2379, etcd-c:2379]', true)}`,
    );
    expect(unpassed(result)).toEqual([]);
    expect(storeEvents(result)).toContainEqual(expect.objectContaining({ type: 'store-leader-changed' }));
  });
});

describe('PostgreSQL with a standby', { tags: ['postgres', 'docker'] }, () => {
  const project = new StoreProject();
  beforeAll(() => project.start(POSTGRES_WITH_STANDBY));
  afterAll(() => project.remove());

  const rows = (name: string, target: string) => `
    - name: ${name}
      kind: set
      target: ${target}
      setup: CREATE TABLE IF NOT EXISTS ${name} (key text, value bigint)
      add: { request: "INSERT INTO ${name} VALUES ('it''s {key}', {value})" }
      read: { request: "SELECT value FROM ${name} WHERE key = 'it''s {key}'" }`;

  test('a lagging standby serves stale reads, and the primary does not', async () => {
    const result = await run(
      project,
      `name: PostgreSQL
open: { project: . }
steps: [{ fault: { kind: link, from: leader, to: follower, delay: 2s, one-way: true, for: 10s } }]
expect:
  settle: 5s
  guarantees:${rows('fresh', 'postgres://leader/postgres')}
  broken:${rows('stale', '[postgres://leader/postgres, postgres://follower/postgres]')}`,
    );
    expect(unpassed(result)).toEqual([]);
    const psql =
      'PGPASSWORD=s3cret $(ls /usr/lib/postgresql/*/bin/psql | tail -n 1) -h /tmp -p 5544 -U shop -d postgres';
    const stored = Number(await project.exec('primary', 'sh', '-c', `${psql} -Atc 'SELECT count(*) FROM fresh'`));
    const { acknowledged = 0, unknown = 0 } = result.guarantees[0]?.counts ?? {};
    expect(stored).toBeGreaterThanOrEqual(acknowledged);
    expect(stored).toBeLessThanOrEqual(acknowledged + unknown);
    expect(JSON.stringify(result)).not.toContain('s3cret');
  });

  test('no leader is elected, and a step on the missing leader is inconclusive', async () => {
    const pause = '{ fault: { kind: pause, nodes: leader, for: 10min } }';
    const waited = await run(project, `name: x\nsteps: [${pause}, { wait: a leader is elected, within: 3s }]`);
    expect(unpassed(waited)).toEqual(['fail: step 2: wait until a leader is elected: not within 3s']);
    const killed = await run(project, `name: x\nsteps: [${pause}, { kill: leader }]`);
    expect(unpassed(killed)).toEqual(['inconclusive: step 2: kill leader: PostgreSQL has no leader at the moment.']);
  });
});
