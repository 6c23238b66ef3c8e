/**
 * Tracks the node processes and reports their exits. The operating system reports the exit of this panel's own
 * children. Processes that an earlier panel started ("adopted") are polled until they are gone.
 */
import type { NodeRef } from '../../shared/engine/engine.ts';
import { keyOf } from '../../shared/engine/engine-names.ts';
import { requestStop } from '../../shared/engine/control-pipe.ts';
import { livenessOf } from './process-identity.ts';
import type { Liveness } from './process-identity.ts';
import type { LaunchedProcess } from '../../shared/engine/process-launcher.ts';
import type { ProcessRecord } from './process-registry.ts';
import { pause } from '../../shared/engine/concurrency.ts';

const WATCH_INTERVAL_MS = 250;
const GONE_POLL_MS = 10;
/** Reported as the exit code if the real one is unknown, as for a process that this panel did not start. */
export const UNKNOWN_EXIT = -1;
const KILLED_EXIT = 137;

export type ProcessEnd = { record: ProcessRecord; exitCode: number };

export class ProcessTable {
  #onEnd: (end: ProcessEnd) => void;
  #children = new Map<string, LaunchedProcess>();
  #adopted = new Map<string, ProcessRecord>();
  /** Pids to which this table sent SIGKILL. Their exit code is reported as 137, although Electron reports 0 or 9. */
  #killed = new Set<number>();
  #timer: NodeJS.Timeout | null = null;

  constructor(onEnd: (end: ProcessEnd) => void) {
    this.#onEnd = onEnd;
  }

  addChild(record: ProcessRecord, child: LaunchedProcess): void {
    this.#children.set(keyOf(record), child);
    child.exited.then(
      (exitCode) => this.#childEnded(record, child.pid, exitCode),
      () => this.#childEnded(record, child.pid, UNKNOWN_EXIT),
    );
    this.#startPolling();
  }

  /** Watches the process of a record unless it is watched already. */
  adopt(record: ProcessRecord): void {
    const key = keyOf(record);
    if (record.pid === null || this.#children.has(key) || this.#adopted.get(key)?.pid === record.pid) return;
    this.#adopted.set(key, record);
    this.#startPolling();
  }

  /** Returns whether a record's process is running, paused or gone. Throws engine-failed if it cannot be inspected. */
  async liveness(record: ProcessRecord): Promise<Liveness> {
    const { pid } = record;
    if (pid === null) return 'gone';
    const actual = await livenessOf({ ...record, pid });
    // A child process that has exited still counts as running until its exit code is reported.
    return actual === 'gone' && this.#isChild(record, pid) ? 'running' : actual;
  }

  /** Resolves to true once the process is in the `desired` state; false if it exits first or `limitMs` passes. */
  async waitUntil(record: ProcessRecord, desired: Liveness, limitMs: number): Promise<boolean> {
    const deadline = performance.now() + limitMs;
    for (;;) {
      const actual = await this.liveness(record);
      if (actual === desired) return true;
      if (actual === 'gone' || performance.now() >= deadline) return false;
      await pause(GONE_POLL_MS);
    }
  }

  /** Signals the record's process after verifying its identity; false if it is gone. */
  async signal(record: ProcessRecord, signal: NodeJS.Signals): Promise<boolean> {
    if (record.pid === null || (await this.liveness(record)) === 'gone') return false;
    this.adopt(record);
    try {
      process.kill(record.pid, signal);
      if (signal === 'SIGKILL') this.#killed.add(record.pid);
      return true;
    } catch {
      return false;
    }
  }

  /** Requests a graceful shutdown; false when the process is gone. */
  async terminate(record: ProcessRecord): Promise<boolean> {
    // Windows has no SIGTERM, so there the request goes through the process's control pipe.
    if (record.controlPipe !== undefined) {
      if ((await this.liveness(record)) === 'gone') return false;
      this.adopt(record);
      await requestStop(record.controlPipe);
      return true;
    }
    if (!(await this.signal(record, 'SIGTERM'))) return false;
    // A paused process handles the signal only when it is resumed.
    await this.signal(record, 'SIGCONT');
    return true;
  }

  /** Resolves to true once the process has exited and `onEnd` has been called; false if `limitMs` passes first. */
  async waitForExit(record: ProcessRecord, limitMs: number): Promise<boolean> {
    const child = this.#children.get(keyOf(record));
    if (child && child.pid === record.pid) {
      const limit = new AbortController();
      const exited = child.exited.then(() => true);
      const timedOut = pause(limitMs, limit.signal).then(() => false);
      const hasExited = await Promise.race([exited, timedOut]);
      limit.abort();
      return hasExited;
    }
    const isGone = await this.waitUntil(record, 'gone', limitMs);
    if (isGone) this.#adoptedEnded(record);
    return isGone;
  }

  close(): void {
    if (this.#timer) clearInterval(this.#timer);
    this.#timer = null;
  }

  #isChild(node: NodeRef, pid: number): boolean {
    return this.#children.get(keyOf(node))?.pid === pid;
  }

  #childEnded(record: ProcessRecord, pid: number, exitCode: number): void {
    if (this.#isChild(record, pid)) this.#children.delete(keyOf(record));
    this.#onEnd({ record, exitCode: this.#killed.delete(pid) ? KILLED_EXIT : exitCode });
  }

  #adoptedEnded(record: ProcessRecord): void {
    const pid = record.pid;
    if (pid === null || this.#adopted.get(keyOf(record))?.pid !== pid) return;
    this.#adopted.delete(keyOf(record));
    this.#onEnd({ record, exitCode: this.#killed.delete(pid) ? KILLED_EXIT : UNKNOWN_EXIT });
  }

  #startPolling(): void {
    if (this.#timer) return;
    this.#timer = setInterval(() => {
      for (const record of this.#adopted.values()) this.#poll(record);
      if (this.#adopted.size === 0 && this.#children.size === 0) this.close();
    }, WATCH_INTERVAL_MS);
    // The timer does not keep the panel alive.
    this.#timer.unref();
  }

  #poll(record: ProcessRecord): void {
    this.liveness(record).then(
      (liveness) => {
        if (liveness === 'gone') this.#adoptedEnded(record);
      },
      // Ignore a failed check; the next poll retries.
      () => undefined,
    );
  }
}
