/** Deletes a copy and brings its original back: at a normal end, from the watchdog, and for processes that are gone. */
import { rm } from 'node:fs/promises';
import path from 'node:path';
import { OrreryError } from '#protocol/errors.ts';
import { pause } from '../../../shared/engine/concurrency.ts';
import type { CopyRecord } from '../../../shared/engine/docker/docker-engine-copies.ts';
import type { ContainerEngine } from '../../../shared/engine/engine.ts';
import { copyEngine, type CopyEngine } from './copy-engine.ts';
import { endLearning } from './gateway/gateway.ts';
import { resumeOriginal } from './original/original-project.ts';

/** A removal fails while a helper container is still on its way out, or while another process is removing too. */
const [RETRY_MS, RETRIES_MAX] = [250, 120];
/** How long the watchdog looks for objects whose creation the killed process had requested. */
const LATE_OBJECTS_MS = 10_000;

async function withRetries(work: () => Promise<void>): Promise<void> {
  for (let tries = 1; ; tries += 1) {
    try {
      return await work();
    } catch (error) {
      if (tries === RETRIES_MAX) throw error;
      await pause(RETRY_MS);
    }
  }
}

/** How the copy has ended: in its own process, which was `killed` just now, or at some `earlier` time. */
type Ending = 'orderly' | 'killed' | 'earlier';

/** Deletes the copy, and resumes the original if it is suspended. Throws `original-not-started`. */
export async function restoreOriginal(target: CopyEngine, copy: CopyRecord, ending: Ending = 'orderly'): Promise<void> {
  const { copies } = target;
  await withRetries(() => endLearning(target, copy, ending !== 'earlier'));
  // A thaw is quick and needs no room. A start comes after the data has gone, which may have filled the disk.
  if (copy.stopped.length === 0) await resumeOriginal(target, copy).catch(() => undefined);
  // The path comes from a label, so nothing else is ever deleted.
  if (copy.folder !== null && path.basename(copy.folder) === copy.name)
    await rm(copy.folder, { recursive: true, force: true }).catch(() => undefined);
  let failures: string[];
  try {
    await withRetries(async () => {
      await copies.removeContainers(copy);
      await copies.removeData(copy);
    });
  } finally {
    // This also undoes a step that the engine was still executing for a killed process.
    ({ failures } = await resumeOriginal(target, copy, ending === 'killed'));
  }
  // A start that Docker refused is not tried again: days later, it would come as a surprise.
  await withRetries(() => copies.removeRecord(copy));
  const reason = failures.join('; ');
  if (reason !== '') throw new OrreryError('original-not-started', { project: copy.original, reason });
}

/** Keeps the copy meanwhile, so that no other process copies the original before it is back. A full disk prevents that. */
async function restoreForOther(target: CopyEngine, copy: CopyRecord, ending: Ending): Promise<void> {
  const keeper = await target.copies.keep(copy, 'restore').catch(() => null);
  await restoreOriginal(target, copy, ending).finally(() => keeper?.close());
}

/** Restores the originals of all copies whose process is gone. If one fails, the next call tries again. */
export async function removeAbandonedCopies(engine: ContainerEngine): Promise<void> {
  if (engine.helpers === undefined) return;
  const target = copyEngine(engine);
  let copies = await target.copies.list();
  for (; copies.some(({ keptFor }) => keptFor === 'restore'); copies = await target.copies.list())
    await pause(RETRY_MS);
  const abandoned = copies.filter(({ keptFor }) => keptFor === null);
  await Promise.allSettled(abandoned.map((copy) => restoreForOther(target, copy, 'earlier')));
}

/** Throws `run-in-progress` if the project has a copy other than `ownCopies`. */
export async function checkNotCopied(
  engine: ContainerEngine,
  project: string,
  ownCopies: readonly string[] = [],
): Promise<void> {
  const copies = engine.helpers === undefined ? [] : await copyEngine(engine).copies.list();
  if (
    copies.some(({ name, original, keptFor }) => keptFor !== null && original === project && !ownCopies.includes(name))
  )
    throw new OrreryError('run-in-progress', { what: `A test on a copy of ${project}` });
}

/** The watchdog's work once the copy's process is gone. Never rejects. */
export async function restoreAfterKill(engine: ContainerEngine, name: string): Promise<void> {
  const target = copyEngine(engine);
  const restore = async (ending: Ending): Promise<void> => {
    const copy = (await target.copies.list()).find((listed) => listed.name === name);
    if (copy !== undefined && copy.keptFor !== 'restore') await restoreForOther(target, copy, ending);
  };
  await restore('killed').catch(() => undefined);
  for (const deadline = AbortSignal.timeout(LATE_OBJECTS_MS); !deadline.aborted; await pause(1_000))
    await restore('earlier').catch(() => undefined);
}
