import { mkdirSync, utimesSync, writeFileSync } from 'node:fs';
import { DatabaseSync } from 'node:sqlite';
import { expect } from 'vitest';
import { makeVolume, test } from './volumes.testing.ts';

test.for(['DELETE', 'WAL'])('a database outside the project shows its writes, and no reads (%s)', async (mode) => {
  const { folder, track } = makeVolume();
  for (const name of ['state', 'shop']) mkdirSync(`${folder}/${name}`);
  writeFileSync(`${folder}/state/notes.db`, 'no database');
  using outside = new DatabaseSync(`${folder}/state/ledger`);
  using inside = new DatabaseSync(`${folder}/shop/shop.db`);
  for (const db of [outside, inside]) db.exec(`PRAGMA journal_mode = ${mode}; CREATE TABLE entries (cents)`);
  // Two writes within a tick of the kernel's clock have the same time.
  for (const ending of mode === 'WAL' ? ['', '-wal'] : ['']) utimesSync(`${folder}/state/ledger${ending}`, 1, 1);
  const { volumes, listing } = await track({ searchedExcept: '/data/shop' });
  expect(listing.untracked.map(({ service }) => service)).toEqual(['/data/state/ledger']);
  outside.prepare('SELECT * FROM entries').all();
  expect(volumes.steps()).toEqual([]);
  for (const db of [outside, inside]) db.exec('INSERT INTO entries VALUES (900)');
  expect(volumes.steps()).toMatchObject([{ store: '/data/state/ledger' }]);
  expect(volumes.steps()).toEqual([]);
});
