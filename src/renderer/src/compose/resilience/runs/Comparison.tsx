/** How a run differs from a baseline, or from an earlier run. */
import {
  compareRuns,
  compareWithBaseline,
  describeComparison,
  type Baseline,
} from '#core/compose/resilience/baseline/baseline.ts';
import { edgeText } from '#core/compose/resilience/edge.ts';
import type { ResilienceReport } from '#core/compose/resilience/result/report.ts';
import { joinMessages } from '#core/compose/resilience/texts/texts.ts';
import { Section } from '../../../shared/ui/layout.tsx';
import { Table } from '../../../shared/ui/Table.tsx';
import { t } from '../../messages/i18n.ts';
import { translate } from '../resilience-view.ts';

export type Reference = { name: string; baseline: Baseline; isRun?: true };

export function Comparison({ name, baseline, isRun, report }: Reference & { report: ResilienceReport }) {
  const comparison = (isRun ? compareRuns : compareWithBaseline)(baseline, report);
  const { worse, fixed, notCompared, added } = comparison;
  const rows = [
    ...worse.map((one) => ({ ...one, tone: 'error', text: translate(one.said) })),
    ...fixed.map(({ edge, fault, now, was }) => ({
      edge: edgeText(edge),
      fault,
      tone: 'ok',
      text: t('resilience.fixed-plain', { now: translate(now), was: translate(was) }),
    })),
    ...[...notCompared, ...added].map((one) => ({ ...one, tone: 'dim', text: translate(one.said) })),
  ];
  return (
    <Section title={joinMessages(describeComparison(comparison, name), translate)}>
      {rows.length > 0 && (
        <Table
          label={t('resilience.runs.differences')}
          isPlain
          rows={rows}
          keyOf={({ edge, fault, text }) => `${edge} ${fault} ${text}`}
          columns={[
            { title: t('resilience.runs.check'), mono: true, cell: ({ edge }) => edge },
            { title: t('resilience.runs.fault'), cell: ({ fault }) => t(`resilience.fault.${fault}`) },
            {
              title: t('resilience.outcome'),
              wide: true,
              cell: ({ tone, text }) => (
                <span className="dotted" data-tone={tone}>
                  {text}
                </span>
              ),
            },
          ]}
        />
      )}
    </Section>
  );
}
