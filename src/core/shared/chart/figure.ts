/** A chart as data. The window and the command line draw it with `figure-svg.ts`, and tabulate it with `figure-csv.ts`. */

/** An estimate's 95 % confidence interval. An end that is unbounded is null. */
export type ErrorBar = { low: number | null; high: number | null };

/** `values` has an entry for each x or category. Null leaves a gap. */
export type Series = {
  name: string;
  values: readonly (number | null)[];
  intervals?: readonly (ErrorBar | null)[];
  dashed?: boolean | undefined;
  stepped?: boolean | undefined;
  /** Null only means that another series has a value there. */
  spansGaps?: boolean;
  /** Drawn as a line, also in a bar chart, and without a colour of its own. */
  isReference?: boolean;
  /** Drawn in red, which no other series gets. */
  isFailure?: boolean;
};

/** An axis title includes its unit, as in `Latency (ms)`. */
type Titles = { title: string; subtitle?: string | undefined; xTitle: string; yTitle: string };

export type FigureMark = { x: number; label: string };

/** `clock` values are seconds since the epoch. `steps` has a tick and a point at each x. */
export type XScale = 'linear' | 'clock' | 'steps';

export type LineFigure = Titles & {
  kind: 'lines';
  x: readonly number[];
  xScale: XScale;
  /** `fitted` is linear, and need not include 0. */
  yScale: 'linear' | 'fitted' | 'log';
  series: readonly Series[];
  limits?: readonly { value: number; label: string }[];
  marks?: readonly FigureMark[];
};

export type BarFigure = Titles & {
  kind: 'bars';
  categories: readonly string[];
  series: readonly Series[];
  limits?: readonly { value: number; label: string }[];
};

/** Each band is a range of the logarithmic y axis, with a count for each x. A cell is `step` wide. */
export type HeatFigure = Titles & {
  kind: 'heat';
  x: readonly number[];
  xScale: XScale;
  step: number;
  bands: readonly { low: number; high: number; counts: readonly number[] }[];
  /** What is counted. */
  countTitle: string;
  marks?: readonly FigureMark[];
};

export type Figure = LineFigure | BarFigure | HeatFigure;

export const withUnit = (title: string, unit: string): string => `${title} (${unit})`;
