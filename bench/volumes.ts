/** The sandbox's tracking of SQLite and of files, in a small and in a large volume. Linux only. */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import koffi from 'koffi';
import { kernelOf } from '#containers/compose/file-client/kernel.ts';
import { Volumes } from '#containers/compose/file-client/volumes.ts';
import { describe, interleaved, logMachine, median, type Figures, type Options } from './measure.ts';

const [SMALL, ROUNDS, FILES_PER_FOLDER] = [1_000, 31, 1_000];

/** Fills a folder with this many items, and returns a write that changes two things in it. */
type Fill = (folder: string, count: number, cleanup: DisposableStack) => () => void;

const fillDatabase: Fill = (folder, count, cleanup) => {
  const db = cleanup.use(new DatabaseSync(path.join(folder, 'app.db')));
  db.exec(`pragma journal_mode = wal;
    create table notes (id integer primary key, text);
    insert into notes (text) values ('old');
    create table history as with recursive n(i) as (select 1 union all select i + 1 from n where i < ${count})
      select i, hex(randomblob(32)) as text from n`);
  return () => db.exec("update notes set text = 'edited'; insert into notes (text) values ('new')");
};

const fillFiles: Fill = (folder, count) => {
  for (let index = 0; index < count; index += 1) {
    const parent = path.join(folder, `${Math.floor(index / FILES_PER_FOLDER)}`);
    if (index % FILES_PER_FOLDER === 0) fs.mkdirSync(parent);
    fs.writeFileSync(path.join(parent, `${index}`), `${index}`.repeat(100));
  }
  return () => ['0/0', '0/new'].forEach((name) => fs.writeFileSync(path.join(folder, name), 'written'));
};

async function prepare(fill: Fill, count: number, cleanup: DisposableStack) {
  const { path: home } = cleanup.use(fs.mkdtempDisposableSync(path.join(os.tmpdir(), 'orrery-bench-')));
  const [folder, scratch] = [path.join(home, 'volume'), path.join(home, 'scratch')];
  for (const one of [folder, scratch]) fs.mkdirSync(one);
  const write = fill(folder, count, cleanup);
  const beganMs = performance.now();
  const volumes = new Volumes([{ folder, target: '/data' }], kernelOf(koffi), scratch);
  cleanup.defer(() => volumes.close());
  await volumes.save(0);
  const startMs = performance.now() - beganMs;
  /** Returns the tracker's part of an experiment: one look at the changes, and the restore. */
  const experiment = async (): Promise<number> => {
    write();
    const fromMs = performance.now();
    assert.equal(volumes.changes().length, 2);
    await volumes.restore(0);
    return performance.now() - fromMs;
  };
  return { experiment, startMs };
}

export async function run(options: Options): Promise<Figures> {
  const figures: Figures = {};
  const kinds = [
    ['sqlite', fillDatabase, 1_000_000],
    ['files', fillFiles, 100_000],
  ] as const;
  for (const [name, fill, count] of kinds) {
    using cleanup = new DisposableStack();
    const [small, large] = [
      await prepare(fill, SMALL, cleanup),
      await prepare(fill, options.quick ? count / 10 : count, cleanup),
    ];
    logMachine(options.say);
    const { a, b } = await interleaved(ROUNDS, small.experiment, large.experiment);
    options.say(`${name}: ${describe(a)} ms in the small volume, ${describe(b)} ms in the large one`);
    Object.assign(figures, {
      [`${name}_large_vs_small`]: median(b) / median(a),
      [`${name}_experiment_ms`]: median(b),
      [`${name}_start_ms`]: large.startMs,
    });
  }
  return figures;
}
