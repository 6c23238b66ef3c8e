/** Tables under a run's charts: thresholds, latency, counts, workers and incidents. */
import { Tooltip } from '@mantine/core';
import type { LoadPlan } from '#core/shared/load/load-plan.ts';
import type { LoadRun } from '#core/shared/load/load-run.ts';
import { basisOf, type LoadSummary } from '#core/shared/load/load-summary.ts';
import { formatThreshold } from '#core/shared/load/plan-text.ts';
import {
  errorRatioText,
  isOpen,
  thresholdTexts,
  latencyViews,
  latencyText,
  PERCENTILE_NAMES,
  percentileText,
} from '#core/shared/load/report-numbers.ts';
import { digits, fixed, formatCount, formatMs, formatRate } from '#core/shared/format.ts';
import { t } from '../../messages/i18n.ts';
import { describeEvent } from '../../parts/describe-event.ts';
import { Section } from '../../ui/layout.tsx';
import { Outcome } from '../../ui/StateText.tsx';
import { Table } from '../../ui/Table.tsx';
import table from '../../ui/table.module.css';
import type { incidentImpacts } from './event-costs.ts';
import { translateReport } from './export-run.ts';
import styles from './load.module.css';

export function ThresholdTable({ summary }: { summary: LoadSummary }) {
  const rows = summary.judgements.map((result) => ({
    result,
    texts: thresholdTexts(result, summary, translateReport),
  }));
  return (
    <Section title={translateReport('thresholds')}>
      <Table
        isPlain
        label={translateReport('thresholds')}
        rows={rows}
        keyOf={({ result }) => formatThreshold(result.threshold)}
        columns={[
          {
            title: translateReport('limit'),
            mono: true,
            cell: ({ result }) => formatThreshold(result.threshold),
          },
          { title: translateReport('value'), num: true, cell: ({ texts }) => texts.value },
          { title: translateReport('interval'), num: true, cell: ({ texts }) => texts.interval },
          { title: translateReport('margin'), num: true, cell: ({ texts }) => texts.margin },
          {
            title: translateReport('verdict'),
            cell: ({ result, texts }) => <Outcome status={result.verdict}>{texts.verdict}</Outcome>,
          },
        ]}
      />
    </Section>
  );
}

export function LatencyTable({ summary, plan }: { summary: LoadSummary; plan: LoadPlan }) {
  const hintOf = (view: string): string | null => {
    if (view === 'corrected') return t('load.hint.corrected');
    return view === 'naive' || (view === 'service' && !isOpen(plan)) ? t('load.hint.naive') : null;
  };
  return (
    <Section title={translateReport('latency')}>
      <Table
        isPlain
        label={translateReport('latency')}
        rows={latencyViews(plan, summary)}
        keyOf={({ view }) => view}
        columns={[
          { title: t('load.kind'), cell: ({ view }) => <Hinted text={translateReport(view)} hint={hintOf(view)} /> },
          ...PERCENTILE_NAMES.map(([name, key]) => ({
            title: name === 'max' ? translateReport('max') : name,
            num: true,
            cell: ({ values }: ReturnType<typeof latencyViews>[number]) =>
              percentileText(summary, values[key], translateReport),
          })),
        ]}
      />
    </Section>
  );
}

function Hinted({ text, hint }: { text: string; hint: string | null }) {
  if (hint === null) return text;
  return (
    <Tooltip label={hint} multiline w={300}>
      <span className="hinted" tabIndex={0}>
        {text}
      </span>
    </Tooltip>
  );
}

