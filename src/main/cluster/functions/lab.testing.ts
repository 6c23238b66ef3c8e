/** For tests: a user's folder, in which the real `orrery` command runs with a data folder of its own. */
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { POOL_PORTS } from '#containers/shared/free-port.testing.ts';
import type { Client } from '#contract/contract.ts';
import type { FunctionsState } from '#contract/function-schema.ts';
import type { ClusterSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { withPanel } from '../../shared/command-line/panel-client.ts';
import { shareCache } from '../../shared/engine/shared-cache.testing.ts';
import { folderWith, writeFiles, type Files } from './folder.testing.ts';

const COMMAND = path.resolve(import.meta.dirname, '../../../../scripts/orrery.mjs');

export type LabEngine = 'docker' | 'kubernetes' | 'process';
export type Ended = { code: number | null; out: string; err: string };
export type Started = { child: ChildProcess; printed: Omit<Ended, 'code'>; ended: Promise<Ended> };
export type ResultLine = { input: unknown; result?: unknown; error?: string };

export const linesOf = (text: string): ResultLine[] =>
  text
    .split('\n')
    .filter(Boolean)
    .map((line) => JSON.parse(line));

export class Lab {
  readonly folder: string;
  readonly home = mkdtempSync(path.join(os.tmpdir(), 'orrery-lab-'));
  readonly #engine: LabEngine;
  readonly #started: Started[] = [];

  constructor(engine: LabEngine, files: Files) {
    this.#engine = engine;
    this.folder = folderWith(files);
    if (engine !== 'process') shareCache(this.home);
    onTestFinished(async () => {
      for (const { child } of this.#started) child.kill('SIGTERM');
      await Promise.all(this.#started.map(({ ended }) => ended));
      rmSync(this.home, { recursive: true, force: true });
    });
  }

  write(files: Files): void {
    writeFiles(this.folder, files);
  }

  read(name: string): string {
    return readFileSync(path.join(this.folder, name), 'utf8');
  }

  /** `line` is split at spaces. */
  start(line: string, input = ''): Started {
    const engine = /^(?:run|up) /.test(line) ? ['--engine', this.#engine] : [];
    const env = { ...process.env, ORRERY_HOME: this.home, ORRERY_PORTS: POOL_PORTS };
    const child = spawn(process.execPath, [COMMAND, ...line.split(' '), ...engine], { cwd: this.folder, env });
    const printed = { out: '', err: '' };
    child.stdin.end(input);
    child.stdout.setEncoding('utf8').on('data', (text: string) => (printed.out += text));
    child.stderr.setEncoding('utf8').on('data', (text: string) => (printed.err += text));
    const ended = once(child, 'close').then(([code]) => ({ code: code as number | null, ...printed }));
    this.#started.push({ child, printed, ended });
    return { child, printed, ended };
  }

  orrery(line: string, input = ''): Promise<Ended> {
    return this.start(line, input).ended;
  }

  /** Starts `orrery up`, and resolves when it is ready. */
  async up(options: string): Promise<Started & { master: string }> {
    const started = this.start(`up --json --datanodes 0 ${options}`);
    await Promise.race([once(started.child.stdout ?? started.child, 'data'), started.ended]);
    expect(started.printed.out, started.printed.err).not.toBe('');
    return { ...started, master: JSON.parse(started.printed.out).endpoints.master };
  }

  use<T>(use: (client: Client) => Promise<T>): Promise<T> {
    return withPanel(this.home, use);
  }

  snapshot(): Promise<ClusterSnapshot> {
    return this.use((client) => client.call('cluster.picture', undefined));
  }

  /** Waits for the panel too. */
  async until(isReached: (state: FunctionsState) => boolean): Promise<FunctionsState> {
    await expect.poll(() => this.snapshot().then(Boolean, () => false)).toBe(true);
    return this.use(async (client) => {
      for await (const state of client.stream('functions.follow', undefined, new AbortController().signal))
        if (isReached(state)) return state;
      throw new Error('the panel has ended');
    });
  }
}
