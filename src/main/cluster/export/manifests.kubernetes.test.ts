/**
 * An exported cluster runs on a real Kubernetes with two machines, under the `restricted` policy.
 * @module-tag postgres
 */
import { execFile } from 'node:child_process';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import os from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { PROGRAM_POLL } from '#scripts/test/timeouts.ts';
import type { RecordListResponse } from '#containers/cluster/protocol/records.ts';
import { POSTGRES } from '#core/cluster/export/exported-cluster.ts';
import { fakePorts, RunningCommand } from '../../app/command-line/command-line.testing.ts';
import { dockerTestEngine, type DockerTestEngine } from '../../shared/engine/docker/docker-engine.testing.ts';
import { deliverImage } from '../kubernetes/image-delivery.ts';
import { testNamespace, type TestNamespace } from '../kubernetes/test-cluster.testing.ts';
import { exportCluster } from './export-cluster.ts';
import { buildPostgresImage, CITIES_QUERY } from './postgres-image.testing.ts';

/** With two machines, five datanodes are the fewest of which three share one. */
const DATANODES = 5;
const RECORDS = 200;
let own: DockerTestEngine;
let space: TestNamespace;
let folder = '';
let images = { orrery: '', postgres: '' };

beforeAll(async () => {
  [own, space] = await Promise.all([dockerTestEngine(), testNamespace()]);
  folder = await mkdtemp(path.join(os.tmpdir(), 'orrery-export-'));
  const context = { name: 'test', server: space.server.href };
  const deliver = (image: string | null) =>
    deliverImage({ image: image ?? '', context, registry: space.target.registry });
  const [orrery, postgres] = await Promise.all([
    own.engine.prepare(() => undefined).then(deliver),
    buildPostgresImage(`orrery-test-postgres:${own.unique}`).then(deliver),
  ]);
  images = { orrery, postgres };
});

afterAll(async () => {
  await space.kubectl('delete', 'namespace', space.target.namespace, '--wait=false');
  await promisify(execFile)('docker', ['rmi', `orrery-test-postgres:${own.unique}`]);
  // The engine has only built the image, so it has nothing to clean.
  await own.engine.close();
  for (const one of [folder, own.home]) await rm(one, { recursive: true });
});

/** Runs `orrery export` into a subfolder, and resolves to the manifests' file. */
async function exportTo(name: string, workers: number): Promise<string> {
  const out = path.join(folder, name);
  const settings = async () => ({ ORRERY_WEATHER_SOURCE: 'demo' });
  const ports = fakePorts(folder);
  ports.exportCluster = (request) =>
    exportCluster(request, { docker: async () => own.engine, running: null, settings });
  const counts = ['--workers', String(workers), '--datanodes', String(DATANODES)];
  const args = ['export', 'kubernetes', '--out', out, '--force', '--postgres', '--image', images.orrery, ...counts];
  expect(await new RunningCommand(args, ports).ended).toMatchObject({ code: 0, err: '' });
  const file = path.join(out, 'orrery.yaml');
  await writeFile(file, (await readFile(file, 'utf8')).replace(POSTGRES.image, images.postgres));
  return file;
}

/** The path at which the API server forwards a request to the master. */
const viaApi = (route: string): string =>
  `/api/v1/namespaces/${space.target.namespace}/services/master:http/proxy${route}`;
const get = (route: string): Promise<string> => space.kubectl('get', '--raw', viaApi(route));
const listRecords = async (): Promise<RecordListResponse['records']> =>
  (JSON.parse(await get('/records?prefix=key-&limit=1000')) as RecordListResponse).records;

async function pods(role: string): Promise<{ name: string; machine: string; isReady: boolean }[]> {
  const columns = 'custom-columns=A:metadata.name,B:spec.nodeName,C:status.containerStatuses[0].ready';
  const rows = await space.kubectl('get', 'pods', '-l', `dev.orrery.role=${role}`, '--no-headers', '-o', columns);
  return rows.split('\n').map((row) => {
    const [name = '', machine = '', ready] = row.split(/ +/);
    return { name, machine, isReady: ready === 'true' };
  });
}
const readyCount = async (role: string): Promise<number> => (await pods(role)).filter((pod) => pod.isReady).length;

test('starts, and places no record on one machine alone', async () => {
  await space.kubectl('apply', '-f', await exportTo('first', 1));
  await expect.poll(() => readyCount('datanode'), PROGRAM_POLL).toBe(DATANODES);
  const body = path.join(folder, 'records.json');
  const records = Array.from({ length: RECORDS }, (_, at) => ({ key: `key-${at}`, value: at }));
  await writeFile(body, JSON.stringify({ records }));
  const writeAndList = () => space.kubectl('create', '--raw', viaApi('/records'), '-f', body).then(listRecords);
  await expect.poll(writeAndList, PROGRAM_POLL).toHaveLength(RECORDS);
  const machines = new Map((await pods('datanode')).map(({ name, machine }) => [name, machine]));
  const onOneMachine = async () =>
    (await listRecords()).filter(({ replicas }) => new Set(replicas.map((node) => machines.get(node))).size < 2);
  await expect.poll(onOneMachine, PROGRAM_POLL).toEqual([]);
});

test("the master accepts its Service's name with the namespace, but not with a public suffix", async () => {
  const script = `for (const host of process.argv.slice(1))
    http.get('http://master:5000/health', { headers: { host }, agent: false }, (r) => console.log(host, r.resume().statusCode))`;
  const name = `master.${space.target.namespace}`;
  const output = await space.kubectl('exec', 'headnode-0', '--', 'node', '-e', script, name, 'master.com');
  expect(output.split('\n').toSorted()).toEqual(['master.com 403', `${name} 200`]);
});

test('a weather lookup is stored in PostgreSQL', async () => {
  await expect.poll(() => get('/weather?city=Paris'), PROGRAM_POLL).toContain('temperature_c');
  await expect.poll(() => space.kubectl('exec', 'postgres-0', '--', ...CITIES_QUERY), PROGRAM_POLL).toBe('Paris');
});

test('a new pod joins after another export, even after one with a different secret', async () => {
  await space.kubectl('apply', '-f', await exportTo('first', 1));
  await expect(space.kubectl('apply', '-f', await exportTo('second', 2))).rejects.toThrow(/Secret.*immutable/);
  await expect.poll(() => get('/health'), PROGRAM_POLL).toContain('"ready":2');
});

test('stranded shards are reported, and return with their datanodes', async () => {
  await space.kubectl('scale', 'statefulset/datanode', '--replicas=1');
  await expect
    .poll(() => space.kubectl('logs', 'headnode-0'), PROGRAM_POLL)
    .toMatch(/shards are stranded.*datanode-[1-4]/);
  await expect.poll(() => pods('datanode'), PROGRAM_POLL).toMatchObject([{ name: 'datanode-0', isReady: false }]);
  await space.kubectl('scale', 'statefulset/datanode', `--replicas=${DATANODES}`);
  await expect.poll(() => readyCount('datanode'), PROGRAM_POLL).toBe(DATANODES);
  await expect.poll(listRecords, PROGRAM_POLL).toHaveLength(RECORDS);
});
