import {
  chmodSync,
  existsSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { PRIVATE_MODE } from '#containers/shared/platform.testing.ts';
import { isWindows } from '#containers/shared/platform.ts';
import { openDatabase } from './database.ts';
import { writePrivateFile } from './private-file.ts';

let folder = '';
beforeEach(() => {
  folder = mkdtempSync(path.join(os.tmpdir(), 'orrery-private-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

const modeOf = (file: string): number => statSync(file).mode & 0o777;

test('rewriting a world-readable file makes it private', () => {
  const file = path.join(folder, '.env');
  writeFileSync(file, 'an older and longer text', { mode: 0o644 });
  writePrivateFile(file, 'secret');
  expect([readFileSync(file, 'utf8'), modeOf(file)]).toEqual(['secret', PRIVATE_MODE]);
});

// Only administrators can create file links on Windows.
test.skipIf(isWindows())('a secret is never written through a symlink, even a dangling one', () => {
  const [file, elsewhere] = [path.join(folder, '.env'), path.join(folder, 'elsewhere')];
  symlinkSync(elsewhere, file);
  writePrivateFile(file, 'secret');
  expect([readFileSync(file, 'utf8'), existsSync(elsewhere)]).toEqual(['secret', false]);
});

test('an existing journal and its SQLite side files are made private', () => {
  const file = path.join(folder, 'journal.sqlite');
  openDatabase(file, 0).db.close();
  chmodSync(file, 0o644);
  const { db } = openDatabase(file, 0);
  db.exec('CREATE TABLE more (n INTEGER)');
  expect([modeOf(file), modeOf(`${file}-wal`), modeOf(`${file}-shm`)]).toEqual(Array(3).fill(PRIVATE_MODE));
  db.close();
});
