/**
 * Details of one cell of the resilience report, which is one fault on one connection. Shows the caller's timeout and
 * retry behaviour and the effect on each operation.
 */
import { Button } from '@mantine/core';
import { cellScenario } from '#core/resilience/report/cell-scenario.ts';
import type { Cell } from '#core/resilience/report/cell.ts';
import { isFromRedactedRequest } from '#core/resilience/facts/preflight.ts';
import { edgeText } from '#core/resilience/edge.ts';
import { type ConnectionRow } from '#core/resilience/report/report.ts';
import { formatChange } from '#core/format.ts';
import { t } from '../../messages/i18n.ts';
import { fireAndForget } from '../../event-handlers.ts';
import { openPage } from '../../stores/navigation-store.ts';
import { clusterStore } from '../../stores/cluster-store.ts';
import { Table } from '../../ui/Table.tsx';
import { saveNewScenario } from '../scenarios/scenarios-store.ts';
import { useResilience } from './resilience-store.ts';
import { callerBehaviourOf } from './resilience-view.ts';
import styles from './resilience.module.css';

export function CellEvidence({ cell, row }: { cell: Cell; row: ConnectionRow }) {
  const { fault, operations } = cell;
  const properties = callerBehaviourOf(cell);
  const checks = useResilience(({ state }) => (state?.progress ?? state?.report)?.requests) ?? [];
  // Leave out operations whose requests had their credentials redacted. Without the original cookies, the saved
  // scenario would test the login redirect instead of the page, and could pass by mistake.
  const reproducible = operations.filter((operation) => !isFromRedactedRequest(operation, checks));
  const scenario = cellScenario(clusterStore.getState().snapshot, row, { ...cell, operations: reproducible });
  return (
    <section aria-label={`${edgeText(row)}, ${t(`resilience.fault.${fault}`)}`}>
      <div className="row between">
        <p className="dim">{t(`resilience.hint.${fault}`)}</p>
        {scenario !== null && (
          <Button
            title={t('resilience.save-hint')}
            onClick={() => fireAndForget(save(`${row.from}-${row.to}-${fault}`, scenario))}
          >
            {t('scenario.record')}
          </Button>
        )}
      </div>
      <div className={styles['parts']}>
        {properties.length > 0 && (
          <dl className="facts">
            {properties.map(([name, value]) => (
              <div key={name}>
                <dt>{name}</dt>
                <dd>{value}</dd>
              </div>
            ))}
          </dl>
        )}
        <Table
          label={t('resilience.operations')}
          isPlain
          none={t('resilience.no-operations')}
          rows={operations}
          keyOf={({ from, to, name }) => `${from} ${to} ${name}`}
          columns={[
            { title: t('resilience.operation'), mono: true, cell: ({ name }) => name },
            { title: t('field.to'), mono: true, cell: ({ to }) => to },
            {
              title: t('resilience.latency'),
              num: true,
              cell: ({ beforeMs, duringMs }) => formatChange(beforeMs, duringMs),
            },
            { title: t('resilience.outcome'), cell: ({ state }) => t(`resilience.operation.${state}`) },
          ]}
        />
      </div>
    </section>
  );
}

async function save(name: string, text: string): Promise<void> {
  openPage('scenarios');
  await saveNewScenario(name.replace(/[^\w-]+/g, '-'), text);
}
