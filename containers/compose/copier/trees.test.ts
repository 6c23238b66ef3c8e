import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { copyTree, measureTree, syncTree } from './trees.ts';

function trees() {
  const root = fs.mkdtempSync(path.join(os.tmpdir(), 'orrery-trees-'));
  onTestFinished(() => fs.rmSync(root, { recursive: true }));
  const [from, to] = [path.join(root, 'from'), path.join(root, 'to')];
  fs.mkdirSync(path.join(from, 'folder'), { recursive: true });
  return {
    from,
    to,
    buffers: [Buffer.from(from), Buffer.from(to)] as const,
    options: { isShared: false, links: new Map<string, Buffer>() },
  };
}

test.runIf(process.platform === 'linux')('a copy keeps modes, times, links, holes and any name', () => {
  const { from, to, buffers, options } = trees();
  fs.writeFileSync(`${from}/folder/file`, 'data', { mode: 0o640 });
  fs.utimesSync(`${from}/folder/file`, 1_000, 2_000);
  fs.linkSync(`${from}/folder/file`, `${from}/twin`);
  fs.symlinkSync('/nowhere', `${from}/link`);
  fs.writeFileSync(Buffer.concat([Buffer.from(`${from}/`), Buffer.of(0xff)]), 'latin');
  fs.writeFileSync(`${from}/holes`, 'start');
  fs.truncateSync(`${from}/holes`, 20_000_000);
  fs.chmodSync(`${from}/folder`, 0o700);
  copyTree(...buffers, options);
  expect(fs.statSync(`${to}/folder/file`)).toMatchObject({
    mode: 0o100640,
    mtimeMs: 2_000_000,
    ino: fs.statSync(`${to}/twin`).ino,
  });
  expect(fs.statSync(`${to}/folder`).mode).toBe(0o40700);
  expect(fs.readlinkSync(`${to}/link`)).toBe('/nowhere');
  expect(fs.readFileSync(Buffer.concat([Buffer.from(`${to}/`), Buffer.of(0xff)]), 'utf8')).toBe('latin');
  expect(fs.readFileSync(`${to}/holes`).equals(fs.readFileSync(`${from}/holes`))).toBe(true);
  expect(Math.max(...buffers.map((tree) => measureTree(tree)))).toBeLessThan(1_000_000);
});

test.runIf(process.platform === 'linux')(
  'a sync applies edits and deletions, and keeps what the copy wrote',
  async () => {
    const { from, to, buffers, options } = trees();
    for (const name of ['edited', 'deleted', 'database']) fs.writeFileSync(`${from}/folder/${name}`, 'old');
    const fileClock = (): number => (
      fs.writeFileSync(`${from}.clock`, '.'),
      Math.floor(fs.statSync(`${from}.clock`).ctimeMs)
    );
    copyTree(...buffers, options);
    const copiedAtMs = fileClock();
    await expect.poll(fileClock).toBeGreaterThan(copiedAtMs + 1);
    for (const name of ['database', 'upload']) fs.writeFileSync(`${to}/folder/${name}`, 'copy');
    for (const name of ['edited', 'added']) fs.writeFileSync(`${from}/folder/${name}`, 'new');
    fs.rmSync(`${from}/folder/deleted`);
    const changed = [...syncTree(...buffers, { ...options, sinceMs: copiedAtMs + 1, copiedAtMs })];
    expect(changed.map((file) => path.basename(file.toString())).sort()).toEqual(['added', 'deleted', 'edited']);
    const files = fs
      .readdirSync(`${to}/folder`)
      .map((name) => `${name}: ${fs.readFileSync(`${to}/folder/${name}`, 'utf8')}`);
    expect(files.sort()).toEqual(['added: new', 'database: copy', 'edited: new', 'upload: copy']);
  },
);
