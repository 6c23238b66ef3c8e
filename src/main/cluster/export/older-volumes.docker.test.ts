/** Runs this release's exported Compose files on volumes that an earlier release wrote. */
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { globSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import os from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { freePort } from '#containers/shared/free-port.testing.ts';
import { olderArchives, unpackOlderData } from '#containers/cluster/older-data.testing.ts';
import { findComposeTool, type ComposeTool } from '../../compose/project/compose-tool.ts';
import { dockerTestEngine, type DockerTestEngine } from '../../shared/engine/docker/docker-engine.testing.ts';
import { exportCluster } from './export-cluster.ts';
import { WAIT_TIMEOUT_MS } from '#scripts/test/timeouts.ts';

const run = promisify(execFile);
/** User id of the nodes in the image; none runs as root. */
const NODE_USER = 10_001;
/** Containers start in no fixed order. */
const AWAIT = { timeout: WAIT_TIMEOUT_MS, interval: 500 };
let own: DockerTestEngine;
let tool: ComposeTool;
let folder = '';

beforeAll(async () => {
  own = await dockerTestEngine();
  tool = await findComposeTool();
  folder = await mkdtemp(path.join(os.tmpdir(), 'orrery-older-volumes-'));
});
afterAll(async () => {
  await own.end();
  await rm(folder, { recursive: true, force: true });
});

test.each(olderArchives)('%s: keeps every record and the pending tasks', async (archive) => {
  const { folder: older, answers } = unpackOlderData(archive);
  const ports = { master: await freePort(), headnode: await freePort() };
  const project = `orrery-older-${own.unique}`;
  const env = {
    ORRERY_MASTER_PORT: String(ports.master),
    ORRERY_HEADNODE_PORT: String(ports.headnode),
    // Any free port.
    ORRERY_SALAD_PORT: '0',
    ORRERY_SHARED_PORT: '0',
    ORRERY_LINES_PORT: '0',
  };
  const compose = (...args: string[]) => tool.run({ folder, files: [] }, args, { project, env });
  const docker = () => Promise.resolve(own.engine);
  const options = { docker, running: null, settings: () => Promise.resolve({}) };
  for (const { name, text } of await exportCluster({ format: 'compose', workers: 1, datanodes: 3 }, options))
    await writeFile(path.join(folder, name), text.replace('name: orrery-lab', `name: ${project}`));
  try {
    await compose('create');
    for (const volume of globSync('home/volumes/*/*/', { cwd: older }))
      await fillVolume(path.join(older, volume), project);
    await compose('up', '-d');
    const read = async (key: string) => {
      const response = await fetch(`http://127.0.0.1:${ports.headnode}/records/${encodeURIComponent(key)}`);
      const bytes = await response.bytes();
      const [etag, type] = ['etag', 'content-type'].map((name) => response.headers.get(name));
      return { key, etag, type, length: bytes.length, sha256: createHash('sha256').update(bytes).digest('hex') };
    };
    await vi.waitFor(async () => {
      const found = await Promise.all(answers.records.map(({ key }) => read(key)));
      expect(found).toEqual(answers.records);
    }, AWAIT);
    const waiting = answers.tasks.filter(({ status }) => status === 'pending');
    const task = async (id: string) => (await fetch(`http://127.0.0.1:${ports.master}/tasks/${id}`)).json();
    for (const { id, payload } of waiting)
      await vi.waitFor(async () => expect(await task(id)).toMatchObject({ id, payload }), AWAIT);
  } finally {
    await compose('down', '-v');
    await rm(older, { recursive: true, force: true });
  }
});

/** Copies a folder's contents into the volume of the service with the same name. */
async function fillVolume(from: string, project: string): Promise<void> {
  const labels = [`project=${project}`, `service=${path.basename(from)}`];
  const filters = labels.flatMap((label) => ['--filter', `label=com.docker.compose.${label}`]);
  const { stdout } = await run('docker', ['ps', '-aq', ...filters]);
  const pack = `tar -C "$0" --owner=${NODE_USER} --group=${NODE_USER} -c . | docker cp - "$1:/data"`;
  await run('sh', ['-c', pack, from, stdout.trim()]);
}
