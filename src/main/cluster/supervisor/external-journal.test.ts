import { expect, test } from 'vitest';
import type { ExternalStep } from '#protocol/external.ts';
import type { JournalBody } from '#core/shared/state/journal.ts';
import { ExternalJournal } from './external-journal.ts';

const steps = (count: number): ExternalStep[] =>
  Array.from({ length: count }, (_, atMs) => ({
    atMs,
    external: 'socket',
    node: null,
    peer: '::1',
    step: 'stored',
    ok: true,
  }));

test('records the first step at once, batches later ones, and counts those dropped in a flood', () => {
  const recorded: JournalBody[] = [];
  let nowMs = 0;
  const externals = new ExternalJournal(
    (body) => recorded.push(body),
    () => nowMs,
  );
  externals.take({});
  externals.take({ externalSteps: { steps: steps(1), dropped: 0 } });
  expect(recorded).toEqual([{ type: 'external-steps', steps: steps(1), dropped: 0 }]);
  nowMs = 250;
  externals.take({ externalSteps: { steps: steps(300), dropped: 2 } });
  externals.take({ externalSteps: { steps: steps(300), dropped: 0 } });
  expect(recorded).toHaveLength(1);
  nowMs = 1_000;
  externals.take({});
  expect(recorded[1]).toMatchObject({ dropped: 502, steps: { length: 100 } });
  externals.take({ externalSteps: { steps: steps(2), dropped: 0 } });
  externals.flush();
  externals.flush();
  expect(recorded.slice(2)).toEqual([{ type: 'external-steps', steps: steps(2), dropped: 0 }]);
});
