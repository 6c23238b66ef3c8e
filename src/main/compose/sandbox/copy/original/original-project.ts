/** Suspends the user's project for a moment, resumes it, and checks that it is as it was. */
import { OrreryError, toOrreryError } from '#protocol/errors.ts';
import { loginsIn } from '#core/compose/failover/launch.ts';
import { message, type ResilienceMessage } from '#core/compose/resilience/message.ts';
import { isUp } from '#core/compose/sandbox/copy/services.ts';
import type { OriginalContainer } from '#core/shared/services/original.ts';
import type { CopyRecord } from '../../../../shared/engine/docker/docker-engine-copies.ts';
import type { CopyEngine } from '../copy-engine.ts';
import { freeze, thaw, type Thawed } from './freeze.ts';
import { startOriginal, stopOriginal } from './stop.ts';

/**
 * Undoes what the record says was done to the original. Any process can do that, and at any point of the suspension.
 * @param mayBeStopping whether the engine may still be executing a stop, which would undo a start
 */
export async function resumeOriginal(target: CopyEngine, copy: CopyRecord, mayBeStopping = false): Promise<Thawed> {
  if (copy.frozen.length + copy.stopped.length === 0) return { failures: [], moved: [] };
  const present = await target.originals.containers(copy.original);
  const { failures, moved } = await thaw(target, copy.frozen, present);
  const ended = present.filter((one) => !isUp(one) && copy.frozen.some(({ id }) => id === one.id));
  const ids = [...copy.stopped, ...ended.map(({ id }) => id)];
  const notStarted = ids.length === 0 ? '' : await startOriginal(target, copy.original, ids, mayBeStopping);
  return { failures: [...failures, notStarted].filter(Boolean), moved };
}

export const isOriginalDamaged = (error: unknown): boolean => toOrreryError(error).code === 'original-not-started';

type Before = { containers: OriginalContainer[]; volumes: string[] };

export class OriginalProject {
  readonly #target: CopyEngine;
  readonly #record: CopyRecord;
  readonly #onProgress: (text: string) => void;
  readonly #moved = new Set<string>();
  #before: Before | null = null;
  #how: 'idle' | 'frozen' | 'stopped' = 'idle';
  #damage: OrreryError | null = null;

  constructor(target: CopyEngine, record: CopyRecord, onProgress: (text: string) => void) {
    [this.#target, this.#record, this.#onProgress] = [target, record, onProgress];
  }

  /** Has each of these Redis containers write its snapshot, as it would at a stop. One that refuses is copied as it is. */
  async saveKeys(containers: readonly OriginalContainer[], signal: AbortSignal): Promise<void> {
    const save = ({ id, env, entrypoint, command }: OriginalContainer): Promise<unknown> => {
      const launch = { env, command: [...entrypoint, ...command], tmpfs: [], restart: 'no', aliases: [] };
      const passwords = loginsIn('redis', launch).flatMap(({ password }) => password ?? []);
      return this.#target.copier({ kind: 'save-keys', passwords }, { beside: id, signal });
    };
    await Promise.allSettled(containers.map(save));
  }

  /** Keeps its files from changing. With `ports`, it also gives those up. Call `resume` even if this fails. */
  async suspend(what: 'files' | 'ports', volumes: readonly string[]): Promise<void> {
    const [target, record] = [this.#target, this.#record];
    const containers = await target.originals.containers(record.original);
    this.#before = { containers, volumes: [...volumes] };
    let running = containers.filter(isUp);
    if (running.length === 0) return;
    this.#how = (await target.canFreeze()) ? 'frozen' : 'stopped';
    this.#onProgress(`${this.#how === 'frozen' ? 'pausing' : 'stopping'} ${record.original}`);
    if (this.#how === 'frozen') {
      const frozen = running.map(({ id, endpoints }) => ({ id, endpoints: what === 'ports' ? endpoints : [] }));
      await target.copies.record(record, 'frozen', JSON.stringify(frozen));
      record.frozen = frozen;
      const restarting = await freeze(target, frozen);
      running = running.filter(({ id }) => restarting.includes(id));
      if (running.length === 0) return;
    }
    const ids = running.map(({ id }) => id);
    await target.copies.record(record, 'stopped', ids.join(','));
    record.stopped = ids;
    await stopOriginal(target, record.original, running);
  }

  /** Throws `original-not-started` if it did not come back, or if something else has changed it meanwhile. */
  async resume(): Promise<void> {
    const [target, record, before] = [this.#target, this.#record, this.#before];
    if (before === null) return;
    this.#before = null;
    const wasSuspended = record.frozen.length + record.stopped.length > 0;
    if (wasSuspended) this.#onProgress(`resuming ${record.original}`);
    const changes = await this.#changesSince(before);
    const { failures, moved } = await resumeOriginal(target, record);
    for (const name of moved) this.#moved.add(name);
    // After a failure, the record stays for another try when the copy is deleted.
    if (wasSuspended && failures.length === 0) {
      await Promise.all([target.copies.forget(record, 'frozen'), target.copies.forget(record, 'stopped')]);
      [record.frozen, record.stopped] = [[], []];
    }
    const reason = [...changes, ...failures].join('; ');
    if (reason === '') return;
    throw (this.#damage = new OrreryError('original-not-started', { project: record.original, reason }));
  }

  /** What was checked when it last came back. Throws what `resume` has thrown. */
  outcome(): ResilienceMessage[] {
    if (this.#damage !== null) throw this.#damage;
    return [
      ...[...this.#moved].map((name) => message('resilience.copy.moved', { name })),
      message('resilience.copy.back', { project: this.#record.original, how: this.#how }),
    ];
  }

  async #changesSince(before: Before): Promise<string[]> {
    const { originals } = this.#target;
    const [containers, volumes] = await Promise.all([originals.containers(this.#record.original), originals.volumes()]);
    const changeOf = ({ id, name, startedAt, isOneOff }: OriginalContainer): string[] => {
      const now = containers.find((one) => one.id === id);
      if (now === undefined) return isOneOff ? [] : [`${name} was removed`];
      return now.startedAt === startedAt || this.#record.stopped.includes(id) ? [] : [`${name} was started`];
    };
    const added = containers.filter(({ name }) => !before.containers.some((one) => one.name === name));
    return [
      ...before.containers.flatMap(changeOf),
      ...added.map(({ name }) => `${name} was created`),
      ...before.volumes.flatMap((name) =>
        volumes.some((one) => one.name === name) ? [] : `the volume ${name} was removed`,
      ),
    ];
  }
}
