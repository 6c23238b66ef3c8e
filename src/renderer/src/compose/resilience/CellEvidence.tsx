/** Details of one check: what was observed, the caller's timeout and retries, and the effect on each operation. */
import { Button } from '@mantine/core';
import { cellScenario } from '#core/compose/resilience/formats/cell-scenario.ts';
import { describeCell, type Cell } from '#core/compose/resilience/claims/cell.ts';
import { isFromRedactedRequest } from '#core/compose/resilience/facts/preflight.ts';
import { edgeText, type ServiceEdge } from '#core/compose/resilience/edge.ts';
import { joinMessages } from '#core/compose/resilience/texts/texts.ts';
import { formatChange } from '#core/shared/format.ts';
import { t } from '../messages/i18n.ts';
import { fireAndForget } from '../../shared/event-handlers.ts';
import { openPage } from '../../shared/stores/navigation-store.ts';
import { clusterStore } from '../../shared/stores/cluster-store.ts';
import { Table } from '../../shared/ui/Table.tsx';
import { saveNewScenario } from '../../shared/features/scenarios/own-scenarios.ts';
import { Age } from './Age.tsx';
import { useResilience } from './resilience-store.ts';
import { callerBehaviourOf, translate } from './resilience-view.ts';
import styles from './resilience.module.css';

export function CellEvidence({ cell, edge }: { cell: Cell; edge: ServiceEdge }) {
  const { fault, operations } = cell;
  const properties = callerBehaviourOf(cell);
  const checks = useResilience(({ state }) => (state?.progress ?? state?.report)?.requests) ?? [];
  // Leave out operations whose requests had their credentials redacted. Without the original cookies, the saved
  // scenario would test the login redirect instead of the page, and could pass by mistake.
  const reproducible = operations.filter((operation) => !isFromRedactedRequest(operation, checks));
  const scenario = cellScenario(clusterStore.getState().snapshot, edge, { ...cell, operations: reproducible });
  return (
    <section aria-label={`${edgeText(edge)}, ${t(`resilience.fault.${fault}`)}`}>
      <div className="row between">
        <div>
          <p className="dim">
            {t(`resilience.hint.${fault}`)} <Age atMs={cell.atMs} />
          </p>
          <p>{joinMessages(describeCell(cell), translate)}</p>
        </div>
        {scenario !== null && (
          <Button
            title={t('resilience.save-hint')}
            onClick={() => fireAndForget(save(`${edge.from}-${edge.to}-${fault}`, scenario))}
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
