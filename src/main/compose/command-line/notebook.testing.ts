/** For tests: e2e/compose/weak-projects/notebook as a user has it, running, and the real `resilience` command on it. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { expect, onTestFinished, vi } from 'vitest';
import { PROGRAM_POLL } from '#scripts/test/timeouts.ts';
import { createPanel } from '../../app/panel/panel.ts';
import { localClient } from '../../shared/command-line/panel-client.ts';
import { shareCache } from '../../shared/engine/shared-cache.testing.ts';
import { readProcess } from '../sandbox/copy/gateway/command-processes.ts';
import { docker } from '../tap/tapped-project.testing.ts';

const ROOT = path.resolve(import.meta.dirname, '../../../..');

/** A line that the command prints while the smoke test runs. */
export const SMOKE_TEST_RUNS = /^ +POST web:8000/m;

export class Notebook {
  readonly root = mkdtempSync(path.join(os.tmpdir(), 'orrery-notebook-'));
  readonly name = path.basename(this.root).toLowerCase();
  readonly folder = path.join(this.root, this.name);
  readonly port: number;
  readonly smoke: string;
  readonly #home = path.join(this.root, 'home');
  #before = '';

  constructor(port: number) {
    this.port = port;
    this.smoke = `"${process.execPath}" "${path.join(this.folder, 'smoke.mjs')}" ${this.port}`;
  }

  /** `override` is a Compose file of the project. */
  async start(override?: string): Promise<void> {
    cpSync(path.join(ROOT, 'e2e/compose/weak-projects/notebook'), this.folder, { recursive: true });
    if (override) cpSync(path.join(this.folder, override), path.join(this.folder, 'compose.override.yaml'));
    writeFileSync(path.join(this.folder, '.env'), `PORT=${this.port}\n`);
    shareCache(this.#home);
    const panel = await createPanel({ home: this.#home, host: 'web' });
    const client = localClient(panel.handlers);
    await client.call('projects.open', { path: this.folder });
    await client.call('projects.close', { then: 'leave' });
    await panel.close();
    await vi.waitUntil(async () => (await this.send('GET')) === '[]', PROGRAM_POLL);
    await this.send('POST', '?text=precious');
    this.#before = await this.containers();
  }

  /** Resolves with `down` if nothing responds. */
  send(method: string, query = ''): Promise<string> {
    return fetch(`http://127.0.0.1:${this.port}/notes${query}`, { method, headers: { connection: 'close' } })
      .then((response) => response.text())
      .catch(() => 'down');
  }

  run(...args: string[]) {
    return this.orrery('resilience', this.folder, ...args);
  }

  /** `until` resolves when the command has printed such a line, and rejects if it ends first. */
  orrery(...args: string[]) {
    const command = [path.join(ROOT, 'scripts/orrery.mjs'), ...args];
    const child = spawn(process.execPath, command, { env: { ...process.env, ORRERY_HOME: this.#home } });
    const output = { out: '', err: '' };
    child.stdout.setEncoding('utf8').on('data', (text: string) => (output.out += text));
    child.stderr.setEncoding('utf8').on('data', (text: string) => (output.err += text));
    const ended = once(child, 'close').then(([code]) => ({ code: code as number | null, ...output }));
    onTestFinished(async () => {
      child.kill();
      await ended;
    });
    async function until(line: RegExp): Promise<void> {
      while (!line.test(output.err))
        if (!Array.isArray(await Promise.race([once(child.stderr, 'data'), ended]))) throw new Error(output.err);
    }
    return { child, ended, until };
  }

  /** Sends `signal` to a run once it has printed `line`. Without a smoke test's `command`, the run sends one read. */
  async expectHarmless(signal: NodeJS.Signals, line: RegExp, command?: string): Promise<void> {
    const workload = command === undefined ? ['--request', 'GET web:8000/notes'] : ['--learn-from', command];
    const { child, until, ended } = this.run(...workload, '--faults', 'refused');
    await until(line);
    child.kill(signal);
    expect((await ended).code).toBe(signal === 'SIGKILL' ? null : 3);
    await this.expectUntouched();
  }

  /** Waits until nothing of the copy or the smoke test is left, and then expects the original's one note. */
  async expectUntouched(): Promise<void> {
    const filter = ['--quiet', '--filter', `label=dev.orrery.copy.original=${this.name}`];
    const lists = [['ps', '--all'], ['volume', 'ls'], ['images'], ['network', 'ls']];
    const leftovers = async () => (await Promise.all(lists.map((list) => docker(...list, ...filter)))).join('');
    await expect.poll(leftovers, PROGRAM_POLL).toBe('');
    expect(this.smokeProcesses()).toEqual([]);
    expect([await this.containers(), await this.send('GET')]).toEqual([this.#before, '["precious"]']);
  }

  /** Their command lines. */
  smokeProcesses(): string[] {
    const commandLines = readdirSync('/proc').map((pid) => readProcess(Number(pid), 'cmdline'));
    return commandLines.filter((line) => line.includes(path.join(this.folder, 'smoke.mjs')));
  }

  /** The state, start and networks of each of the original's containers. */
  containers(): Promise<string> {
    const format =
      '{{.State.Status}} {{.State.StartedAt}} {{range .NetworkSettings.Networks}}{{.IPAddress}} {{.Aliases}}{{end}}';
    return docker('inspect', '--format', format, `${this.name}-web-1`, `${this.name}-store-1`);
  }

  async remove(): Promise<void> {
    await docker('compose', '--project-name', this.name, 'down', '--volumes', '--timeout', '0');
    rmSync(this.root, { recursive: true, force: true });
  }
}
