/** Suspends the user's project for a moment, resumes it, and checks that it is as it was. */
import { OrreryError, toOrreryError } from '#protocol/errors.ts';
import { loginsIn } from '#core/compose/failover/launch.ts';
import { message, type ResilienceMessage } from '#core/compose/resilience/message.ts';
import { isUp } from '#core/compose/sandbox/copy/services.ts';
import type { OriginalContainer } from '#core/shared/services/original.ts';
import type { CopyRecord } from '../../../../shared/engine/docker/docker-engine-copies.ts';
import type { CopyEngine } from '../copy-engine.ts';
import { freeze, thaw, type Thawed } from './freeze.ts';
import { differencesOf, endpointsInOrder, observe, type Observation } from './observation.ts';
import { startOriginal, stopOriginal } from './stop.ts';

/**
 * Undoes what the record says was done to the original. Any process can do that, and at any point of the suspension.
 * @param mayBeStopping whether the engine may still be executing a stop, which would undo a start
 */
export async function resumeOriginal(target: CopyEngine, copy: CopyRecord, mayBeStopping = false): Promise<Thawed> {
  if (copy.frozen.length + copy.stopped.length === 0) return { failures: [], moved: [] };
  const present = await target.originals.containers(copy.original);
  const { failures, moved } = await thaw(target, copy.frozen, present);
  const ended = present.filter((container) => !isUp(container) && copy.frozen.some(({ id }) => id === container.id));
  const ids = [...copy.stopped, ...ended.map(({ id }) => id)];
  const notStarted = ids.length === 0 ? '' : await startOriginal(target, copy.original, ids, mayBeStopping);
  return { failures: [...failures, notStarted].filter(Boolean), moved };
}

export const isOriginalDamaged = (error: unknown): boolean => toOrreryError(error).code === 'original-not-started';

/** How long a published port may take to respond again: after a thaw, and after a start. */
const PORTS_MS = { frozen: 5_000, stopped: 60_000 };

/** `volumes` are those that have a copy. Unless it `isFrozen`, the original is stopped. */
export type Suspension = { volumes: readonly string[]; isFrozen: boolean };
type Before = { containers: OriginalContainer[]; volumes: string[] };

export class OriginalProject {
  readonly #target: CopyEngine;
  readonly #record: CopyRecord;
  readonly #onProgress: (text: string) => void;
  readonly #moved = new Set<string>();
  /** Its containers before they first lost their networks, by id. */
  readonly #observed = new Map<string, Observation>();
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
  async suspend(what: 'files' | 'ports', { volumes, isFrozen }: Suspension): Promise<void> {
    const [target, record] = [this.#target, this.#record];
    const containers = await target.originals.containers(record.original);
    this.#before = { containers, volumes: [...volumes] };
    let running = containers.filter(isUp);
    if (running.length === 0) return;
    this.#how = isFrozen ? 'frozen' : 'stopped';
    const losesNetworks = what === 'ports' || !isFrozen;
    const observations = await Promise.all(losesNetworks ? running.map((container) => observe(target, container)) : []);
    for (const seen of observations)
      if (!this.#observed.has(seen.container.id)) this.#observed.set(seen.container.id, seen);
    this.#onProgress(`${isFrozen ? 'pausing' : 'stopping'} ${record.original}`);
    if (isFrozen) {
      const frozen = running.map(({ id }, index) => ({
        id,
        endpoints: observations[index] ? endpointsInOrder(observations[index]) : [],
      }));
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

  /** Compares it with how it was, and says what was checked. Throws what `resume` has thrown. */
  async outcome(): Promise<ResilienceMessage[]> {
    if (this.#damage !== null) throw this.#damage;
    const [project, how] = [this.#record.original, this.#how];
    const containers = this.#observed.size === 0 ? [] : await this.#target.originals.containers(project);
    const options = {
      wasRestarted: how === 'stopped',
      deadline: AbortSignal.timeout(how === 'idle' ? 0 : PORTS_MS[how]),
    };
    const compared = [...this.#observed].map(([id, before]) =>
      differencesOf(
        this.#target,
        before,
        containers.find((container) => container.id === id),
        options,
      ),
    );
    const notes = [
      ...[...this.#moved].map((name) => message('resilience.copy.moved', { name })),
      ...(await Promise.all(compared)).flat(),
    ];
    const isChanged = notes.some(({ text }) => text !== 'resilience.copy.moved-port');
    return [...notes, message('resilience.copy.back', { project, how: isChanged ? 'changed' : how })];
  }

  async #changesSince(before: Before): Promise<string[]> {
    const { originals } = this.#target;
    const [containers, volumes] = await Promise.all([originals.containers(this.#record.original), originals.volumes()]);
    const changeOf = ({ id, name, startedAt, isOneOff }: OriginalContainer): string[] => {
      const now = containers.find((container) => container.id === id);
      if (now === undefined) return isOneOff ? [] : [`${name} was removed`];
      return now.startedAt === startedAt || this.#record.stopped.includes(id) ? [] : [`${name} was started`];
    };
    const added = containers.filter(({ name }) => !before.containers.some((container) => container.name === name));
    return [
      ...before.containers.flatMap(changeOf),
      ...added.map(({ name }) => `${name} was created`),
      ...before.volumes.flatMap((name) =>
        volumes.some((volume) => volume.name === name) ? [] : `the volume ${name} was removed`,
      ),
    ];
  }
}
