import { PassThrough } from 'node:stream';
import { createInterface } from 'node:readline';
import { expect, test } from 'vitest';
import type { TapCommand, TapFault, TapMessage, TapReport } from '#protocol/tap.ts';
import type { TapProcess } from '../../shared/engine/tap-host.ts';
import { attachTap } from './tap.ts';

const FAULT: TapFault = {
  id: 'f',
  direction: 'in',
  peers: ['10.0.0.2'],
  effects: [{ kind: 'loss', share: 1 }],
  forMs: 1_000,
};
const REPORT: TapReport = {
  type: 'report',
  atMs: 1,
  flows: [],
  failedHosts: [],
  sampledOneIn: 1,
  missed: 0,
  faults: [],
};

/** A tap that rejects every command with `refusal`, or accepts it if that is null. */
function fakeTap(refusal: string | null = null, errors = '') {
  const output = new PassThrough();
  const say = (message: TapMessage) => output.write(`${JSON.stringify(message)}\n`);
  const commands: TapCommand[] = [];
  const process: TapProcess = {
    lines: { [Symbol.asyncIterator]: () => createInterface({ input: output })[Symbol.asyncIterator]() },
    write(line) {
      const command = JSON.parse(line) as TapCommand;
      commands.push(command);
      say({ type: 'done', command: command.command, refusal });
    },
    close: () => Promise.resolve(void output.end()),
    errors: () => errors,
  };
  return { output, say, commands, target: { container: 'api', host: { startTap: () => Promise.resolve(process) } } };
}

test('forwards reports until it is closed', async () => {
  const { say, target } = fakeTap();
  say({ type: 'ready' });
  const tap = await attachTap(target);
  const reports = tap.reports(new AbortController().signal)[Symbol.asyncIterator]();
  const first = reports.next();
  say(REPORT);
  expect((await first).value).toEqual(REPORT);
  await tap.close();
  expect((await reports.next()).done).toBe(true);
});

test('a fault that the kernel does not support is rejected with the reason', async () => {
  const { say, target, commands } = fakeTap('it has no packet queue');
  say({ type: 'ready' });
  const tap = await attachTap(target);
  await expect(tap.apply(FAULT)).rejects.toMatchObject({
    code: 'fault-not-possible',
    details: { reason: 'it has no packet queue' },
  });
  expect(commands).toEqual([{ type: 'apply', fault: FAULT, command: 1 }]);
});

test('a tap that fails to start reports the reason', async () => {
  const { output, target } = fakeTap(null, 'socket failed (errno 1)');
  output.end();
  await expect(attachTap(target)).rejects.toMatchObject({
    code: 'tap-refused',
    details: { container: 'api', reason: 'socket failed (errno 1)' },
  });
});

test('a tap that sends an invalid message is removed', async () => {
  const { output, target } = fakeTap();
  output.write('what?\n');
  await expect(attachTap(target)).rejects.toMatchObject({ code: 'tap-refused' });
  expect(output.writableEnded).toBe(true);
});

test('the report stream ends when the container exits, and fails if only the tap exits', async () => {
  const stopped = fakeTap();
  stopped.say({ type: 'ready' });
  const tap = await attachTap(stopped.target);
  stopped.say({ type: 'end' });
  stopped.output.end();
  for await (const _ of tap.reports(new AbortController().signal)) expect.unreachable();
  await expect(tap.apply(FAULT)).rejects.toMatchObject({ code: 'container-gone' });
  await tap.heal('f');

  const killed = fakeTap();
  killed.say({ type: 'ready' });
  const other = await attachTap(killed.target);
  killed.output.end();
  const reports = other.reports(new AbortController().signal)[Symbol.asyncIterator]();
  await expect(reports.next()).rejects.toMatchObject({ code: 'tap-refused' });
});

test('passes lessons on only while it is learning, and then tells the tap to stop', async () => {
  const { say, commands, target } = fakeTap();
  say({ type: 'ready' });
  const tap = await attachTap(target);
  const [stop, scope, ports] = [new AbortController(), { ports: [80], except: [] }, [] as number[]];
  const teach = (port: number) => say({ type: 'lesson', lesson: { port, problem: 'tls' } });
  const onStarted = (): void => {
    teach(80);
    stop.abort();
  };
  await tap.learn(scope, { onStarted, onLesson: ({ port }) => ports.push(port) }, stop.signal);
  teach(81);
  await tap.probe();
  expect(ports).toEqual([80]);
  expect(commands).toMatchObject([{ type: 'learn', scope }, { type: 'learn', scope: null }, { type: 'probe' }]);
});

test('does not quote a message that was cut short', async () => {
  const { output, target } = fakeTap();
  output.end('{"type":"lesson","lesson":{"body":s3cret');
  await expect(attachTap(target)).rejects.toMatchObject({ message: expect.not.stringContaining('s3cret') });
});
