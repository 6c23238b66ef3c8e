import { expect, test } from 'vitest';
import type { RecordedEvent } from '#core/compose/resilience/recording/events.ts';
import { sendRound } from './send-round.ts';

test.each([
  ['Idempotency-Key', true],
  ['Stripe-Signature', true],
  ['X-GitHub-Delivery', true],
  ['Authorization', false],
])('a request with the header %s must take effect once: %s', async (name, hasKey) => {
  const events: RecordedEvent[] = [];
  const request = {
    isWrite: true,
    target: { service: 'api' },
    prepare: async () => ({ spec: { headers: { [name]: '1' } } }),
    sendAtOnce: async () => undefined,
  };
  const context = {
    client: { call: async () => ({ nodes: [] }) },
    traffic: { requests: [request] },
    record: (event: RecordedEvent) => events.push(event),
  };
  await sendRound({ type: 'send-round', request: 0, kind: 'in-turn', gapMs: 0 }, context as never);
  expect(events.map((event) => 'hasKey' in event)).toEqual([hasKey]);
});
