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

test('the ten slowest files of all stages are listed, each with the sum of its parts', () => {
  const parts = [4, 4].map((seconds) => ({ file: 'split', seconds }));
  const durations = Array.from({ length: 12 }, (_, index) => ({ file: `file-${index}`, seconds: index + 0.5 }));
  const { text } = summarize(
    [
      { ...stage, durations },
      { ...stage, name: 'e2e', durations: parts },
    ],
    run,
  );
  const lines = text.split('\n\n', 1).join().split('\n');
  expect([lines.length, lines[1], lines[5], lines[10]]).toEqual([
    11,
    expect.stringMatching(/^unit +11\.5 s +file-11$/),
    expect.stringMatching(/^e2e +8\.0 s +split$/),
    expect.stringMatching(/^unit +3\.5 s +file-3$/),
  ]);
  expect(text).toMatch(/\n\nunit +2\.0 s .* CPU 50 %, load up to 3\.0\n/);
});

test('a run without any test fails', () => {
  expect(summarize([{ ...stage, passed: 0 }], run).failed).toBe(1);
});

test('skipped tests are named with what they need, and fail a CI run', () => {
  const skipped = ['a.test.ts › one', 'a.test.ts › two', 'b.test.ts › three'].map((name) => ({ name, needs: 'curl' }));
  const { text, failed } = summarize([{ ...stage, skipped }], run);
  expect(failed).toBe(0);
  expect(text).toContain('skipped without curl; install curl:\n  a.test.ts (2 tests)\n  b.test.ts › three\n');
  expect(text).toMatch(/\n3 passed, 0 failed, 3 skipped$/);
  expect(summarize([{ ...stage, skipped }], { ...run, isCi: true }).failed).toBe(3);
});
