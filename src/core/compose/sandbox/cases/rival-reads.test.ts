import { expect, test } from 'vitest';
import { updated } from '../../resilience/experiments/experiments.testing.ts';
import type { Bench } from '../lab/bench.ts';
import type { LearnedWrite } from '../journey/learned-writes.ts';
import { confirmRivals, possibleRivalsIn } from './rival-reads.ts';
import { capturedOf } from '../journey/smoke-test.testing.ts';
import { isNamed } from '#main/compose/resilience/learning-notebook.ts';

const response = { status: 200, headers: {}, body: '{}' };
const stepOf = (target: string, state: number, more = {}) => ({
  name: target,
  state,
  appended: [],
  changed: [],
  captured: capturedOf({ target, response, ...more }, state),
});
const journey = {
  steps: [{ ...stepOf('/callback', 2, { body: {} }), transitions: ['orders.state paid'] }],
  reads: new Map([stepOf('/cart', 1), stepOf('/return', 3), stepOf('/orders', 4)].map((read) => [read.name, read])),
};

/** `pays` gets the read that was sent since the restore. */
async function rivalsIf(pays: (read: number | null) => boolean, patterns: string[] = [], writes: object[] = []) {
  let sent: number | null = null;
  const changes = async () => (pays(sent) ? [updated('orders', { id: 1, state: 'open' }, { state: 'paid' })] : []);
  const bench = {
    services: { awaitRunning: async () => {} },
    clock: { now: () => 0 },
    gates: { quietMs: Infinity },
    stores: { restore: async () => (sent = null), changes },
    writes: { send: async (read: number) => (sent = read) },
  };
  const rivals = await confirmRivals(
    bench as unknown as Bench,
    possibleRivalsIn(journey, { only: patterns, skipped: [], isNamed }),
    writes as LearnedWrite[],
  );
  return rivals.map(({ label, state }) => `${label} from ${state}`);
}

test('a later read that sets the state is a write, unless a pending job has set it', async () => {
  expect(await rivalsIf((read) => read === 0)).toEqual(['GET web:80/return from 2']);
  expect(await rivalsIf(() => true)).toEqual([]);
});

test('a plain read gets a row only if a pattern names nothing else', async () => {
  const patterns = ['GET /orders'];
  expect(await rivalsIf(() => false, patterns)).toEqual(['GET web:80/orders from 2']);
  expect(await rivalsIf(() => false, patterns, [{ patterns }])).toEqual([]);
});
