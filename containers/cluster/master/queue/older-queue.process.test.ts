/** Queues of earlier releases, read directly from their files: a running master expires tasks after a day. */
import { globSync, rmSync } from 'node:fs';
import path from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { nodeDisk } from '../../kit/log/disk.ts';
import { openStoredLog } from '../../kit/log/log-version.ts';
import { olderArchives, unpackOlderData } from '../../older-data.testing.ts';
import { batchViewOf } from './batch-row.ts';
import { decodeEntry } from './log-entry.ts';
import { QueueReplay } from './queue-replay.ts';
import { defaultSettings } from './settings.ts';
import { viewOf } from './task-row.ts';

test.each(olderArchives)('%s: every task and batch is restored unchanged', async (archive) => {
  const { folder, answers } = unpackOlderData(archive);
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const [queue = ''] = globSync('home/volumes/*/master/queue', { cwd: folder });
  const log = await openStoredLog({ disk: nodeDisk, folder: path.join(folder, queue) });
  const replay = new QueueReplay(defaultSettings(1_000));
  await log.readSnapshot((part) => replay.restore(part));
  await log.replay((entry) => replay.apply(decodeEntry(entry)));
  await log.close();
  const { rows, batches, tuning } = replay.queue;
  expect(answers.tasks.map(({ id }) => rows.get(id)).map((row) => row && viewOf(row))).toMatchObject(answers.tasks);
  const found = answers.batches.map(({ id }) => batches.get(id));
  expect(found.map((batch) => batch && batchViewOf(batch))).toMatchObject(answers.batches);
  expect(tuning.lineMode).toEqual({ quitStops: true });
});
