import fc from 'fast-check';
import { expect, test } from 'vitest';
import { drawHeader, drawRow } from './draw.ts';
import { sequenceSvg } from './export-svg.ts';
import { formatOffset, layOut } from './layout.ts';
import type { Sequence, Span, Step } from './sequence.ts';
import type { SvgElement } from './svg-element.ts';
import { textWidth, wrapText } from './text-fit.ts';

const sequenceOf = (titles: readonly string[], steps: readonly Step[], spans: readonly Span[] = []): Sequence => ({
  title: titles[0] ?? '',
  zeroMs: 0,
  lanes: titles.map((title, index) => ({ id: String(index), title, kind: 'node' })),
  steps,
  spans,
  legend: {},
});
const note = (atMs: number, text = 'note'): Step => ({
  kind: 'note',
  lane: '0',
  tone: 'plain',
  atMs,
  label: text,
  title: text,
});

type Box = { left: number; right: number; top: number; bottom: number };

function textBoxes(elements: readonly SvgElement[]): Box[] {
  return elements.flatMap(({ tag, attributes, children: [text] }) => {
    if (tag !== 'text' || typeof text !== 'string') return [];
    const [x = 0, y = 0, size = 0] = [attributes['x'], attributes['y'], attributes['font-size']].map(Number);
    const width = textWidth(text, size);
    const anchor = attributes['text-anchor'];
    const left = x - (anchor === 'middle' ? width / 2 : anchor === 'end' ? width : 0);
    return { left, right: left + width, top: y - size * 0.9, bottom: y + size * 0.25 };
  });
}
const overlap = (a: Box, b: Box): boolean =>
  a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;

test('no text overlaps another or overflows the diagram, for any content', () => {
  const text = fc.oneof(
    fc.string({ maxLength: 60, size: 'max' }),
    fc.constantFrom('W'.repeat(200), '節点'.repeat(40), 'ok'),
  );
  const arrow = fc
    .record({
      atMs: fc.nat(3_600_000),
      tookMs: fc.nat(99_000),
      label: text,
      title: text,
      reason: text,
      from: fc.nat(1),
    })
    .map(({ from, tookMs, ...rest }): Step => {
      const ends = { from: String(from), to: String(1 - from), endMs: rest.atMs + tookMs };
      return { ...rest, ...ends, kind: 'arrow', style: 'plain' };
    });
  const steps = fc.array(
    fc.oneof(
      arrow,
      text.map((one) => note(0, one)),
    ),
    { maxLength: 3 },
  );
  const titles = fc.array(text, { minLength: 2, maxLength: 9 });
  const property = fc.property(titles, steps, fc.integer({ min: 300, max: 1_600 }), (lanes, all, width) => {
    const layout = layOut(sequenceOf(lanes, all), width);
    const body = layout.rows.flatMap((row) => drawRow(row, layout, String));
    for (const boxes of [textBoxes(drawHeader(layout, String)), textBoxes(body)]) {
      expect(boxes.filter((a) => boxes.some((b) => a !== b && overlap(a, b)))).toEqual([]);
      expect(boxes.filter(({ left, right }) => left < 0 || right > layout.width)).toEqual([]);
    }
  });
  fc.assert(property, { numRuns: 40 });
});

test('rows are in time order, and a span runs from its own step to the row before a later one', () => {
  const span: Span = { kind: 'fault', lanes: ['0', '1', '3'], fromMs: 10, toMs: 25 };
  const { rows, spans, lanes } = layOut(
    sequenceOf(['a', 'b', 'c', 'd'], [note(30), note(10), note(20)], [span]),
    1_000,
  );
  expect(rows.map(({ step }) => step.atMs)).toEqual([10, 20, 30]);
  const height = { top: rows[0]?.y, bottom: rows[2]?.top };
  expect(spans).toMatchObject([
    { ...height, left: lanes[0]?.x, right: lanes[1]?.x },
    { ...height, left: lanes[3]?.x, right: lanes[3]?.x },
  ]);
});

test('text that does not fit ends in an ellipsis', () => {
  expect(wrapText('one two three four', { width: 60, fontSize: 12, linesMax: 2 })).toEqual(['one two', 'three…']);
});

test('offsets have a sign, except for zero', () => {
  expect([-350, 0.2, 4_120].map(formatOffset)).toEqual(['−0.350\u00a0s', '0.000\u00a0s', '+4.120\u00a0s']);
});

test('the SVG file keeps users’ text as text, without characters that XML forbids', () => {
  const text = '"><script>&\u0000\ud800';
  const svg = sequenceSvg(sequenceOf([text], [{ ...note(0, text), reason: text, details: [text] }]));
  expect(svg).toContain('&#34;&#62;&#60;script&#62;&#38;\ufffd\ufffd');
  expect(svg).not.toMatch(/<script|\ud800/);
  expect(svg).not.toContain('\u0000');
});
