/** The copier: fills the volumes of a sandbox from read-only mounts of a project's data. Its argument is the job. */
import fs from 'node:fs';
import { networkInterfaces } from 'node:os';
import { COPIER_FOLDERS, SINGLE_FILE, type CopierJob, type CopierResults } from '../../shared/protocol/copier.ts';
import { readSockets } from '../tap/proc-net.ts';
import { ownPorts, socketTable } from '../tap/socket-table.ts';
import { saveKeys } from './save-keys.ts';
import { copyTree, measureTree, syncTree } from './trees.ts';

function mountedTrees(): { from: Buffer; to: Buffer; stats: fs.Stats }[] {
  const count = fs.existsSync(COPIER_FOLDERS.from) ? fs.readdirSync(COPIER_FOLDERS.from).length : 0;
  return Array.from({ length: count }, (_, index) => {
    const [from, volume] = [`${COPIER_FOLDERS.from}/${index}`, `${COPIER_FOLDERS.to}/${index}`];
    const stats = fs.statSync(from);
    return { from: Buffer.from(from), to: Buffer.from(stats.isFile() ? `${volume}/${SINGLE_FILE}` : volume), stats };
  });
}

function sockets(): CopierResults['sockets'] {
  const rows = readSockets();
  const [{ listeners, connections }, loopbackOnly] = [socketTable(rows), ownPorts(rows)];
  return {
    listening: listeners.flatMap(({ transport, port }) =>
      transport === 'tcp' && !loopbackOnly.includes(port) ? port : [],
    ),
    called: connections.flatMap(({ direction, peer, port }) => (direction === 'out' ? { peer, port } : [])),
    clients: connections.flatMap(({ direction, peer, port }) => (direction === 'in' ? { peer, port } : [])),
  };
}

function interfaces(): CopierResults['interfaces'] {
  const pairs = Object.entries(networkInterfaces()).flatMap(([name, addresses = []]) =>
    addresses.flatMap(({ family, internal, address }) =>
      family === 'IPv4' && !internal ? [[name, address] as const] : [],
    ),
  );
  return { addresses: Object.fromEntries(pairs) };
}

async function run(job: CopierJob): Promise<CopierResults[keyof CopierResults]> {
  if (job.kind === 'sockets') return sockets();
  if (job.kind === 'interfaces') return interfaces();
  if (job.kind === 'save-keys') return { isSaved: await saveKeys(sockets().listening, job.passwords) };
  const trees = mountedTrees();
  if (job.kind === 'measure') {
    const { bavail, bsize } = fs.statfsSync(COPIER_FOLDERS.to);
    const sources = trees.map(({ from, stats }) => ({
      bytes: measureTree(from),
      kind: stats.isDirectory() ? ('folder' as const) : stats.isFile() ? ('file' as const) : ('special' as const),
    }));
    return { sources, freeBytes: bavail * bsize };
  }
  if (job.kind === 'root') {
    for (const { to, stats } of trees) {
      fs.chownSync(to, stats.uid, stats.gid);
      fs.chmodSync(to, stats.mode);
    }
    return {};
  }
  const startedMs = Date.now();
  const changed = trees.map(({ from, to }, index) => {
    const options = { isShared: job.shared.includes(index), links: new Map<string, Buffer>() };
    if (job.kind === 'sync')
      return [...syncTree(from, to, { ...options, ...job.last })].map((file) => file.subarray(from.length).toString());
    copyTree(from, to, options);
    return [];
  });
  return { times: { sinceMs: startedMs, copiedAtMs: Date.now() }, changed };
}

try {
  process.stdout.write(`${JSON.stringify(await run(JSON.parse(process.argv[2] ?? '') as CopierJob))}\n`);
} catch (error) {
  process.stderr.write(`${error instanceof Error ? error.message : error}\n`);
  process.exitCode = 1;
}
