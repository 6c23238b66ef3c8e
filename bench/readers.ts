/**
 * The audit's readers on real servers with 200 tables, of which one is large. Each server is started from the PATH, with
 * its default memory settings. Arguments choose among them. Every count follows a doubled write, and must show it.
 */
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { hash } from 'node:crypto';
import { once } from 'node:events';
import { chownSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { freePort } from '#containers/shared/free-port.testing.ts';
import { probeServer, readerOf, readServer } from '#containers/compose/store-client/readers/read-server.ts';
import type { ServerScope } from '#protocol/store-reading.ts';
import { markOf } from '#core/compose/resilience/recording/reading.ts';
import { describe, logMachine, median, type Figures, type Options } from './measure.ts';
import { HOST, STORES, type Store, type Writer } from './readers/stores.ts';

const PREFIX = 'zqk7x2';
export const LARGE = 'orders';
const SMALL = 'receipts';
const [TABLES, SMALL_ROWS, BATCH_ROWS] = [200, 20, 5_000];
const ROUNDS = 3;
const START_TIMEOUT_MS = 120_000;
/** PostgreSQL and MySQL refuse to run as root. */
const USER = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : null;

export async function run(options: Options): Promise<Figures> {
  const figures: Figures = {};
  for (const name of options.files?.length ? options.files : Object.keys(STORES)) {
    const store = STORES[name] ?? assert.fail(`the servers are ${Object.keys(STORES).join(', ')}`);
    const times = await withServer(store, async (port, writer) => {
      await fill(writer, options.quick ? store.rows / 10 : store.rows);
      logMachine(options.say);
      return measure(store, port, writer);
    });
    for (const [figure, values] of times) {
      options.say(`${name} ${figure}: ${describe(values)} ms`);
      figures[`${name}_${figure}_ms`] = median(values);
    }
  }
  return figures;
}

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

/**
 * `search` reads every table, `count` and `last` the large one, after a fault and at the end. `small`
 * counts a small table, and `cold` has to connect for that.
 */
async function measure({ system, login, rows }: Store, port: number, writer: Writer): Promise<Map<string, number[]>> {
  const reader = await readerOf(system);
  const probe = await probeServer(reader, { system, address: HOST, port, logins: [login] });
  assert(probe.status === 'primary', JSON.stringify(probe));
  const server = { node: `${port}`, addresses: [HOST], port, login };
  const request = { system, store: server.node, server, home: probe.home, prefix: PREFIX };
  const [times, written] = [new Map<string, number[]>(), new Map<string, number[]>()];
  const read = async (figure: string, scope: ServerScope): Promise<number[] | undefined> => {
    const startMs = performance.now();
    const result = await readServer(reader, { ...request, scope });
    times.set(figure, [...(times.get(figure) ?? []), performance.now() - startMs]);
    assert(result.status === 'read' && result.unread.length === 0, JSON.stringify(result));
    return result.marks[0]?.serials.toSorted((a, b) => a - b);
  };
  const count = async (figure: string, table: string): Promise<void> => {
    const before = written.get(table) ?? [];
    const serial = before.length;
    written.set(table, [...before, serial, serial]);
    await writer.insert(table, rows + serial, [markOf(PREFIX, serial), markOf(PREFIX, serial)]);
    const marks = [system === 'redis' ? `${table}:*` : table];
    assert.deepEqual(await read(figure, { marks, numbers: [], isInterim: figure !== 'last' }), written.get(table));
  };
  await read('search', 'all');
  for (let round = 0; round < ROUNDS; round += 1) {
    await count('last', LARGE);
    await count('count', LARGE);
    reader.closeIdle();
    await count('cold', SMALL);
    await count('small', SMALL);
  }
  reader.closeIdle();
  return times;
}
