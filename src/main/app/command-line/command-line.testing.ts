/** Test support: runs commands in this process, against a panel with a fake cluster. */
import { EventEmitter, once } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';
import { PLAN_TIMINGS } from '#core/cluster/reconcile/plan.ts';
import { exportCluster } from '../../cluster/export/export-cluster.ts';
import { verbatim, findingMessage } from '#core/shared/doctor/findings.ts';
import { FakeEngine } from '../../shared/engine/fake-engine.testing.ts';
import type { CommandPorts } from '../../shared/command-line/ports.ts';
import { runCommandLine } from './program.ts';

export type FakeClusterOptions = {
  /** Nodes that start and never become ready. */
  silent?: string[];
  /** Readiness timeout. Defaults to the production value, so that a busy machine does not trigger it. */
  readyTimeoutMs?: number;
  /** Extra delay before the cluster is removed. */
  removalMs?: number;
};

type FakePorts = Omit<CommandPorts, 'stdout' | 'stderr' | 'onSignal' | 'openBrowser' | 'confirm'>;

export function fakePorts(home: string, setUp: FakeClusterOptions = {}): FakePorts {
  const { silent = [], readyTimeoutMs = PLAN_TIMINGS.readyTimeoutMs, removalMs = 0 } = setUp;
  return {
    home,
    version: '0.0.0',
    rendererFolder: import.meta.dirname,
    async openPanel(folder = home) {
      const { PanelBench } = await import('../panel/panel.testing.ts');
      const bench = new PanelBench({ home: folder, readyTimeoutMs });
      for (const node of silent) bench.fake.silent.add(node);
      const { handlers, close } = await bench.open();
      return {
        handlers,
        async close(cluster) {
          await delay(removalMs);
          await close(cluster);
          await bench.close();
        },
      };
    },
    async *doctor() {
      yield {
        id: 'docker',
        ok: false,
        found: findingMessage('finding.docker.none'),
        fix: findingMessage('finding.disk.fix', { least: '2 GiB' }),
      };
      yield { id: 'node', ok: true, found: verbatim('Node 24'), fix: null };
    },
    exportCluster: (request) =>
      exportCluster(request, { docker: async () => new FakeEngine(), running: null, settings: async () => ({}) }),
    async *courseLog() {
      yield '[05/03/2026, 06:08:09] Alive 40123\n';
    },
    clean: () => Promise.resolve({ nodes: 3, networks: 1, volumes: 2 }),
  };
}

type CommandResult = { code: number; out: string; err: string };

/** A command running in this process. Captures its output and exit code, and can send it SIGINT. */
export class RunningCommand {
  out = '';
  err = '';
  /** The confirmation prompts that the command showed. Every prompt is declined. */
  readonly asked: string[] = [];
  /** Files that the command opened in the browser. */
  readonly opened: string[] = [];
  readonly ended: Promise<CommandResult>;
  readonly #events = new EventEmitter();

  constructor(args: string[], basePorts: FakePorts) {
    const print = (stream: 'out' | 'err') => (text: string) => {
      this[stream] += text;
      this.#events.emit('printed');
      // Returns true, as stream.write() does, to check that commands do not mistake the value for an exit code.
      return true;
    };
    const ports: CommandPorts = {
      ...basePorts,
      stdout: print('out'),
      stderr: print('err'),
      confirm: async (question) => this.asked.push(question) < 0,
      openBrowser: (file) => this.opened.push(file),
      onSignal: (stop) => this.#events.on('signal', stop),
    };
    this.ended = runCommandLine(args, ports).then((code) => ({ code, out: this.out, err: this.err }));
  }

  /** Resolves to all output so far, once it matches `expected` (default: a complete line). */
  async printed(stream: 'out' | 'err' = 'out', expected = /\n/): Promise<string> {
    while (!expected.test(this[stream])) await once(this.#events, 'printed');
    return this[stream];
  }

  stop(): Promise<CommandResult> {
    this.#events.emit('signal', 'SIGINT');
    return this.ended;
  }
}
