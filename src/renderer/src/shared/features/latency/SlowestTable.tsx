/** The slowest retained requests in the displayed range and group; each row opens its trace. */
import { Checkbox } from '@mantine/core';
import type { TraceHead } from '#core/shared/latency/trace-query.ts';
import { formatMs, formatPercent } from '#core/shared/format.ts';
import { t } from '../../messages/i18n.ts';
import { useCluster } from '../../stores/cluster-store.ts';
import { selectTrace, useSelection } from '../../stores/selection-store.ts';
import { formatTimestamp } from '../../ui/format-clock.ts';
import { Section } from '../../ui/layout.tsx';
import { RowButton, Table, type Column } from '../../ui/Table.tsx';

type Props = {
  traces: readonly TraceHead[];
  failedOnly: boolean;
  /** The fraction of time during which a project's requests are traced; below 1 if the project is busy. */
  tracedFraction: number;
  setFailedOnly: (only: boolean) => void;
};

export function SlowestTable({ traces, failedOnly, tracedFraction, setFailedOnly }: Props) {
  const { trace: selected } = useSelection();
  const isProject = useCluster(({ project }) => project !== null);
  const title = t(isProject ? 'latency.slowest-project' : 'latency.slowest');
  const clusterColumns: Column<TraceHead>[] = [
    { title: t('field.series'), cell: ({ series }) => t(`series.${series}`) },
    { title: t('field.kind'), cell: ({ kind }) => kind ?? '–' },
    { title: t('field.outcome'), cell: ({ outcome }) => t(`outcome.${outcome}`) },
    { title: t('trace.because'), className: 'dim', cell: ({ because }) => t(`trace.because.${because}`) },
  ];
  const projectColumns: Column<TraceHead>[] = [
    { title: t('field.service'), mono: true, cell: ({ node }) => node },
    {
      title: t('field.outcome'),
      cell: ({ outcome, isDoubtful = false }) =>
        `${t(`outcome.${outcome}`)}${isDoubtful ? ` · ${t('certainty.doubtful')}` : ''}`,
    },
  ];
  return (
    <Section
      title={title}
      aside={
        <Checkbox
          label={t('latency.failed-only')}
          checked={failedOnly}
          onChange={(event) => setFailedOnly(event.currentTarget.checked)}
        />
      }
    >
      {tracedFraction < 1 && <p className="dim">{t('latency.followed', { share: formatPercent(tracedFraction) })}</p>}
      <Table
        label={title}
        none={t(isProject ? 'latency.none-followed' : 'latency.none-kept')}
        rows={traces}
        keyOf={({ trace, part }) => `${trace} ${part}`}
        isChosen={({ trace }) => trace === selected}
        columns={[
          { title: t('field.at'), mono: true, className: 'dim', cell: ({ atMs }) => formatTimestamp(atMs, true) },
          { title: t('field.took'), num: true, cell: ({ durationMs }) => formatMs(durationMs) },
          ...(isProject ? projectColumns : clusterColumns),
          {
            title: t('trace.subject'),
            wide: true,
            cell: ({ trace, subject }) => (
              <RowButton onClick={() => selectTrace(trace)}>
                <span className="mono">{subject === '' ? trace : subject}</span>
              </RowButton>
            ),
          },
        ]}
      />
    </Section>
  );
}
