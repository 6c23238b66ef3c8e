import { expect, test } from 'vitest';
import { summarize } from './summary.mjs';

const stage = { name: 'unit', seconds: 2, busy: 0.5, peakLoad: 3, durations: [], passed: 3, failures: [], skipped: [] };
const run = { seconds: 5, isCi: false };

test('the last line has the totals, and failures are named', () => {
  expect(summarize([stage, stage], run)).toEqual({ failed: 0, text: expect.stringMatching(/\n6 passed, 0 failed$/) });
  const { text, failed } = summarize([stage, { ...stage, failures: ['a.test.ts › adds'] }], run);
  expect(failed).toBe(1);
  expect(text).toMatch(/^failed: a\.test\.ts › adds\n[^]*\n6 passed, 1 failed$/);
});

test('the slowest files of a stage are listed, each with the sum of its parts', () => {
  const durations = Object.entries({ a: [6], b: [4, 4], c: [1] }).flatMap(([file, parts]) =>
    parts.map((seconds) => ({ file, seconds })),
  );
  expect(summarize([{ ...stage, durations }], run).text).toMatch(
    /^unit +8\.0 s +b\nunit +6\.0 s +a\n\nunit +2\.0 s .* CPU 50 %, load up to 3\.0\n/,
  );
});

test('skipped tests are named with what they need, and fail a CI run', () => {
  const skipped = ['a.test.ts › one', 'a.test.ts › two', 'b.test.ts › three'].map((name) => ({ name, needs: 'curl' }));
  const { text, failed } = summarize([{ ...stage, skipped }], run);
  expect(failed).toBe(0);
  expect(text).toContain('skipped without curl; install curl:\n  a.test.ts (2 tests)\n  b.test.ts › three\n');
  expect(text).toMatch(/\n3 passed, 0 failed, 3 skipped$/);
  expect(summarize([{ ...stage, skipped }], { ...run, isCi: true }).failed).toBe(3);
});
