/** Mechanisms of bugs that were reported against public applications. */
import { expect, test } from 'vitest';
import { retestLines } from '../../resilience/formats/heading.ts';
import { withFixes } from '../../resilience/result/comparison.ts';
import { findingsOf } from '../../resilience/result/findings.ts';
import { joinMessages } from '../../resilience/texts/texts.ts';
import { applicationOf, ROUTE } from './designs.testing.ts';
import type { Process } from './process.testing.ts';
import { simulate, statesOf } from './simulate.testing.ts';
import type { Application } from './world.testing.ts';

test('a GET that adds a record is tested, and one that only counts itself is not', async () => {
  const chat: Application = {
    tables: { visitors: [], rooms: [], pages: [{ id: 1, views: 0 }] },
    routes: {
      'POST /visitor': ({ sql }) => sql.insert('visitors', { name: 'Ada' }).then(() => 200),
      async 'GET /room'({ sql }) {
        if ((await sql.select('rooms')).length === 0) await sql.insert('rooms', { status: 'open' });
      },
      'GET /page': ({ sql }) => sql.update('pages', 1, ({ views }) => ({ views: Number(views) + 1 })).then(() => 200),
      'POST /close': ({ sql }) => sql.update('rooms', 1, () => ({ status: 'closed' })).then(() => 200),
    },
  };
  const { report } = await simulate(chat, { faults: ['twice'] });
  expect(statesOf(report)).toEqual({
    'POST /visitor': { twice: 'fine' },
    'GET /room': { twice: 'weak' },
    'GET /page': {},
    'POST /close': { twice: 'fine' },
  });
});

test('a job that begins before the response is advised a sweep, and no transaction', async () => {
  const application = { ...applicationOf({ steps: ['line'], job: 'resumed', retries: true }), loops: {} };
  const { report } = await simulate(application, { faults: ['kill'] });
  expect(findingsOf(report).map(({ fix }) => joinMessages(fix))).toEqual([
    expect.stringContaining('also at each start'),
  ]);
});

test('a retest names the faults that a partial fix has cleared', async () => {
  const signUp = (isPartlyFixed: boolean): Application => ({
    tables: { marks: [], credits: [] },
    routes: {
      async [ROUTE]({ sql }: Process) {
        const mark = await sql.insert('marks', { cents: 900 });
        await sql.update('marks', mark, () => false);
        await sql
          .insert('credits', { cents: 900 })
          .catch((error: unknown) => (isPartlyFixed ? sql.insert('credits', { cents: 900 }) : Promise.reject(error)));
      },
    },
  });
  const [before, after] = [
    await simulate(signUp(false), { faults: ['cut'] }),
    await simulate(signUp(true), { faults: ['cut'] }),
  ];
  expect(retestLines(withFixes(before.report, after.report))).toContain(
    'Partly fixed: POST web:80/checkout, cut: it no longer shows when web → db is cut before INSERT credits, after UPDATE marks.',
  );
  expect(retestLines(withFixes(before.report, before.report))).toEqual([]);
});

// A lost response to the INSERT leaves a failed request's pending row, which is shown for review.
test.each([
  ['with its key', 'review', true],
  ['without a key', 'weak', false],
])('a worker that settles a pending refund %s gets %s', async (_, state, hasKey) => {
  const settle = async (process: Process, id: number, token: string): Promise<void> => {
    await process.charge(900, hasKey ? token : undefined);
    await process.sql.update('refunds', id, () => ({ status: 'paid' }));
  };
  const sweep = async (process: Process): Promise<void> => {
    for (const { id, status, token, at } of await process.sql.select('refunds'))
      if (status === 'pending' && Number(at) < process.now() - 5_000) await settle(process, Number(id), String(token));
  };
  const application: Application = {
    tables: { refunds: [] },
    routes: {
      async [ROUTE](process) {
        const token = process.uuid();
        const id = await process.sql.insert('refunds', { status: 'pending', token, at: process.now() });
        await settle(process, id, token).catch(() => undefined);
      },
    },
    loops: {
      worker: [
        async (process) => {
          for (;;) await process.sleep(3_000).then(() => sweep(process).catch(() => undefined));
        },
      ],
    },
  };
  const { cut } = statesOf((await simulate(application, { faults: ['cut'] })).report)[ROUTE] ?? {};
  expect(cut).toBe(state);
});
