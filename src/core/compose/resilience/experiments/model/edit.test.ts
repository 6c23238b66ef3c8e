import { expect, test } from 'vitest';
import { editOf } from './edit.ts';

test.each([
  [120000, 95050, '12 → 9505'],
  ['1200.00', '950.50', '12 → 9505'],
  ['Price: 1.200,00 € each', 'Price: 950,50 € each', '12 → 9505'],
  ['$1,200', '$950.5', '12 → 9505'],
  ['Status: In review', 'Status: Published', 'in review → published'],
  ['in_review', 'published', 'in review → published'],
  [15, 14, '15 → 14'],
  [1, 0, '1 → 0'],
  [10, 100, null],
  [null, 'Lamp', null],
  ['Last attempt:', 'Last attempt: Lamp', null],
  ['a'.repeat(501), 'b', null],
])('edit %#', (from, to, edit) => {
  expect(editOf(from, to)).toBe(edit);
});
