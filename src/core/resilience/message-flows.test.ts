/** Connections without responses: publishers, consumers and subscriptions. */
import { describe, expect, test } from 'vitest';
import type { Evidence, MessageBatch, TimeRange } from './evidence.ts';
import { BEFORE, DURING, every, evidence, kinds, request, textOf } from './evidence.testing.ts';
import { RESILIENCE_FAULTS } from './faults.ts';

const { slow, hung, refused, restarted } = RESILIENCE_FAULTS;
const AFTER = { startMs: DURING.endMs, endMs: DURING.endMs + 35_000 };
const SOON = { startMs: DURING.endMs, endMs: DURING.endMs + 3_000 };
const toBroker = (from: string) => ({ from, to: 'broker', port: 8000 });

/** Two messages a second. */
const flow = (from: string, kind: MessageBatch['flow'], ...ranges: TimeRange[]): MessageBatch[] =>
  ranges.flatMap(({ startMs, endMs }) =>
    Array.from({ length: (endMs - startMs) / 500 }, (_, index) => ({
      ...toBroker(from),
      flow: kind,
      atMs: startMs + 100 + index * 500,
      count: 1,
    })),
  );

const seen = (from: string, kind: MessageBatch['flow'], messages: MessageBatch[], change: Partial<Evidence> = {}) =>
  evidence([], {
    edge: toBroker(from),
    traffic: { flows: [kind], intervalMs: 500 },
    origins: [],
    messages,
    after: AFTER,
    ...change,
  });

describe.each([hung, refused, restarted])('a consumer under $name', (fault) => {
  const producing = flow('beat', 'sent', BEFORE, AFTER);
  const consumer = (...messages: MessageBatch[][]) =>
    fault.evaluate(seen('worker', 'pushed', [...flow('worker', 'pushed', BEFORE), ...messages.flat()]));

  test('recovers when deliveries resume', () => {
    const cell = consumer(producing, flow('worker', 'pushed', AFTER));
    expect(cell).toMatchObject({ state: fault === restarted ? 'fine' : 'broken', recoveredMs: 100 });
    expect(textOf(cell)).toContain('resumes after 100 ms');
  });

  test('has a weak spot when deliveries do not resume', () => {
    expect(kinds(consumer(producing))).toEqual(['no-recovery']);
  });

  test('has not recovered when only the messages that the fault held back arrive', () => {
    const released = flow('worker', 'pushed', { startMs: AFTER.startMs, endMs: AFTER.startMs + 1_000 });
    expect(kinds(consumer(producing, released))).toEqual(['no-recovery']);
  });

  test('is not blamed when its producer did not recover', () => {
    const cell = consumer(flow('beat', 'sent', BEFORE));
    expect([cell.state, textOf(cell)]).toEqual(['unclear', 'its producers sent nothing after the fault']);
  });
});

test('a subscription that stays dead is found although calls on the same connection recover', () => {
  const calls = [BEFORE, AFTER].flatMap((span) => every(500, span, (atMs) => request(toBroker('web'), atMs, 1)));
  const change: Partial<Evidence> = { requests: calls, traffic: { flows: ['calls', 'pushed'], intervalMs: 500 } };
  const kindsWith = (...ranges: TimeRange[]) =>
    kinds(restarted.evaluate(seen('web', 'pushed', flow('web', 'pushed', ...ranges), change)));
  expect([kindsWith(BEFORE), kindsWith(BEFORE, AFTER)]).toEqual([['no-recovery'], []]);
});

describe('a publisher', () => {
  const publisher = (...ranges: TimeRange[]) => seen('beat', 'sent', flow('beat', 'sent', ...ranges), { after: SOON });

  test('that does not wait for responses is unaffected by a delay or a hang', () => {
    for (const fault of [slow, hung])
      expect(fault.evaluate(publisher(BEFORE, DURING, SOON))).toMatchObject({ state: 'fine' });
  });

  test('that stops after a few more messages does not pass a hang', () => {
    const firstSeconds = { startMs: DURING.startMs, endMs: DURING.startMs + 3_000 };
    expect(hung.evaluate(publisher(BEFORE, firstSeconds, SOON)).state).toBe('broken');
  });

  test('does not pass the refused fault if its messages bypassed it', () => {
    expect(refused.evaluate(publisher(BEFORE, DURING, SOON)).state).toBe('unclear');
  });

  test('that drops messages during an outage is distinguished from one that sends them later', () => {
    const skipping = publisher(BEFORE, SOON);
    expect(textOf(restarted.evaluate(skipping))).toBe('resumes after 100 ms; about 20 fewer messages than normal');
    const backlog: MessageBatch = { ...toBroker('beat'), flow: 'sent', atMs: SOON.startMs + 100, count: 20 };
    const catchingUp = { ...skipping, messages: [...skipping.messages, backlog] };
    expect(textOf(restarted.evaluate(catchingUp))).toBe('resumes after 100 ms');
  });

  test('that never publishes again has a weak spot', () => {
    expect(kinds(restarted.evaluate(publisher(BEFORE)))).toEqual(['no-recovery']);
  });
});
