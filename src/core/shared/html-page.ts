/** Building blocks of a self-contained HTML report: no scripts or external resources, light and dark theme. */

const STYLE = `:root{color-scheme:light dark;--line:#8884;--dim:#888}body{font:14px/1.5 system-ui,sans-serif;max-width:960px;margin:24px auto;padding:0 16px}
h1{font-size:22px;margin:0}h2{font-size:16px;margin:24px 0 8px}table{border-collapse:collapse;width:100%}
th,td{padding:4px 12px 4px 0;border-bottom:1px solid var(--line);text-align:left;font-variant-numeric:tabular-nums}th{color:var(--dim);font-weight:500}
.num{text-align:right}.verdict{font-size:22px;font-weight:600}.pass{color:#12877a}.fail,.all-failed{color:#d03a3a}.inconclusive,.invalid{color:#a86c00}.none{color:var(--dim)}
svg{width:100%;height:auto}.sequence{box-sizing:border-box;margin:8px 0;border:1px solid var(--line);border-radius:8px;break-inside:avoid}.grid{stroke:var(--line)}.tick{fill:var(--dim);font-size:11px}.mark{stroke:#d03a3a;stroke-dasharray:2 3}.limit{stroke:#d03a3a}.limit-text{fill:#d03a3a;font-size:11px}
.legend span{margin-right:16px}.legend i{display:inline-block;width:14px;height:3px;margin-right:6px;vertical-align:middle}`;

export const htmlPage = (title: string, body: readonly string[]): string =>
  `<!doctype html><html><head><meta charset="utf-8"><meta name="viewport" content="width=device-width"><title>${escapeText(title)}</title><style>${STYLE}</style></head><body>${body.join('\n')}</body></html>\n`;

export const section = (title: string, html: string): string =>
  `<section><h2>${escapeText(title)}</h2>${html}</section>`;

export const paragraph = (text: string): string => `<p>${escapeText(text)}</p>`;

/** Renders a table. With `numbers`, all columns except the first are right-aligned. */
export function table(head: readonly string[], rows: readonly (readonly string[])[], numbers = true): string {
  const cell = (tag: 'th' | 'td') => (text: string, index: number) =>
    `<${tag}${numbers && index > 0 ? ' class="num"' : ''}>${escapeText(text)}</${tag}>`;
  const headRow = head.length === 0 ? '' : `<thead><tr>${head.map(cell('th')).join('')}</tr></thead>`;
  const bodyRows = rows.map((row) => `<tr>${row.map(cell('td')).join('')}</tr>`).join('');
  return `<table>${headRow}<tbody>${bodyRows}</tbody></table>`;
}

export type ReportLine = { name: string; colour: string; values: (number | null)[]; dash?: string };
export type Chart = {
  label: string;
  /** The x coordinates, in seconds of run time, ascending. Each line has one value for each. */
  seconds: readonly number[];
  lines: readonly ReportLine[];
  log: boolean;
  /** Thresholds, drawn as labelled horizontal lines. */
  limits: readonly { value: number; label: string }[];
  /** Vertical markers at seconds of run time; `number` is drawn beside the line. */
  marks: readonly { second: number; label: string; number?: number }[];
};

const WIDTH = 900;
const HEIGHT = 240;
const LEFT = 56;
const RIGHT = 12;
const TOP = 10;
const BOTTOM = 22;

