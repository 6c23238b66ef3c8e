/** Project rule: no test may depend on the speed of the machine. */

const TEST_FILE = /\.(test|spec|cases)\.tsx?$|^e2e\/(pages|support)\/|^e2e\/fixtures\.ts$/;
/**
 * A comment that exempts the next line, with a reason. Meant for uses of real time that cannot fail on a slow machine.
 */
const EXEMPTION = /^\s*\/\/ Real time: \S/;

const SLEEP = 'sleeps; await an event or use a virtual clock';
const ELAPSED = 'measures elapsed time; use a virtual clock, or move it to bench/';
const TIMEOUT = 'sets its own timeout; use the default, or a constant of scripts/test/timeouts.ts';

const PATTERNS: [RegExp, string][] = [
  [/waitForTimeout\(/, SLEEP],
  [/new Promise(<\w+>)?\(\((\w+)\) => (void )?setTimeout\(\2\b/, SLEEP],
  [/await (sleep|delay|setTimeout)\(/, SLEEP],
  [/(performance\.now|Date\.now|hrtime\.bigint|monotonicMs)\(\) - (start|beg[aiu]n|before|since|t0)/i, ELAPSED],
  // Match `timeout` only as a test runner option, because it is also a field of scenarios and load plans.
  [/\{ ((tags|scope|encoding|interval): [^{}]*, )?timeout: \d[\d_]{3,}(, interval: [\d_]+)? \}/, TIMEOUT],
  [/(test\.setTimeout|AbortSignal\.timeout)\(\d/, TIMEOUT],
  [/^( {2})?\}, \d\d+_000\);$/, TIMEOUT],
  [/vi\.wait(For|Until)\(/, 'vi.waitFor gives up after a second by default; use expect.poll'],
];

export function timingComplaints({ name, text }: { name: string; text: string }): string[] {
  if (!TEST_FILE.test(name) || name === 'scripts/test/timing-rule.test.ts') return [];
  const lines = text.split('\n');
  const hasWaitOptions = /timeout: WAIT_TIMEOUT_MS|PROGRAM_POLL/.test(text);
  return lines.flatMap((line, index) => {
    if (EXEMPTION.test(lines[index - 1] ?? '') || (hasWaitOptions && line.includes('vi.wait'))) return [];
    return PATTERNS.filter(([pattern]) => pattern.test(line)).map(([, message]) => `${name}:${index + 1}: ${message}`);
  });
}
