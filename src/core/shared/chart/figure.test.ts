import { expect, test } from 'vitest';
import { figureCsv } from './figure-csv.ts';
import { figureSvg } from './figure-svg.ts';
import type { Figure } from './figure.ts';
import { yScaleOf } from './scales.ts';

const titles = { title: 'Title', xTitle: 'Time (s)', yTitle: 'Latency (ms)' };
const lines = (values: (number | null)[], yScale: 'linear' | 'log' | 'fitted' = 'linear'): Figure => ({
  ...titles,
  kind: 'lines',
  x: [...values.keys()],
  xScale: 'linear',
  yScale,
  series: [{ name: 'p95', values }],
});

test.each<[string, Figure]>([
  ['no data', lines([])],
  ['only gaps', lines([null, null], 'log')],
  ['one value', lines([5], 'fitted')],
  ['zero on a log axis', lines([0, 10], 'log')],
  ['values below zero', lines([-3.5, -1], 'fitted')],
  ['no category', { ...titles, kind: 'bars', categories: [], series: [{ name: 'p95', values: [] }] }],
  [
    'an unbounded interval',
    {
      ...titles,
      kind: 'bars',
      categories: ['a'],
      series: [{ name: 'p95', values: [1], intervals: [{ low: null, high: null }] }],
    },
  ],
  [
    'a heat map',
    {
      ...titles,
      kind: 'heat',
      x: [1e9],
      xScale: 'clock',
      step: 1,
      countTitle: 'p95',
      bands: [{ low: 1, high: 2, counts: [3] }],
    },
  ],
])('a figure with %s has its titles, a legend and only finite coordinates', (_, figure) => {
  const svg = figureSvg(figure);
  for (const words of ['>Title<', '>Time (s)<', '>Latency (ms)<', '>p95']) expect(svg).toContain(words);
  expect(svg).not.toMatch(/NaN|Infinity|undefined/);
});

test('a bar is as high as its value, from zero', () => {
  const svg = figureSvg({
    ...titles,
    kind: 'bars',
    categories: ['a', 'b'],
    series: [{ name: 'n', values: [100, 300] }],
  });
  const [low = 0, high = 0] = [...svg.matchAll(/<rect x="[^>]*height="([\d.]+)"/g)].map(([, height]) => Number(height));
  expect(high / low).toBeCloseTo(3, 2);
});

test('an axis of counts has whole ticks, and ends above its values', () => {
  expect(yScaleOf([0, 2], 'linear').ticks.map(({ value }) => value)).toEqual([0, 1, 2, 3]);
});

test("a user's name stays text in a picture and in a spreadsheet", () => {
  const name = '=1+1,"<script>\u0001';
  const figure: Figure = {
    ...titles,
    title: name,
    kind: 'bars',
    categories: [name],
    series: [{ name, values: [1.23456] }],
  };
  expect(figureSvg(figure)).not.toContain('<script');
  expect(figureSvg(figure)).not.toContain('\u0001');
  expect(figureCsv(figure).split('\n')[1]).toBe(`"'=1+1,""<script>\u0001",1.235`);
});

test('a mark within the first or the last interval is drawn, and one far from the data is not', () => {
  const marks = [-5, -0.4, 2.4, 9].map((x) => ({ x, label: `at ${x}` }));
  expect(figureSvg({ ...lines([1, 2, 3]), marks } as Figure).match(/at -?[\d.]+/g)).toEqual(['at -0.4', 'at 2.4']);
});
