/** The proof of a race as two columns. Pure. */
import type { RaceProof, RaceSide } from './proof.ts';

const columnOf = ({ calls, status, endMs }: RaceSide, title: string, height: number): string[] => [
  title,
  ...Array.from({ length: height }, (_, index) => {
    const call = calls[index];
    return call === undefined ? '' : `${`${call.atMs}–${call.endMs}`.padStart(9)} ms  ${call.name}`;
  }),
  `${String(endMs).padStart(9)} ms  → ${status ?? 'no response'}`,
];

/** The calls and responses of both requests, in the order of time. */
export const raceSteps = (sides: RaceProof['sides']) =>
  sides
    .flatMap(({ calls, status, endMs }, side) => [
      ...calls.map(({ name, atMs, isWrite }) => ({ side, atMs, name, action: isWrite ? 'writes' : 'reads' }) as const),
      { side, atMs: endMs, name: String(status ?? '–'), action: 'responds' } as const,
    ])
    .toSorted((a, b) => a.atMs - b.atMs);

export function raceLines({ sides: [first, second] }: RaceProof): string[] {
  const height = Math.max(first.calls.length, second.calls.length);
  const titleOf = ({ mark }: RaceSide, name: string): string => `Request ${name}${mark === null ? '' : ` (${mark})`}`;
  const [left, right] = [columnOf(first, titleOf(first, 'A'), height), columnOf(second, titleOf(second, 'B'), height)];
  const width = Math.max(...left.map(({ length }) => length));
  return left.map((text, index) => `${text.padEnd(width)}  |  ${right[index] ?? ''}`.trimEnd());
}
