/** Compares the checks with the full linearizability checker on short random histories. */
import { expect, test } from 'vitest';
import { checkLinearizable } from '#algorithms/linearizability.ts';
import type { Model } from '#algorithms/linearizability.ts';
import { createRandom } from '#algorithms/seeded-random.ts';
import type { SeededRandom } from '#algorithms/seeded-random.ts';
import { CounterCheck } from './counter-check.ts';
import { isDone, valuesOf } from './operation.ts';
import type { Contradiction, KeyCheck, GuaranteeOperation, GuaranteeOutcome } from './operation.ts';
import { QueueCheck } from './queue-check.ts';
import { RegisterCheck } from './register-check.ts';
import { SetCheck } from './set-check.ts';

const OPTIONS = { isOwnKey: true, withinMs: 0, searchSteps: 200_000 };
const HISTORIES = 1_000;

type Run = { history: GuaranteeOperation[]; found: Contradiction | null };

/** Three clients take turns, with responses from `answer`, until the check finds a violation. */
function runCheck(check: KeyCheck, random: SeededRandom, answer: (written: string[]) => string): Run {
  const history: GuaranteeOperation[] = [];
  const underWay: GuaranteeOperation[] = [];
  const written: string[] = [];
  const start = (nowMs: number, isWrite: boolean): GuaranteeOperation => {
    const value = isWrite ? String(written.push('') && written.length) : null;
    if (value !== null) written[written.length - 1] = value;
    const common = { client: 'client', call: '', response: null, endedMs: Infinity, outcome: null };
    const operation: GuaranteeOperation = { ...common, written: value, startedMs: nowMs };
    history.push(operation);
    check.started(operation);
    return operation;
  };
  const end = (operation: GuaranteeOperation, nowMs: number, outcome: GuaranteeOutcome): Contradiction | null => {
    operation.endedMs = nowMs;
    operation.outcome = outcome;
    return check.ended(operation);
  };
  end(start(0, false), 1, { kind: 'done', values: ['0'] });
  for (let nowMs = 2; nowMs < 40; nowMs += 1) {
    if (underWay.length < 3 && random.chance(0.5)) {
      underWay.push(start(nowMs, random.chance(0.5)));
      continue;
    }
    const [operation] = underWay.splice(random.integer(underWay.length), 1);
    if (operation === undefined) continue;
    const values = operation.written === null ? [answer(written)] : [];
    const outcome: GuaranteeOutcome = random.chance(0.15) ? { kind: 'unknown' } : { kind: 'done', values };
    const found = end(operation, nowMs, outcome);
    if (found !== null) return { history, found };
  }
  return { history, found: null };
}

function isLinearizable(
  model: Model<string, GuaranteeOperation>,
  history: readonly GuaranteeOperation[],
  areUnique: boolean,
): boolean {
  // A write without a response that no read observed cannot affect the verdict, but slows the search.
  const shown = new Set(history.flatMap(valuesOf));
  const known = history.filter(
    (operation) => isDone(operation) || (operation.written !== null && (!areUnique || shown.has(operation.written))),
  );
  const operations = known.map((input) => ({
    input,
    callMs: input.startedMs,
    returnMs: isDone(input) ? input.endedMs : Infinity,
  }));
  return checkLinearizable(model, operations).result === 'linearizable';
}

const register: Model<string, GuaranteeOperation> = {
  initial: '0',
  step: (state, operation) => operation.written ?? (valuesOf(operation)[0] === state ? state : undefined),
};
const counter: Model<string, GuaranteeOperation> = {
  initial: '0',
  step: (state, operation) =>
    operation.written === null ? (valuesOf(operation)[0] === state ? state : undefined) : String(Number(state) + 1),
};

test('checking a register in segments split at quiescent points matches checking its whole history', () => {
  let violations = 0;
  for (let seed = 0; seed < HISTORIES; seed += 1) {
    const random = createRandom(seed);
    const recent = (written: string[]) => written.at(-1 - random.integer(3)) ?? '0';
    const { history, found } = runCheck(new RegisterCheck(OPTIONS), random, recent);
    expect({ seed, isRight: isLinearizable(register, history, true) }).toEqual({ seed, isRight: found === null });
    if (found === null) continue;
    violations += 1;
    // The reported operations must conflict on their own, regardless of when or whether the other writes took effect.
    const rest = history.map((one) =>
      found.operations.includes(one) || one.written === null ? one : { ...one, outcome: null },
    );
    const named = rest.filter((one) => one.written !== null || found.operations.includes(one));
    expect({ seed, isRight: isLinearizable(register, named, true) }).toEqual({ seed, isRight: false });
  }
  expect(violations).toBeGreaterThan(HISTORIES / 10);
  expect(violations).toBeLessThan((HISTORIES * 9) / 10);
});

