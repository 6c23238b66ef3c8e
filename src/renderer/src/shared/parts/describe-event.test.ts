import { afterEach, describe, expect, test } from 'vitest';
import type { MonitorEvent } from '#protocol/stream.ts';
import type { JournalBody } from '#core/shared/state/journal.ts';
import { setLanguage } from '../messages/i18n.ts';
import { describeEvent } from './describe-event.ts';

const told = (body: JournalBody) => describeEvent({ body });

describe('event descriptions', () => {
  test('a killed node is an error that links to the node', () => {
    expect(told({ type: 'node-exited', node: 'worker-2', cause: 'killed', exitCode: 137, atMs: 0 })).toEqual({
      text: 'worker-2 killed, exit code 137',
      node: 'worker-2',
      request: null,
      tone: 'error',
    });
  });

  test('an unobserved exit has no exit code', () => {
    const unseen = { type: 'node-exited', node: 'worker-2', cause: 'unknown', exitCode: -1, atMs: 0 } as const;
    expect(told(unseen)?.text).toBe('worker-2 ended, reason unknown');
    expect(told({ ...unseen, cause: 'removed' })?.text).toBe('worker-2 removed');
  });

  test('a deliberately removed node has the plain tone', () => {
    expect(told({ type: 'node-exited', node: 'worker-2', cause: 'removed', exitCode: 0, atMs: 0 })?.tone).toBe('plain');
  });

  test.each([
    ['unknown-city', 'plain'],
    ['too-large', 'plain'],
    ['weather-unavailable', 'error'],
  ])('a request that failed with %s has the tone %s', (code, tone) => {
    const sent = { id: 'r', subject: 'Pariss', answer: '', worker: null, replicas: [], tookMs: 1, curl: '' };
    const request = { ...sent, kind: 'weather' as const, outcome: 'error' as const, code };
    expect(told({ type: 'request-sent', request })?.tone).toBe(tone);
  });

  test('a monitor event is described from its own fields', () => {
    const event = { type: 'member-suspect', node: 'datanode-1', incarnation: 7, phi: 8.31, silentMs: 2_640 } as const;
    expect(told({ type: 'monitor-event', monitor: 'headnode', hlc: '1', event })).toMatchObject({
      text: 'datanode-1 suspect: silent for 2.64 s, φ 8.3',
      tone: 'retry',
    });
  });

  test('a repair from an older journal keeps its free-text reason', () => {
    const old = { type: 'repair-abandoned', shard: 3, to: 'datanode-2', repair: 'r1', reason: 'worker-1 is dead' };
    const event = old as unknown as MonitorEvent;
    expect(told({ type: 'monitor-event', monitor: 'headnode', hlc: '1', event })?.text).toContain('worker-1 is dead');
  });

  test('a rebalancing transfer has the plain tone, and a repair has the warning tone', () => {
    const toneOf = (code: 'rebalanced' | 'short') => {
      const event = { type: 'repair-started', shard: 3, from: 'a', to: 'b', repair: 'r1', reason: { code } } as const;
      return told({ type: 'monitor-event', monitor: 'headnode', hlc: '1', event })?.tone;
    };
    expect([toneOf('rebalanced'), toneOf('short')]).toEqual(['plain', 'retry']);
  });

  test('a request event links to the request', () => {
    const request = {
      id: 'r1',
      kind: 'calculate',
      subject: '4 * (2 + 3)',
      outcome: 'ok',
      answer: '20',
      worker: 'worker-1',
      replicas: [],
      tookMs: 5.1,
      curl: '',
    } as const;
    expect(told({ type: 'request-sent', request: { ...request, replicas: [] } })).toMatchObject({
      text: 'calculation 4 * (2 + 3): ok in 5.10 ms',
      request: 'r1',
      node: 'worker-1',
    });
  });

  test('a periodic monitor snapshot has no description', () => {
    expect(told({ type: 'monitor-picture', monitor: 'master', members: [], views: [] })).toBeNull();
  });
});

describe.each([
  ['master', 'worker-1'],
  ['headnode', 'datanode-1'],
] as const)('the cause that the %s gives for %s', (monitor, node) => {
  const base = { node, incarnation: 1, phi: 0.02, silentMs: 619 };
  const judged = { threshold: 8, pauseMs: 0, meanMs: 1_000, sigmaMs: 200 };
  const textOf = (event: MonitorEvent) => told({ type: 'monitor-event', monitor, hlc: '1', event })?.text;
  afterEach(() => setLanguage('en'));

  test.each([
    ['engine', 'the runtime reported its exit'],
    ['health-check', 'its health check failed'],
    ['silence', 'heartbeat timeout'],
    ['hung-up', 'its connection was closed'],
  ] as const)('a death by %s does not cite φ', (cause, text) => {
    expect(textOf({ type: 'member-dead', ...base, cause })).toBe(`${node} declared dead: ${text}`);
  });

  test('a restart is not shown as a failure, because every node of a kept cluster restarts', () => {
    const event = { type: 'member-dead', ...base, cause: 'replaced' } as const;
    expect(told({ type: 'monitor-event', monitor, hlc: '1', event })).toMatchObject({
      tone: 'plain',
      text: `${node} rejoined after a restart`,
    });
  });

  test('a death by silence cites φ and the probe', () => {
    expect(textOf({ type: 'member-dead', ...base, cause: 'phi-and-probe', phi: 12.5, silentMs: 4_200 })).toBe(
      `${node} declared dead: silent for 4.20 s, φ 12.5, and the probe failed`,
    );
  });

  test('a suspicion cites silence only at or above the threshold', () => {
    const suspect = { type: 'member-suspect', ...base, judged } as const;
    expect(textOf({ ...suspect, phi: 7.9 })).toBe(`${node} suspect: its connection was closed`);
    expect(textOf({ ...suspect, phi: 8 })).toBe(`${node} suspect: silent for 619 ms, φ 8.0`);
  });

  test('a suspicion recorded without a threshold claims no cause', () => {
    expect(textOf({ type: 'member-suspect', ...base })).toBe(`${node} suspect (last heartbeat 619 ms earlier)`);
  });

  test.each([
    ['fr', /déclaré mort\s: arrêt signalé par le runtime$/, /suspect\s: sa connexion a été fermée$/],
    ['es', /declarado muerto: el runtime informó de su salida$/, /sospechoso: se cerró su conexión$/],
  ] as const)('is translated to %s', (language, dead, suspect) => {
    setLanguage(language);
    expect(textOf({ type: 'member-dead', ...base, cause: 'engine', judged })).toMatch(dead);
    expect(textOf({ type: 'member-suspect', ...base, judged })).toMatch(suspect);
  });
});
