/** Counters, gauges and histograms in the text format of Prometheus. */
const PREFIX = 'orrery_';

export type Labels = Record<string, string>;
/**
 * A counter metric. `labelled` returns the counter for one set of labels; keep it, so that the labels are formatted
 * only once.
 */
export type Counter = { inc(n?: number): void; labelled(labels: Labels): { inc(): void } };
export type HistogramMetric = { labelled(labels: Labels): { observe(seconds: number): void } };

type Sample = { suffix: string; labels: string; value: number };
type Family = { name: string; help: string; type: string; samples(): Sample[] };

export class MetricsRegistry {
  readonly #families: Family[] = [];

  /** Registers a counter. `name` omits the `orrery_` prefix and, by convention, ends in `_total`. */
  counter(name: string, help: string): Counter {
    const series = new Map<string, number>();
    const counterFor = (labels: string) => ({
      inc: (n = 1) => void series.set(labels, (series.get(labels) ?? 0) + n),
    });
    const samples = (): Sample[] => {
      const all = series.size === 0 ? [['', 0] as const] : [...series];
      return all.map(([labels, value]) => ({ suffix: '', labels, value }));
    };
    this.#families.push({ name, help, type: 'counter', samples });
    return { ...counterFor(''), labelled: (labels) => counterFor(formatLabels(labels)) };
  }

  /** Registers a gauge whose value comes from `read` at each render. */
  gauge(name: string, help: string, read: () => number): void {
    this.#registerCallback('gauge', name, help, read);
  }

  /** Registers a counter whose value comes from `read` at each render. */
  total(name: string, help: string, read: () => number): void {
    this.#registerCallback('counter', name, help, read);
  }

  #registerCallback(type: string, name: string, help: string, read: () => number): void {
    this.#families.push({ name, help, type, samples: () => [{ suffix: '', labels: '', value: read() }] });
  }

  /** Registers a histogram. `bucketsS` lists the buckets' upper bounds in seconds, ascending, without infinity. */
  histogram(name: string, help: string, bucketsS: readonly number[]): HistogramMetric {
    const series: Series[] = [];
    this.#families.push({
      name,
      help,
      type: 'histogram',
      samples: () => series.flatMap((item) => samplesOf(item, bucketsS)),
    });
    return {
      labelled(labels) {
        const item: Series = { labels: formatLabels(labels), counts: bucketsS.map(() => 0), sum: 0, count: 0 };
        series.push(item);
        return {
          observe(seconds) {
            const index = bucketsS.findIndex((upperS) => seconds <= upperS);
            if (index >= 0) item.counts[index] = (item.counts[index] ?? 0) + 1;
            item.sum += seconds;
            item.count += 1;
          },
        };
      },
    };
  }

  /** All metrics for `GET /metrics`. */
  render(): string {
    let text = '';
    for (const { name, help, type, samples } of this.#families) {
      text += `# HELP ${PREFIX}${name} ${help}\n# TYPE ${PREFIX}${name} ${type}\n`;
      for (const { suffix, labels, value } of samples()) {
        text += `${PREFIX}${name}${suffix}${inBraces(labels)} ${formatNumber(value)}\n`;
      }
    }
    return text;
  }

  /** Current values by series name without the prefix (`tasks_total{kind="echo"}`). */
  numbers(): Record<string, number> {
    const numbers: Record<string, number> = {};
    for (const { name, samples } of this.#families) {
      for (const { suffix, labels, value } of samples()) {
        if (suffix !== '_bucket') numbers[`${name}${suffix}${inBraces(labels)}`] = value;
      }
    }
    return numbers;
  }
}

type Series = { labels: string; counts: number[]; sum: number; count: number };

function samplesOf({ labels, counts, sum, count }: Series, bucketsS: readonly number[]): Sample[] {
  let cumulative = 0;
  const buckets = bucketsS.map((upperS, index) => {
    cumulative += counts[index] ?? 0;
    return { suffix: '_bucket', labels: `${labels},le="${upperS}"`, value: cumulative };
  });
  return [
    ...buckets,
    { suffix: '_bucket', labels: `${labels},le="+Inf"`, value: count },
    { suffix: '_sum', labels, value: sum },
    { suffix: '_count', labels, value: count },
  ];
}

function formatLabels(labels: Labels): string {
  return Object.entries(labels)
    .map(([name, value]) => `${name}="${value.replace(/[\\"\n]/g, (item) => (item === '\n' ? '\\n' : `\\${item}`))}"`)
    .join(',');
}

function inBraces(labels: string): string {
  return labels === '' ? '' : `{${labels}}`;
}

function formatNumber(value: number): string {
  if (Number.isFinite(value)) return String(value);
  return Number.isNaN(value) ? 'NaN' : value > 0 ? '+Inf' : '-Inf';
}
