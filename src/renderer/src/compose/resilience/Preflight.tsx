/** Each request's result before any fault. */
import { describeReach, statusText, type RequestCheck } from '#core/compose/resilience/facts/preflight.ts';
import { Table } from '../../shared/ui/Table.tsx';
import { t } from '../messages/i18n.ts';
import { translate } from './resilience-view.ts';

export function Preflight({ checks }: { checks: readonly RequestCheck[] }) {
  const rows = checks.map((check, index) => ({ check, index }));
  return (
    <Table
      label={t('resilience.preflight')}
      isPlain
      rows={rows}
      keyOf={({ index }) => index}
      columns={[
        { title: t('resilience.operation'), mono: true, cell: ({ check }) => check.request },
        {
          title: t('resilience.status'),
          mono: true,
          cell: ({ check }) => (
            <span className="dotted" data-tone={check.problem === null ? 'ok' : 'retry'}>
              {statusText(check)}
            </span>
          ),
        },
        {
          title: t('resilience.reaches'),
          wide: true,
          cell: ({ check }) => check.services?.join(', ') ?? translate(describeReach(check)),
        },
      ]}
    />
  );
}
