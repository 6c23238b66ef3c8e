/**
 * Copies a sandbox's data, against `cp -a` of the same folder: 1 GB in the shape of a database, and 100,000 source files.
 * The copier's time includes the start of its container. Neither side waits for a flush. Needs Docker on the disk of the
 * temporary folder, and arguments choose among the shapes.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { findEngine } from '#main/app/find-engine.ts';
import { copyEngine, type CopyEngine } from '#main/compose/sandbox/copy/copy-engine.ts';
import { shareCache } from '#main/shared/engine/shared-cache.testing.ts';
import { findBundlesFolder } from '#main/shared/own-files.ts';
import { describe, interleaved, logMachine, median, type Figures, type Options } from './measure.ts';

/** Numbers of files, each with their size in bytes. */
const SHAPES: Record<string, [count: number, bytes: number][]> = {
  gigabyte: [
    [60, 16_000_000],
    [2_000, 20_000],
  ],
  small_files: [[100_000, 2_000]],
};
const FILES_PER_FOLDER = 50;
/** A virtual machine may return freed memory to its host within seconds. A copy that reuses it before is twice as fast. */
const COOL_DOWN_MS = 5_000;

export async function run({ quick, say, files = [] }: Options): Promise<Figures> {
  await using cleanUp = new AsyncDisposableStack();
  const root = mkdtempSync(path.join(tmpdir(), 'orrery-bench-'));
  cleanUp.defer(() => rmSync(root, { recursive: true, force: true }));
  shareCache(root);
  const engine = await findEngine('docker', { home: root, bundlesFolder: findBundlesFolder() });
  cleanUp.defer(() => engine.close());
  await engine.prepare(() => undefined);
  logMachine(say);
  const figures: Figures = {};
  for (const name of files.length > 0 ? files : Object.keys(SHAPES)) {
    const shape = SHAPES[name] ?? assert.fail(`the shapes are ${Object.keys(SHAPES).join(', ')}`);
    const source = path.join(root, name);
    fill(source, shape);
    const { a, b } = await interleaved(
      quick ? 1 : 5,
      () => withCopier(copyEngine(engine), source),
      () => withCp(source),
    );
    say(`${name}: ${describe(a)} ms; cp -a: ${describe(b)} ms`);
    Object.assign(figures, { [`${name}_ms`]: median(a), [`${name}_vs_cp`]: median(a) / median(b) });
    rmSync(source, { recursive: true });
  }
  return figures;
}

function fill(source: string, shape: (typeof SHAPES)[string]): void {
  for (const [count, bytes] of shape)
    for (let file = 0; file < count; file += 1) {
      const folder = path.join(source, `${bytes}-${Math.floor(file / FILES_PER_FOLDER)}`);
      mkdirSync(folder, { recursive: true });
      writeFileSync(path.join(folder, String(file)), randomBytes(bytes));
    }
}

/** Earlier writes are flushed first, so that neither side waits for the other's. */
async function timed(work: () => unknown): Promise<number> {
  execFileSync('sync');
  await delay(COOL_DOWN_MS);
  const startedMs = performance.now();
  await work();
  return performance.now() - startedMs;
}

async function withCp(source: string): Promise<number> {
  const ms = await timed(() => execFileSync('cp', ['-a', source, `${source}-cp`]));
  rmSync(`${source}-cp`, { recursive: true });
  return ms;
}

async function withCopier({ copies, copier }: CopyEngine, source: string): Promise<number> {
  await using cleanUp = new AsyncDisposableStack();
  const copy = { name: `bench-copy-${randomBytes(3).toString('hex')}`, original: 'bench' };
  const keeper = await copies.keep(copy, 'test');
  cleanUp.defer(() => copies.removeData(copy).finally(() => keeper.close()));
  await copies.createVolume(copy, copy.name);
  const { signal } = new AbortController();
  const folder = { kind: 'folder', source } as const;
  const { promise: removed, resolve: onRemoval } = Promise.withResolvers<void>();
  const ms = await timed(() =>
    copier({ kind: 'copy', shared: [] }, { sources: [{ ...folder, name: copy.name }], signal, onRemoval }),
  );
  await removed;
  const { sources } = await copier(
    { kind: 'measure' },
    { sources: [folder, { kind: 'volume', source: copy.name }], signal },
  );
  const [from = 0, to = 0] = sources.map(({ bytes }) => bytes);
  assert.ok(Math.abs(to / from - 1) < 0.05, `${to} of ${from} bytes were copied`);
  return ms;
}