export const escapeText = (text: string): string => text.replace(/[&<>"']/g, (char) => `&#${char.charCodeAt(0)};`);

/** Rounds up to 1, 2 or 5 times a power of ten. */
const niceMax = (value: number): number => {
  const power = 10 ** Math.floor(Math.log10(Math.max(value, 1e-9)));
  return ([1, 2, 5, 10].find((factor) => factor * power >= value) ?? 10) * power;
};

export function chartSvg(chart: Chart): string {
  const values = chart.lines.flatMap((line) => line.values).filter((value): value is number => value !== null);
  const all = [...values, ...chart.limits.map((limit) => limit.value)].filter((value) => value > 0);
  const high = chart.log ? 10 ** Math.ceil(Math.log10(Math.max(...all, 1))) : niceMax(Math.max(...all, 1));
  const low = chart.log ? 10 ** Math.floor(Math.log10(Math.min(...all, high / 10))) : 0;
  const [from = 0] = chart.seconds;
  const to = Math.max((chart.seconds.at(-1) ?? 0) + 1, from + 1);
  const x = (second: number) => LEFT + ((second - from) / (to - from)) * (WIDTH - LEFT - RIGHT);
  const fraction = (value: number) =>
    chart.log ? Math.log10(Math.max(value, low) / low) / Math.log10(high / low) : value / high;
  const y = (value: number) => HEIGHT - BOTTOM - Math.min(1, Math.max(0, fraction(value))) * (HEIGHT - TOP - BOTTOM);
  const parts = [
    ...yTicks(chart.log, low, high).map(
      (tick) =>
        `<line class="grid" x1="${LEFT}" x2="${WIDTH - RIGHT}" y1="${y(tick)}" y2="${y(tick)}"/>` +
        `<text class="tick" x="${LEFT - 6}" y="${y(tick) + 4}" text-anchor="end">${tick}</text>`,
    ),
    ...xTicks(from, to).map(
      (tick) => `<text class="tick" x="${x(tick)}" y="${HEIGHT - 6}" text-anchor="middle">${tick} s</text>`,
    ),
    ...chart.marks.map(
      (mark) =>
        `<line class="mark" x1="${x(mark.second)}" x2="${x(mark.second)}" y1="${TOP}" y2="${HEIGHT - BOTTOM}">` +
        `<title>${escapeText(mark.label)}</title></line>` +
        (mark.number === undefined
          ? ''
          : `<text class="tick" x="${x(mark.second) + 3}" y="${TOP + 8}">${mark.number}</text>`),
    ),
    ...chart.limits.map(
      (limit) =>
        `<line class="limit" x1="${LEFT}" x2="${WIDTH - RIGHT}" y1="${y(limit.value)}" y2="${y(limit.value)}"/>` +
        `<text class="limit-text" x="${WIDTH - RIGHT}" y="${y(limit.value) - 4}" text-anchor="end">${escapeText(limit.label)}</text>`,
    ),
    ...chart.lines.map((line) => pathOf(line, chart.seconds, x, y)),
  ];
  return `<svg viewBox="0 0 ${WIDTH} ${HEIGHT}" role="img" aria-label="${escapeText(chart.label)}">${parts.join('')}</svg>`;
}

function pathOf(
  line: ReportLine,
  seconds: readonly number[],
  x: (second: number) => number,
  y: (value: number) => number,
): string {
  let path = '';
  let previous: number | null = null;
  line.values.forEach((value, index) => {
    const second = seconds[index] ?? 0;
    if (value !== null) path += `${previous === null ? 'M' : 'L'}${x(second + 0.5).toFixed(1)} ${y(value).toFixed(1)}`;
    previous = value;
  });
  const dash = line.dash === undefined ? '' : ` stroke-dasharray="${line.dash}"`;
  return `<path d="${path}" fill="none" stroke="${line.colour}" stroke-width="1.5"${dash}/>`;
}

function yTicks(log: boolean, low: number, high: number): number[] {
  if (!log) return [0, high / 2, high];
  const ticks: number[] = [];
  for (let tick = low; tick <= high * 1.001; tick *= 10) ticks.push(Number(tick.toPrecision(3)));
  return ticks;
}

function xTicks(from: number, to: number): number[] {
  const step = [1, 2, 5, 10, 20, 30, 60, 120, 300, 600, 1_800, 3_600].find((size) => (to - from) / size <= 12) ?? 7_200;
  const ticks: number[] = [];
  for (let tick = Math.ceil(from / step) * step; tick <= to; tick += step) ticks.push(tick);
  return ticks;
}
