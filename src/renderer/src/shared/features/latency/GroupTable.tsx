/**
 * Table of latency percentiles per group, such as a series or a node. It is the text alternative to the charts.
 * Clicking a row charts that group.
 */
import type { Grouping, LatencyGroup } from '#core/shared/latency/latency-history.ts';
import { quantileName } from '#core/shared/load/plan-text.ts';
import { SERIES } from '#protocol/stream.ts';
import { formatCount, formatMs } from '#core/shared/format.ts';
import { t } from '../../messages/i18n.ts';
import { quantileLabel } from '../../parts/QuantileButtons.tsx';
import { useCluster } from '../../stores/cluster-store.ts';
import { RowButton, Table, type Column } from '../../ui/Table.tsx';

/**
 * Name of the group that holds the requests entering a Compose project. All other groups in a project are connections.
 */
const PROJECT_GROUP = 'project';

/** Display name of a group. */
export function groupTitle(by: Grouping, group: string): string {
  if (group === PROJECT_GROUP) return t('latency.entry');
  const series = SERIES.find((candidate) => candidate === group);
  return by === 'series' && series !== undefined ? t(`series.${series}`) : group.replace('→', ' → ');
}

/** What a group's latency measures: the whole request, one call, or the time spent on one worker or datanode. */
function latencyScopeOf(by: Grouping, group: string): 'whole' | 'call' | 'worker' | 'datanode' {
  if (by === 'series' || by === 'kind') return 'whole';
  if (group.includes('→')) return 'call';
  const role = group.replace(/-\d+$/, '');
  return role === 'worker' || role === 'datanode' ? role : 'whole';
}

type Props = {
  groups: readonly LatencyGroup[];
  by: Grouping;
  quantiles: readonly number[];
  selectedGroup: string | null;
  choose: (group: string | null) => void;
};

export function GroupTable({ groups, by, quantiles, selectedGroup, choose }: Props) {
  const isProject = useCluster(({ project }) => project !== null);
  return (
    <Table
      label={t('latency.table')}
      rows={groups.toSorted((a, b) => Number(b.group === PROJECT_GROUP) - Number(a.group === PROJECT_GROUP))}
      keyOf={({ group }) => group}
      isChosen={({ group }) => group === selectedGroup}
      columns={[
        {
          title: t(`latency.by.${isProject ? 'connection' : by}`),
          wide: true,
          cell: ({ group }) => (
            <RowButton
              aria-pressed={group === selectedGroup}
              onClick={() => choose(group === selectedGroup ? null : group)}
            >
              {groupTitle(by, group)}
            </RowButton>
          ),
        },
        {
          title: t('latency.measured'),
          className: 'dim',
          cell: ({ group }) => t(`latency.measured.${latencyScopeOf(by, group)}`),
        },
        { title: t('field.count'), num: true, cell: ({ count }) => formatCount(count) },
        ...quantiles.map((q, index): Column<LatencyGroup> => ({
          title: quantileLabel(q),
          num: true,
          cell: ({ group, values }) => (
            <span data-testid={`${quantileName(q)}-${group}`}>{formatMs(values[index])}</span>
          ),
        })),
      ]}
    />
  );
}
