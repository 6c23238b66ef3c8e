/**
 * The folder for a run's output files. A file is staged beside it and renamed when its task has succeeded. It replaces
 * only a file that an earlier run of the function wrote, and that has not changed since.
 */
import { createHash, randomUUID } from 'node:crypto';
import { createReadStream, createWriteStream, lstatSync, type BigIntStats } from 'node:fs';
import { mkdir, rename, rm } from 'node:fs/promises';
import path from 'node:path';
import type { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { messageOf } from '#protocol/errors.ts';
import type { StagedFile } from '#protocol/functions.ts';
import { shownInput } from '#core/cluster/functions/traceback.ts';
import { refusal } from '../refusal.ts';
import type { ResultStore, StoredOutcome, WrittenFile } from '../../../shared/store/result-store.ts';

/** A rename changes neither. */
const stampOf = ({ size, mtimeNs }: BigIntStats): string => `${size} ${mtimeNs}`;
const statOf = (file: string): BigIntStats | undefined => lstatSync(file, { bigint: true, throwIfNoEntry: false });

export class OutputFolder {
  readonly #folder: string;
  readonly #staging: string;
  readonly #store: ResultStore;

  /** `key` identifies the function, so that the next run clears what a crash has left in its staging folder. */
  constructor(folder: string, key: string, store: ResultStore) {
    this.#folder = folder;
    this.#staging = path.join(folder, `.orrery-${key}`);
    this.#store = store;
  }

  /** Throws `function-refused`. */
  async open(): Promise<void> {
    await this.close();
    await mkdir(this.#staging, { recursive: true }).catch((error: unknown) => {
      throw refusal(`Output files cannot be written: ${messageOf(error)}`);
    });
  }

  async close(): Promise<void> {
    await rm(this.#staging, { recursive: true, force: true, maxRetries: 3 }).catch(() => undefined);
  }

  /** Whether an earlier result's files are all still there. If so, they count as this run's. */
  keep(files: readonly WrittenFile[] | null, position: number): boolean {
    const isThere = ([name, stamp]: WrittenFile): boolean => {
      const stats = statOf(path.join(this.#folder, name));
      return stats !== undefined && stampOf(stats) === stamp;
    };
    if (files?.every(isThere) !== true) return false;
    this.#store.claim(files, position);
    return true;
  }

  /** Resolves with the id of the staged file, once it is on disk. */
  async stage(content: Readable): Promise<string> {
    const id = randomUUID();
    await pipeline(content, createWriteStream(path.join(this.#staging, id), { flush: true }));
    return id;
  }

  /** Moves the staged files of successes into place. A success whose files cannot go there becomes a failure. */
  async publish(outcomes: readonly (StoredOutcome & { staged: readonly StagedFile[] })[]): Promise<void> {
    const fail = (outcome: StoredOutcome, error: unknown): void =>
      void Object.assign(outcome, { isOk: false, value: JSON.stringify(messageOf(error)), files: [] });
    for (const outcome of outcomes) {
      try {
        outcome.files = [];
        for (const file of outcome.staged) outcome.files.push(await this.#check(file));
        this.#store.claim(outcome.files, outcome.position);
      } catch (error) {
        fail(outcome, error);
      }
    }
    // Before the renames, so that a file is never taken for the user's after a crash.
    this.#store.noteWritten(outcomes.flatMap(({ files }) => files ?? []));
    for (const outcome of outcomes.filter(({ isOk }) => isOk)) {
      try {
        for (const [name, id] of outcome.staged) {
          await mkdir(path.dirname(path.join(this.#folder, name)), { recursive: true });
          await rename(path.join(this.#staging, id), path.join(this.#folder, name));
        }
      } catch (error) {
        fail(outcome, error);
      }
    }
  }

  async #check([name, id]: StagedFile): Promise<WrittenFile> {
    const [staged, target] = [path.join(this.#staging, path.basename(id)), path.resolve(this.#folder, name)];
    const stats = statOf(staged);
    const isInside = target.startsWith(path.join(this.#folder, path.sep)) && !target.startsWith(this.#staging);
    if (stats === undefined || path.basename(id) !== id || !isInside)
      throw new Error(`${name} is no valid output file`);
    const claimant = this.#store.inputAt(this.#store.claimant(name) ?? 0);
    if (claimant !== undefined)
      throw new Error(
        `The input ${shownInput(claimant.json).slice(0, 100)} has written ${name} too. Name each file after its input.`,
      );
    const existing = statOf(target);
    const isReplaceable =
      existing === undefined ||
      this.#store.wasWritten([name, stampOf(existing)]) ||
      (existing.isFile() && existing.size === stats.size && (await digestOf(target)) === (await digestOf(staged)));
    if (!isReplaceable)
      throw new Error(`${target} was not replaced, because this function did not write it, or it has changed since.`);
    return [name, stampOf(stats)];
  }
}

async function digestOf(file: string): Promise<string> {
  const hash = createHash('sha256');
  await pipeline(createReadStream(file), hash);
  return hash.digest('hex');
}
