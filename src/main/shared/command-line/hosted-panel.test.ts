import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterAll, afterEach, expect, test, vi } from 'vitest';
import type { Client, Handlers, InputOf } from '#contract/contract.ts';
import { EMPTY_SNAPSHOT, type ClusterSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import type { ProjectInfo } from '#core/shared/services/project.ts';
import { fakePorts } from '../../app/command-line/command-line.testing.ts';
import { hostPanel, untilSignal, untilStopped, type HostedPanel } from './hosted-panel.ts';
import type { CommandPorts } from './ports.ts';

const home = mkdtempSync(path.join(os.tmpdir(), 'orrery-hosted-'));
afterAll(() => rmSync(home, { recursive: true, force: true }));
afterEach(() => void vi.useRealTimers());

/** Sends the signal to a panel with the project open; returns its prompts and how the project was closed. */
async function endWith(before: ProjectInfo['before'], signal: 'SIGINT' | 'SIGTERM', response: boolean | null) {
  const asked: string[] = [];
  const closed: InputOf<'projects.close'>[] = [];
  const project = { name: 'shop', folder: '/shop', before };
  const snapshot: ClusterSnapshot = { ...EMPTY_SNAPSHOT, phase: 'running', project };
  const world = fakePorts(home);
  const signals: Parameters<CommandPorts['onSignal']>[0][] = [];
  const ports: CommandPorts = {
    ...world,
    async openPanel() {
      const panel = await world.openPanel();
      const handlers: Handlers = {
        ...panel.handlers,
        'cluster.picture': () => Promise.resolve(snapshot),
        'projects.close': (input) => {
          closed.push(input);
          return Promise.resolve({ project: 'shop', end: 'leave' });
        },
      };
      return { ...panel, handlers };
    },
    stdout: () => undefined,
    stderr: () => undefined,
    openBrowser: () => undefined,
    confirm: response === null ? null : (question) => Promise.resolve(asked.push(question) > 0 && response),
    onSignal: (stop) => signals.push(stop),
  };
  await hostPanel(ports, async (hosted) => {
    for (const stop of signals) stop(signal);
    await untilSignal(hosted);
  });
  return { asked, closed };
}

const QUESTION = 'Orrery started shop. Take it down? Its volumes are kept.';

test('Ctrl-C asks before a project that Orrery started is taken down; anything but a yes leaves it running', async () => {
  expect(await endWith('absent', 'SIGINT', false)).toEqual({ asked: [QUESTION], closed: [{ then: 'leave' }] });
  expect(await endWith('absent', 'SIGINT', true)).toEqual({ asked: [QUESTION], closed: [] });
});

test.each([
  ['it ran before', 'running', 'SIGINT', false],
  ['nobody is there to answer', 'absent', 'SIGINT', null],
  ['the terminal is gone', 'absent', 'SIGTERM', false],
] as const)('does not prompt if %s', async (_, before, signal, response) => {
  expect(await endWith(before, signal, response)).toEqual({ asked: [], closed: [] });
});

test('waiting for the cluster to stop never times out', async () => {
  vi.useFakeTimers();
  const client = {
    call: () => Promise.resolve({ ...EMPTY_SNAPSHOT, phase: 'running' }),
    async *stream(_method: string, _input: unknown, signal: AbortSignal) {
      await once(signal, 'abort');
      yield [];
    },
  } as unknown as Client;
  const stopping = new AbortController();
  const ended = vi.fn();
  const hosted = { client, signal: stopping.signal } as HostedPanel;
  const running = untilStopped({ stderr: () => undefined }, hosted).catch(ended);
  // Advancing by hours would make other files' panels, which share this process, tick millions of times.
  await vi.runOnlyPendingTimersAsync();
  expect(ended).not.toHaveBeenCalled();
  stopping.abort(new Error('a signal'));
  await running;
  expect(ended).toHaveBeenCalledWith(new Error('a signal'));
});
