/** The durable log on a real file system. */
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { nodeDisk } from './disk.ts';
import { openLog } from './durable-log.ts';

let folder = '';
beforeEach(() => (folder = mkdtempSync(join(tmpdir(), 'orrery-disk-'))));
afterEach(() => rmSync(folder, { recursive: true, force: true }));

describe('the real disk', () => {
  test('preserves the log across reopens, segments and snapshots', async () => {
    const logFolder = join(folder, 'deep', 'log');
    const expected = new Map<number, string>();
    let snapshot = 0;
    for (let round = 1; round <= 5; round += 1) {
      const log = await openLog({ disk: nodeDisk, folder: logFolder, segmentBytesMax: 2_000 });
      const found = new Map<number, string>();
      await log.replay((entry, index) => found.set(index, Buffer.from(entry).toString()));
      expect(found).toEqual(new Map([...expected].filter(([index]) => index > snapshot)));
      const texts = Array.from({ length: 50 }, (_, n) => `round ${round} entry ${n}`);
      const indexes = await Promise.all(texts.map((text) => log.append([Buffer.from(text)])));
      indexes.forEach((index, n) => expected.set(index, texts[n] ?? ''));
      if (round === 3) {
        snapshot = log.lastIndex - 10;
        await log.writeSnapshot(snapshot, [Buffer.from('the '), Buffer.from('state')]);
      }
      await log.close();
    }
    const log = await openLog({ disk: nodeDisk, folder: logFolder });
    const parts: Uint8Array[] = [];
    await log.readSnapshot((part) => parts.push(part));
    expect(Buffer.concat(parts).toString()).toBe('the state');
    expect(log.lastIndex).toBe(Math.max(...expected.keys()));
    await log.close();
  });

  test('holds exactly what was appended once it is closed, whatever the sizes of the writes', async () => {
    const path = join(folder, 'file');
    const pieces = [10, 5, 20, 70_000, 1, 3_000, 400_000, 7].map((length, at) => Buffer.alloc(length, at + 1));
    for (let opening = 0; opening < 2; opening += 1) {
      const file = await nodeDisk.openForAppend(path);
      for (const piece of pieces) await file.write(piece);
      await file.close();
    }
    expect(readFileSync(path).equals(Buffer.concat([...pieces, ...pieces]))).toBe(true);
  });

  test('a log that was never closed ends in zeros, and continues after its last entry', async () => {
    const log = await openLog({ disk: nodeDisk, folder: join(folder, 'running') });
    for (const text of ['one', 'two', 'three']) await log.append([Buffer.from(text)]);
    cpSync(join(folder, 'running'), join(folder, 'killed'), { recursive: true });
    await log.close();
    expect(readFileSync(join(folder, 'killed', '1.log')).at(-1)).toBe(0);
    const again = await openLog({ disk: nodeDisk, folder: join(folder, 'killed') });
    await again.append([Buffer.from('four')]);
    const found: string[] = [];
    await again.replay((entry) => found.push(Buffer.from(entry).toString()));
    await again.close();
    expect(found).toEqual(['one', 'two', 'three', 'four']);
  });

  test('reports ENOSPC when it is full', async () => {
    const file = await nodeDisk.openForAppend('/dev/full');
    await expect(file.write(Buffer.from('x'))).rejects.toMatchObject({ code: 'ENOSPC' });
    await file.close();
  });

  test('leaves no temporary file when an atomic write fails', async () => {
    const path = join(folder, 'target');
    await nodeDisk.makeFolder(path);
    await expect(nodeDisk.writeWhole(path, [Buffer.from('x')])).rejects.toMatchObject({ code: 'EISDIR' });
    expect(readdirSync(folder)).toEqual(['target']);
    await nodeDisk.writeWhole(join(folder, 'other'), [Buffer.from('x')]);
    expect(readdirSync(folder).sort()).toEqual(['other', 'target']);
  });
});
