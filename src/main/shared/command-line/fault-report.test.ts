import { expect, test } from 'vitest';
import { describeHealed } from './fault-report.ts';

const NO_RULES = { subject: 'api', quantity: 'rules', asked: 0, found: 0, ok: true } as const;
const CLEAN = { clean: true, unknown: null, checks: [NO_RULES, NO_RULES], othersOn: 0, down: [] };

test('a fault that the engine could not undo is not reported as healed', () => {
  const healed = [
    { fault: 'pause-1', reason: 'healed' as const },
    { fault: 'pause-2', reason: 'failed' as const },
  ];
  expect(describeHealed({ ...CLEAN, healed })).toEqual({
    lines: ['pause-1 healed', 'pause-2 could not be healed', 'All faults cleared (2 checks passed)'],
    code: 1,
  });
  expect(describeHealed({ ...CLEAN, healed: healed.slice(0, 1) }).code).toBe(0);
});

test.each([
  [{ found: 1, ok: false }, false, 'not cleared: api active rules: expected 0, measured 1  MISMATCH', 1],
  [{ found: null, ok: null }, null, 'Not verified: the reason', 1],
  [{ quantity: 'other-rules', found: 1, ok: null }, null, 'still active: the reason', 0],
] as const)('heal with the check %j', (check, clean, line, code) => {
  const checks = [{ ...NO_RULES, ...check }];
  expect(describeHealed({ ...CLEAN, healed: [], clean, unknown: 'the reason', checks })).toEqual({
    lines: [line],
    code,
  });
});
