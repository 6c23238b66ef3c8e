/** Starts a server from the PATH, with its default memory settings, and fills it with 200 tables, of which one is large. */
import { execFileSync, spawn } from 'node:child_process';
import { hash } from 'node:crypto';
import { once } from 'node:events';
import { chownSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { freePort } from '#containers/shared/free-port.testing.ts';
import type { Store, Writer } from './stores.ts';

export const LARGE = 'orders';
const SMALL = 'receipts';
const [TABLES, SMALL_ROWS, BATCH_ROWS] = [200, 20, 5_000];
const START_TIMEOUT_MS = 120_000;
/** PostgreSQL and MySQL refuse to run as root. */
const USER = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : null;

export async function withServer<Result>(store: Store, work: (port: number, writer: Writer) => Promise<Result>) {
  await using cleanUp = new AsyncDisposableStack();
  const [folder, port] = [mkdtempSync(path.join(tmpdir(), 'orrery-bench-')), await freePort()];
  cleanUp.defer(() => rmSync(folder, { recursive: true, force: true }));
  if (USER !== null) chownSync(folder, USER.uid, USER.gid);
  const commands = store.commands(folder, port).map((line) => line.split(' '));
  const [program = '', ...flags] = commands.pop() ?? [];
  for (const [tool = '', ...args] of commands) execFileSync(tool, args, { ...USER, cwd: folder, stdio: 'pipe' });
  const server = spawn(program, flags, { ...USER, cwd: folder, stdio: 'ignore' });
  await once(server, 'spawn');
  const exited = once(server, 'exit');
  cleanUp.defer(async () => {
    server.kill();
    await exited;
  });
  for (const endMs = Date.now() + START_TIMEOUT_MS; Date.now() < endMs && server.exitCode === null; await delay(200)) {
    const writer = await store.connect(port).catch(() => null);
    if (writer === null) continue;
    cleanUp.defer(() => writer.close());
    return await work(port, writer);
  }
  throw new Error(`${program} did not start`);
}

export async function fill(writer: Writer, rows: number): Promise<void> {
  const notes = (first: number, length: number) =>
    Array.from({ length }, (_, index) => `Leave it at the door, code ${hash('sha1', `${first + index}`, 'base64')}`);
  const others = Array.from({ length: TABLES - 2 }, (_, index) => `other_${index}`);
  for (const table of [SMALL, ...others]) await writer.insert(table, 0, notes(0, SMALL_ROWS));
  for (let id = 0; id < rows; id += BATCH_ROWS)
    await writer.insert(LARGE, id, notes(id, Math.min(BATCH_ROWS, rows - id)));
}
