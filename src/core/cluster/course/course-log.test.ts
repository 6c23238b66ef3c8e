import { expect, test } from 'vitest';
import type { ExternalStep } from '#protocol/external.ts';
import { courseLog } from './course-log.ts';

const atMs = Date.UTC(2026, 2, 5, 6, 8, 9);
const step = (told: Partial<ExternalStep> & Pick<ExternalStep, 'step'>): ExternalStep => ({
  atMs,
  external: 'socket',
  node: null,
  peer: '10.0.0.7:40123',
  ok: true,
  ...told,
});

const one = (steps: ExternalStep[]) => [{ steps, dropped: 0 }];

test("heartbeats use the course's log format, and stored messages show their location", () => {
  const lines = courseLog(
    one([
      step({ step: 'connected' }),
      step({ step: 'is-datanode' }),
      step({ step: 'joined' }),
      step({ step: 'heartbeat' }),
      step({ step: 'heartbeat', ok: false, reason: 'no Alive for 5000 ms' }),
      step({ step: 'stored', record: 'messages/1', replicas: ['datanode-1', 'datanode-2'], storedAt: '10.0.0.2:7400' }),
      step({ step: 'stored', ok: false, code: 'no-primary' }),
      step({ step: 'left' }),
      step({ step: 'closed' }),
    ]),
    'Europe/Paris',
  );
  const at = '[05/03/2026, 07:08:09]';
  expect(lines.split('\n')).toEqual([
    `${at} Connected 10.0.0.7:40123`,
    `${at} Registered 10.0.0.7:40123`,
    `${at} Alive 40123`,
    `${at} Dead 40123`,
    `${at} Stored messages/1 of 10.0.0.7:40123 at 10.0.0.2:7400 (datanode-1, datanode-2)`,
    `${at} Dead 40123`,
    `${at} Disconnected 10.0.0.7:40123`,
    '',
  ]);
});

test('logs tasks, orders and lines, but not health checks', () => {
  const webhook = { external: 'webhook', node: 'slave-1a2b3c4d', peer: 'http://localhost:6000' } as const;
  const steps = [
    step({ ...webhook, step: 'health' }),
    step({ ...webhook, step: 'register' }),
    step({ ...webhook, step: 'register', ok: false, code: 'already-registered' }),
    step({ ...webhook, step: 'forgotten' }),
    step({ ...webhook, step: 'task-sent', task: 't1' }),
    step({ ...webhook, step: 'result', task: 't1' }),
    step({ external: 'pulling', step: 'order', peer: '' }),
    step({ external: 'pulling', step: 'result', node: 'w1', peer: 'w1', task: '7', ok: false, reason: 'no such task' }),
    step({ external: 'calculator', step: 'submit', peer: '10.0.0.7 curl/8', times: 3 }),
    step({ external: 'lines', step: 'line', peer: '10.0.0.7' }),
    step({ external: 'lines', step: 'quit', peer: '10.0.0.7' }),
  ];
  const who = 'slave-1a2b3c4d http://localhost:6000';
  expect(courseLog(one(steps), 'UTC').replaceAll('[05/03/2026, 06:08:09] ', '').split('\n')).toEqual([
    `Registered ${who}`,
    `Forgotten ${who}`,
    `Task t1 sent to ${who}`,
    `Task t1 finished by ${who}`,
    'Order placed',
    'Result of task 7 refused: no such task',
    'Task submitted by 10.0.0.7 curl/8 (3 times)',
    'Line of 10.0.0.7 answered',
    'Quit 10.0.0.7',
    '',
  ]);
});

test('logs the number of steps dropped under overload', () => {
  const log = courseLog([{ steps: [step({ step: 'connected' })], dropped: 12 }], 'UTC');
  expect(log).toBe('[05/03/2026, 06:08:09] Missing 12\n[05/03/2026, 06:08:09] Connected 10.0.0.7:40123\n');
});