test('the counter check has no false positives, and few false negatives', () => {
  let [violations, missed] = [0, 0];
  for (let seed = 0; seed < HISTORIES; seed += 1) {
    const random = createRandom(seed);
    const near = (written: string[]) => String(Math.max(0, written.length - random.integer(3)));
    const { history, found } = runCheck(new CounterCheck(OPTIONS), random, near);
    const isRight = isLinearizable(counter, history, false);
    if (found !== null) expect({ seed, isRight }).toEqual({ seed, isRight: false });
    if (!isRight) violations += 1;
    if (!isRight && found === null) missed += 1;
  }
  expect(violations).toBeGreaterThan(HISTORIES / 10);
  expect(missed / violations).toBeLessThan(0.05);
});

test.each([
  ['lost', 0, /read 0 after a had read 0 and 1 increment had been acknowledged/],
  ['applied twice', 2, /read 2 after a had read 0, with 1 increment that may/],
])('a slow increment that overlaps many reads is detected when it is %s', (_, count, sentence) => {
  const check = new CounterCheck(OPTIONS);
  const operation = (written: string | null, startedMs: number): GuaranteeOperation => {
    const started = { client: 'a', call: '', response: null, outcome: null, written, startedMs, endedMs: Infinity };
    check.started(started);
    return started;
  };
  const end = (one: GuaranteeOperation, endedMs: number, value: number) =>
    check.ended(Object.assign(one, { endedMs, outcome: { kind: 'done', values: [String(value)] } }));
  end(operation(null, 0), 1, 0);
  const slow = operation('1', 2);
  for (let atMs = 10; atMs < 300; atMs += 10) expect(end(operation(null, atMs), atMs + 1, count / 2)).toBeNull();
  end(slow, 400, 0);
  expect(end(operation(null, 500), 501, count)?.sentence).toMatch(sentence);
});

/** Runs one operation of 1 ms that overlaps no other. */
function runAlone(check: KeyCheck, atMs: number, written: string | null, outcome: GuaranteeOutcome) {
  const operation = {
    client: 'client',
    call: '',
    response: null,
    written,
    startedMs: atMs,
    endedMs: atMs + 1,
    outcome,
  };
  check.started(operation);
  return check.ended(operation);
}
const EMPTY: GuaranteeOutcome = { kind: 'done', values: [] };

test('a set that loses an element is unsettled during the grace period, and violated after it', () => {
  const check = new SetCheck({ ...OPTIONS, withinMs: 60_000 });
  const run = (atMs: number, written: string | null, values: string[]) =>
    runAlone(check, atMs, written, { kind: 'done', values });
  run(0, '1', []);
  expect([run(5_000, null, ['1']), check.isSettled()]).toEqual([null, true]);
  expect([run(55_000, null, []), check.isSettled()]).toEqual([null, false]);
  expect(run(61_000, null, [])?.sentence).toContain('did not find 1');
});

test('each element of a queue must appear within its own grace period, however busy the queue is', () => {
  const check = new QueueCheck({ ...OPTIONS, withinMs: 2_000 });
  const violations = [0, 1_000, 2_000].map((atMs) => {
    runAlone(check, atMs, `added at ${atMs}`, EMPTY);
    return runAlone(check, atMs + 500, null, EMPTY)?.sentence;
  });
  expect(violations).toEqual([undefined, undefined, expect.stringContaining('added at 0 was acknowledged')]);
});

test('a shared register reports that its writes have stopped', () => {
  const check = new RegisterCheck({ ...OPTIONS, isOwnKey: false });
  runAlone(check, 0, null, EMPTY);
  for (let n = 1; !check.isFull(); n += 1) {
    expect(check.gap()).toBeNull();
    runAlone(check, 2 * n, String(n), { kind: 'unknown' });
  }
  expect(check.gap()).toContain('Writes stopped after 5000');
});
