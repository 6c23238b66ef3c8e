import { mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { nodeDisk } from './disk.ts';
import { encodedBytes, encodeEntries } from './log-format.ts';
import { openStoredLog } from './log-version.ts';

let parent = '';
let folder = '';
beforeEach(() => {
  parent = mkdtempSync(join(tmpdir(), 'orrery-log-'));
  folder = join(parent, 'log');
});
afterEach(() => rmSync(parent, { recursive: true, force: true }));

const open = () => openStoredLog({ disk: nodeDisk, folder });
const files = (of: string) =>
  Object.fromEntries(readdirSync(of).map((name) => [name, readFileSync(join(of, name)).toString('hex')]));

/**
 * Writes a log in format version 1: a single-part snapshot, and entries without markers for the start of each write.
 */
function writeVersion1(): void {
  mkdirSync(folder);
  const state = Buffer.from('the state');
  const checksum = Buffer.alloc(4);
  checksum.writeUInt32BE(crc32(state));
  writeFileSync(join(folder, '2.snapshot'), Buffer.concat([checksum, state]));
  const entries = ['two', 'three', 'four'].map((text) => Buffer.from(text));
  const segment = Buffer.alloc(encodedBytes(entries));
  encodeEntries(entries, segment, 0);
  writeFileSync(join(folder, '2.log'), segment);
}

async function contents(): Promise<string[]> {
  const log = await open();
  const found: string[] = [];
  await log.readSnapshot((part, layout) => found.push(`${layout} ${Buffer.from(part).toString()}`));
  await log.replay((entry, index) => found.push(`${index} ${Buffer.from(entry).toString()}`));
  await log.close();
  return found;
}

test('a version 1 log is readable, and its backup stays unchanged as the log grows', async () => {
  writeVersion1();
  const before = files(folder);
  const log = await open();
  await log.append([Buffer.from('five')]);
  await log.close();
  expect(await contents()).toEqual(['whole the state', '3 three', '4 four', '5 five']);
  expect(files(`${folder}.version-1`)).toEqual(before);
  const again = await open();
  await again.writeSnapshot(5, [Buffer.from('a new state')]);
  await again.close();
  expect(await contents()).toEqual(['parts a new state']);
  expect(files(`${folder}.version-1`)).toEqual(before);
});

test('corruption in the middle of a version 1 segment is not treated as a torn tail', async () => {
  writeVersion1();
  const segment = readFileSync(join(folder, '2.log'));
  segment[9] = 0;
  writeFileSync(join(folder, '2.log'), segment);
  await expect(open()).rejects.toMatchObject({ code: 'log-corrupt' });
});

test('a log from a later release is rejected with format-unknown and left unchanged', async () => {
  await (await open()).close();
  writeFileSync(join(folder, 'version'), '4\n');
  writeFileSync(join(folder, '1.log'), 'whatever they will look like');
  const before = files(folder);
  await expect(open()).rejects.toMatchObject({ code: 'format-unknown', details: { what: folder, version: '4' } });
  expect(files(folder)).toEqual(before);
  expect(readdirSync(parent)).toEqual(['log']);
});

test.each([0x10, 0x80, 0xff])('a snapshot with a corrupt length (first byte %i) is rejected at once', async (byte) => {
  const log = await open();
  await log.append([Buffer.from('one')]);
  await log.writeSnapshot(1, [Buffer.from('the state')]);
  await log.close();
  const snapshot = readFileSync(join(folder, '1.snapshot'));
  snapshot[0] = byte;
  writeFileSync(join(folder, '1.snapshot'), snapshot);
  await expect(open()).rejects.toMatchObject({ code: 'log-corrupt' });
});
