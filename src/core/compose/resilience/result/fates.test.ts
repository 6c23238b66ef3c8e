import { expect, test } from 'vitest';
import type { WriteCell, WriteRow, WriteWeakness } from '../experiments/model/write-row.ts';
import { message } from '../message.ts';
import { retestedWrites, withRetests } from './write-retest.ts';

const race = (...requests: string[]) => ({ kind: 'race', places: ['db: wallet'], requests }) as WriteWeakness;
const half = (place: string) => ({ kind: 'partial-write', places: [place], requests: ['pay'] }) as WriteWeakness;
const cell = (fault: WriteCell['fault'], ...weaknesses: WriteWeakness[]): WriteCell => ({
  fault,
  state: weaknesses.length > 0 ? 'weak' : 'fine',
  said: [],
  weaknesses,
});
const pay = (...cells: WriteCell[]): WriteRow[] => [
  { request: 'pay', changes: ['db: wallet', 'db: a', 'db: b', 'db: c'], cells },
];

function fatesOf(before: WriteRow[], now: WriteRow[]) {
  const { fixed, unconfirmed } = retestedWrites(withRetests(before, now));
  return { fixed: fixed.map(({ fault }) => fault), unconfirmed: unconfirmed.map(({ reason }) => reason.text) };
}

test('a double click is fixed while a race with another write stays', () => {
  const other = cell('pair', race('pay', 'cancel'));
  const now = pay(cell('twice'), other);
  expect(fatesOf(pay(cell('twice', race('pay')), other), now)).toEqual({ fixed: ['twice'], unconfirmed: [] });
});

test('one of two weak spots of a check is fixed, unless a new one or a doubt may hide it', () => {
  const before = pay(cell('cut', half('db: a'), half('db: b')));
  const doubt = message('resilience.write.unfinished');
  const fates = [
    cell('cut', half('db: b')),
    cell('cut', half('db: b'), half('db: c')),
    { ...cell('cut', half('db: b')), doubt },
  ].map((now) => fatesOf(before, pay(now)));
  expect(fates).toEqual([
    { fixed: ['cut'], unconfirmed: [] },
    { fixed: [], unconfirmed: ['resilience.unconfirmed.hidden'] },
    { fixed: [], unconfirmed: [doubt.text] },
  ]);
});
