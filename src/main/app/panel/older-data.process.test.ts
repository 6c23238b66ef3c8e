/** Data that earlier releases wrote (scripts/generate/old-data.ts), opened by this one. */
import { spawn, type ChildProcessByStdio } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import type { Readable } from 'node:stream';
import { gunzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { olderArchives, unpackOlderData, type OlderResponses } from '#containers/cluster/older-data.testing.ts';
import type { Client } from '#contract/contract.ts';
import { readRecording } from '#contract/recording.ts';
import type { ClusterReport } from '../../shared/command-line/cluster-report.ts';
import { withPanel } from '../../shared/command-line/panel-client.ts';
import { pastEvents } from '../../shared/scenario/past-events.ts';

const root = path.resolve(import.meta.dirname, '../../../..');
const START_LIMIT_MS = 120_000;

test('every released commit has an archive', () => {
  const guide = readFileSync(path.join(root, 'docs/data-formats.md'), 'utf8');
  const released = [...guide.matchAll(/^\| \d+ \| ([0-9a-f]{7,}) \|/gm)].map(([, commit]) => commit);
  expect(olderArchives).toEqual(released.map((commit) => `e2e/old-data/${commit}.tgz`).sort());
});

describe.each(olderArchives)('%s', (archive) => {
  let folder = '';
  let expected: OlderResponses;
  beforeAll(() => {
    ({ folder, answers: expected } = unpackOlderData(archive));
  });
  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  test('its recording contains the steps of external programs', () => {
    const packed = readFileSync(path.join(folder, 'run.orrery'));
    const bodies = readRecording(gunzipSync(packed).toString()).items.flatMap((item) =>
      'events' in item ? item.events.map(({ body }) => body) : [],
    );
    const steps = bodies.flatMap((body) => (body.type === 'external-steps' ? body.steps : []));
    expect(steps).toContainEqual(expect.objectContaining({ external: 'webhook', step: 'register' }));
  });

  describe('its named cluster', () => {
    let up: ChildProcessByStdio<null, Readable, null>;
    let report: ClusterReport;
    const home = () => path.join(folder, 'home');
    const ask = <T>(use: (client: Client) => Promise<T>): Promise<T> => withPanel(home(), use);
    const get = (monitor: 'master' | 'headnode', target: string): Promise<Response> =>
      fetch(new URL(target, report.endpoints?.[monitor]));

    beforeAll(async () => {
      const args = ['up', '--engine', 'process', '--name', 'kept', '--workers', '2', '--datanodes', '3', '--json'];
      up = spawn(process.execPath, [path.join(root, 'scripts/orrery.mjs'), ...args], {
        env: { ...process.env, ORRERY_HOME: home() },
        stdio: ['ignore', 'pipe', 'inherit'],
      });
      const ended = once(up, 'exit').then(([code]) => Promise.reject(new Error(`it ended with ${code}`)));
      const [line] = (await Promise.race([once(up.stdout.setEncoding('utf8'), 'data'), ended])) as [string];
      report = JSON.parse(line) as ClusterReport;
    }, START_LIMIT_MS);
    afterAll(async () => {
      if (up.exitCode !== null) return;
      up.kill('SIGINT');
      await once(up, 'exit');
    });

    test('has every record', async () => {
      const found = [];
      for (const { key } of expected.records) {
        const response = await get('headnode', `/records/${encodeURIComponent(key)}`);
        const bytes = Buffer.from(await response.arrayBuffer());
        const [etag, type] = ['etag', 'content-type'].map((name) => response.headers.get(name));
        found.push({ key, etag, type, length: bytes.length, sha256: createHash('sha256').update(bytes).digest('hex') });
      }
      expect(found).toEqual(expected.records);
    });

    test('still has the pending tasks', async () => {
      const waiting = expected.tasks.filter(({ status }) => status === 'pending' || status === 'assigned');
      expect(waiting.length).toBeGreaterThan(10);
      for (const { id, payload } of waiting)
        expect(await (await get('master', `/tasks/${id}`)).json()).toMatchObject({ id, payload });
    });

    test('has the settings of master and panel, the weather and the load runs', async () => {
      const found = await ask(async (client) => ({
        detector: await client.call('detector.set', { monitor: 'master' }),
        headnodeDetector: await client.call('detector.set', { monitor: 'headnode' }),
        orders: await client.call('orders.set', {}),
        balancer: await client.call('balancer.set', {}),
        autoscaler: await client.call('autoscaler.set', {}),
        settings: await client.call('settings.read', undefined),
        weather: await client.call('weather.seen', undefined),
        runs: await client.call('load.list', undefined),
      }));
      const { commit: _, records: __, tasks: ___, batches: ____, autoscaler, ...rest } = expected;
      expect(found).toMatchObject({ ...rest, autoscaler: { settings: autoscaler.settings } });
    });

    test('has the steps of external programs in its journal', async () => {
      const events = await ask((client) => pastEvents(client, () => false));
      expect(events.map(({ body }) => body.type)).toContain('external-steps');
    });
  });
});