export function CountsTable({ summary, cpuS }: { summary: LoadSummary; cpuS: number | null }) {
  const { littlesLaw } = summary;
  const law = `${digits(littlesLaw.inFlight)} = ${digits(littlesLaw.perSecond)}/s × ${digits(littlesLaw.latencyMs)} ms`;
  const rows: [name: string, value: string, hint?: string][] = [
    [translateReport('offered'), formatCount(summary.offered)],
    [translateReport('sent'), formatCount(summary.sent)],
    [translateReport('not-sent'), formatCount(summary.notSent)],
    [translateReport('ok'), formatCount(summary.ok)],
    [translateReport('failed'), formatCount(summary.failed)],
    ...Object.entries(summary.errors).map(([kind, times]): [string, string] => [
      `${translateReport('errors')}: ${kind}`,
      formatCount(times),
    ]),
    ...Object.entries(summary.redirects ?? {}).map(([location, times]): [string, string] => [
      `${translateReport('redirects')}: ${location}`,
      formatCount(times),
    ]),
    [translateReport('littles'), law, t('load.hint.little')],
    [translateReport('lag'), formatMs(summary.lagP99Ms), t('load.hint.lag')],
    [translateReport('wake'), summary.wakeP99Ms === null ? '–' : `${digits(summary.wakeP99Ms)} ms`],
  ];
  if (cpuS !== null && summary.ok > 0) {
    const each = formatMs((cpuS / summary.ok) * 1_000);
    rows.push([translateReport('cpu'), t('load.cpu-each', { total: digits(cpuS), each })]);
  }
  return (
    <Section title={translateReport('counts')}>
      <table className={table['table']} aria-label={translateReport('counts')}>
        <tbody>
          {rows.map(([name, value, hint = null]) => (
            <tr key={name}>
              <td data-wide>
                <Hinted text={name} hint={hint} />
              </td>
              <td data-num>{value}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </Section>
  );
}

export function WorkerTable({ summary }: { summary: LoadSummary }) {
  return (
    <Section title={translateReport('workers')}>
      <Table
        isPlain
        label={translateReport('workers')}
        rows={summary.workers}
        keyOf={({ worker }) => worker}
        columns={[
          { title: translateReport('worker'), mono: true, cell: ({ worker }) => worker },
          { title: translateReport('ok'), num: true, cell: ({ ok }) => formatCount(ok) },
          { title: 'p50', num: true, cell: ({ p50Ms }) => latencyText(p50Ms, translateReport) },
          { title: 'p95', num: true, cell: ({ p95Ms }) => latencyText(p95Ms, translateReport) },
          { title: 'p99', num: true, cell: ({ p99Ms }) => latencyText(p99Ms, translateReport) },
        ]}
      />
    </Section>
  );
}

/** A quantile is infinite if it falls among the failed requests. */
export const quantileText = (ms: number | null): string =>
  ms === Infinity ? translateReport('among-failed') : formatMs(ms);

/** Table of the incidents during a run, with each one's effect on latency and errors. Numbered as in the chart. */
export function IncidentImpactTable({
  rows,
  omitted,
  marks,
}: ReturnType<typeof incidentImpacts> & Pick<LoadRun, 'marks'>) {
  return (
    <Section title={t('load.costs')} aside={<span className="dim">{t('load.costs-text')}</span>}>
      <Table
        isPlain
        label={t('load.costs')}
        rows={rows}
        keyOf={({ mark }) => mark.seq}
        columns={[
          { title: '#', num: true, cell: (row) => rows.indexOf(row) + 1 },
          { title: t('field.at'), num: true, cell: ({ second }) => `${fixed(second, 1)} s` },
          {
            title: translateReport('happened'),
            wide: true,
            cell: ({ mark, related }) => (
              <>
                {describeEvent(mark, marks)?.text ?? mark.body.type}
                {related > 0 && <span className="dim"> {t('load.related', { count: related })}</span>}
              </>
            ),
          },
          { title: t('load.before'), num: true, cell: ({ beforeMs }) => quantileText(beforeMs) },
          { title: t('load.after'), num: true, cell: ({ afterMs }) => quantileText(afterMs) },
          { title: t('load.failed-after'), num: true, cell: ({ failed }) => formatCount(failed) },
        ]}
      />
      {omitted > 0 && <p className="pad hint">{t('load.omitted', { count: omitted })}</p>}
    </Section>
  );
}

/** The headline figures of a run. */
export function Figures({ summary, plan }: { summary: LoadSummary; plan: LoadPlan }) {
  const { offered, failed } = summary;
  const headline = summary[basisOf(plan)];
  // Failed requests have no latency and rank as the slowest. A percentile that falls on a failed request is null.
  const ms = (value: number | null): string =>
    value === null && failed > 0 ? translateReport('among-failed') : formatMs(value);
  const succeeded = t('load.succeeded', { ok: formatCount(summary.ok), offered: formatCount(offered) });
  const figures = [
    [t('load.throughput'), formatRate(summary.okPerSecond), succeeded],
    [translateReport('failed'), formatCount(failed), errorRatioText(summary)],
    ['p95', ms(headline.p95Ms), `p50 ${ms(headline.p50Ms)}`],
    ['p99', ms(headline.p99Ms), `${translateReport('max')} ${ms(headline.maxMs)}`],
  ];
  return (
    <dl className={styles['figures']}>
      {figures.map(([name, value, detail]) => (
        <div key={name} data-tone={name === translateReport('failed') && failed > 0 ? 'error' : undefined}>
          <dt className="small dim">{name}</dt>
          <dd>{value}</dd>
          <dd>{detail}</dd>
        </div>
      ))}
    </dl>
  );
}
