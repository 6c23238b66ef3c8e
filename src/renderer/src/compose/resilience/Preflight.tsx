/** Each request's result before any fault, and where its writes are counted. */
import { describeReach, statusText, type RequestCheck } from '#core/compose/resilience/facts/preflight.ts';
import type { ResilienceMessage } from '#core/compose/resilience/message.ts';
import { Table, type Column } from '../../shared/ui/Table.tsx';
import { t } from '../messages/i18n.ts';
import { scopeOf } from './audit-view.ts';
import { translate } from './resilience-view.ts';

type Props = { checks: readonly RequestCheck[]; notes: readonly ResilienceMessage[] };

export function Preflight({ checks, notes }: Props) {
  const rows = checks.map((check, index) => ({ check, index, ...scopeOf(check, notes) }));
  const hasAudit = rows.some(({ places, leftOut }) => places !== '' || leftOut.length > 0);
  const audited: Column<(typeof rows)[number]> = {
    title: t('resilience.audited-in'),
    wide: true,
    cell: ({ places, leftOut }) => (
      <>
        <span className="mono">{places}</span>
        {leftOut.map((sentence) => (
          <div key={sentence} className="dim">
            {sentence}
          </div>
        ))}
      </>
    ),
  };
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
          ...(!hasAudit && { wide: true }),
          cell: ({ check }) => check.services?.join(', ') ?? translate(describeReach(check)),
        },
        ...(hasAudit ? [audited] : []),
      ]}
    />
  );
}
