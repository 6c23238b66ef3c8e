import { expect, test } from 'vitest';
import type { Case, Defect } from './cases.ts';
import { deviationsOf, scoreSubjects, totalsOf, type Subject } from './score.ts';

const DEFECT: Defect = { what: 'an orphan', at: ['POST /orders'], damage: ['loss'], faults: ['cut', 'kill'] };
const CASE: Case = { name: 'shop', about: '', defects: [DEFECT], otherDefects: [], falseAlarms: [], noVerdict: [] };

/** Each check is `fault state [kind]`. */
const write = (label: string, ...checks: string[]): Subject => ({
  label,
  isWrite: true,
  isUntested: checks.length === 0,
  checks: checks.map((check) => {
    const [fault = '', state = '', ...kinds] = check.split(' ');
    return { fault, state, weaknesses: kinds.map((kind) => ({ kind })) };
  }),
});
const FOUND = write('POST /orders', 'cut weak partial-write');

test.each([
  ['its kind', 'found', FOUND],
  ['another kind of its family', 'found', write('POST /orders', 'cut review', 'kill weak lost-work')],
  ['a variant of its route', 'found', write('POST /orders #gift', 'cut weak lost-work')],
  ['a review', 'review', write('POST /orders', 'cut review')],
  ['a pass', 'missed', write('POST /orders', 'cut fine')],
  ['an inconclusive check', 'missed', write('POST /orders', 'cut unclear')],
  ['another family', 'missed', write('POST /orders', 'cut weak repeated-write')],
  ['another fault', 'missed', write('POST /orders', 'twice weak partial-write', 'pair review')],
  ['a longer route', 'missed', write('POST /orders/*/pay', 'cut weak partial-write')],
])('with %s, a defect is %s', (_, result, subject) => {
  expect(scoreSubjects(CASE, { old: [subject] }).defects).toEqual([{ defect: DEFECT, result }]);
});

test('a weak spot is a false alarm in the fix, and in the old half where no defect is', () => {
  const subjects = [write('POST /orders', 'twice weak race'), write('POST /tags', 'cut weak lost-work')];
  const score = scoreSubjects(CASE, { old: subjects, new: subjects });
  expect(score.falseAlarms).toEqual([
    { half: 'old', label: 'POST /tags' },
    { half: 'new', label: 'POST /orders' },
    { half: 'new', label: 'POST /tags' },
  ]);
  expect(totalsOf([score]).false_alarms).toBe(2);
});

test('another true defect covers only its own family', () => {
  const expected = { ...CASE, otherDefects: [{ what: 'a lost mail', at: ['POST /orders'], damage: ['loss'] }] };
  const alarmsOf = (kind: string): number =>
    scoreSubjects(expected, { new: [write('POST /orders', `cut weak ${kind}`)] }).falseAlarms.length;
  expect(['lost-work', 'lost-work repeated-write'].map(alarmsOf)).toEqual([0, 1]);
});

test('reviews are counted among the tested writes of the fix, and are no false alarms', () => {
  const fixed = [write('POST /a', 'cut review', 'kill review'), write('POST /b', 'cut fine'), write('POST /c')];
  expect(totalsOf([scoreSubjects(CASE, { old: [FOUND, write('POST /b', 'cut review')], new: fixed })])).toEqual({
    found: 1,
    defects_to_review: 0,
    missed: 0,
    false_alarms: 0,
    no_verdict: 1,
    fixed_to_review: 1,
    fixed_writes: 2,
  });
});

test('a result deviates unless it is listed, and so does a listed one that is gone', () => {
  const listed: Case = {
    ...CASE,
    defects: [{ ...DEFECT, known: { result: 'missed', why: '' } }],
    falseAlarms: [{ at: 'POST /orders', why: '' }],
    noVerdict: [{ at: 'POST /tags', why: '' }],
  };
  const wrong = { old: [write('POST /orders', 'cut fine')], new: [FOUND, write('POST /tags', 'cut unclear')] };
  const right = { old: [FOUND], new: [write('POST /orders', 'cut fine')] };
  expect([scoreSubjects(CASE, right), scoreSubjects(listed, wrong)].flatMap(deviationsOf)).toEqual([]);
  expect(deviationsOf(scoreSubjects(CASE, wrong))).toEqual([
    'POST /orders: missed, expected found (an orphan)',
    'POST /orders (new) is not listed in falseAlarms',
    'POST /tags (new) is not listed in noVerdict',
  ]);
  expect(deviationsOf(scoreSubjects(listed, right))).toEqual([
    'POST /orders: found, expected missed (an orphan)',
    'POST /orders no longer belongs in falseAlarms',
    'POST /tags no longer belongs in noVerdict',
  ]);
});
