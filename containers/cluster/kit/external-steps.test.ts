import { expect, test } from 'vitest';
import {
  CLIENT_STEPS_PER_SAMPLE,
  EXTERNAL_STEPS_PER_SAMPLE,
  type ExternalStep,
} from '../../shared/protocol/external.ts';
import { ExternalSteps } from './external-steps.ts';

const step = (told: Partial<ExternalStep>): ExternalStep => ({
  atMs: 1,
  external: 'calculator',
  node: null,
  peer: 'curl',
  step: 'submit',
  ok: true,
  ...told,
});

test('keeps the newest steps of external programs under a flood, and counts the dropped ones', () => {
  const steps = new ExternalSteps();
  expect(steps.take()).toEqual({});
  for (let atMs = 0; atMs < EXTERNAL_STEPS_PER_SAMPLE + 7; atMs++) steps.note(step({ external: 'socket', atMs }));
  const { externalSteps } = steps.take();
  expect(externalSteps?.dropped).toBe(7);
  expect(externalSteps?.steps.map(({ atMs }) => atMs)).toEqual(
    Array.from({ length: EXTERNAL_STEPS_PER_SAMPLE }, (_, at) => at + 7),
  );
  expect(steps.take()).toEqual({});
});

test("merges a client's repeated steps, ordered by last occurrence, without displacing external programs' steps", () => {
  const steps = new ExternalSteps();
  steps.note(step({ external: 'socket', step: 'stored' }));
  for (let atMs = 0; atMs < 1_000; atMs++) {
    steps.noteCoalesced(step({ atMs }));
    steps.noteCoalesced(step({ atMs, ok: false, code: 'bad-expression', reason: `of ${atMs}` }));
  }
  steps.noteCoalesced(step({ atMs: 1_000 }));
  expect(steps.take().externalSteps).toEqual({
    dropped: 0,
    steps: [
      step({ external: 'socket', step: 'stored' }),
      step({ atMs: 999, ok: false, code: 'bad-expression', reason: 'of 999', times: 1_000 }),
      step({ atMs: 1_000, times: 1_001 }),
    ],
  });
  for (let n = 0; n < CLIENT_STEPS_PER_SAMPLE + 3; n++) steps.noteCoalesced(step({ peer: `peer ${n}` }));
  expect(steps.take().externalSteps).toMatchObject({ dropped: 3 });
});
