/** The last step: what the test will send, break and restart, how long that takes, and the button that starts it. */
import { Button } from '@mantine/core';
import { edgeText } from '#core/compose/resilience/edge.ts';
import { previewRun } from '#core/compose/resilience/planning/preview.ts';
import { onSingleClick } from '../../../shared/event-handlers.ts';
import { useCluster } from '../../../shared/stores/cluster-store.ts';
import { allConnections, useSamplesTick } from '../../../shared/stores/samples-store.ts';
import { t } from '../../messages/i18n.ts';
import { Field, Fields } from '../Field.tsx';
import { setOptionsOpen, startResilience, useProjectState, useResilience } from '../resilience-store.ts';
import { connectionsOf, serviceIn, thirdPartiesOf } from '../resilience-view.ts';
import { ChoiceOfChecks, useChoice } from './Choice.tsx';
import { RequestOptions } from './RequestOptions.tsx';
import type { Workload } from './workload.ts';

/** More connections are counted, not named. */
const NAMED_MAX = 4;

type Props = { workload: Workload; isNext: boolean; isLearning: boolean };

export function Review({ workload, isNext, isLearning }: Props) {
  useSamplesTick();
  const project = useCluster((snapshot) => snapshot.project?.name ?? '');
  const nodes = useCluster((snapshot) => snapshot.nodes);
  const areOptionsOpen = useResilience((resilience) => resilience.areOptionsOpen);
  const known = [...(useProjectState()?.report?.rows ?? []), ...allConnections()];
  const [connections, writes] = [connectionsOf(known, nodes), workload.writes.length];
  const choice = useChoice(project, [...new Set(connections.map(edgeText))], thirdPartiesOf(known, nodes), writes > 0);
  const { checks, selected, isSelected } = choice;
  const faults = choice.faults.filter(isSelected);
  const { restarted, ms } = previewRun({
    connections: connections.filter((one) => isSelected(edgeText(one))),
    faults,
    writes,
  });
  // Before any connection has been seen, a run can still start, and finds them.
  const isKnown = connections.length > 0;
  const isEmpty = faults.length === 0 || (isKnown && selected.length === 0);
  const mayRestart = faults.some((fault) => fault !== 'twice');
  return (
    <>
      <Fields>
        <Field name={t('resilience.plan.sends')}>
          <Sends workload={workload} />
        </Field>
        <Field name={t('resilience.plan.breaks')}>
          <p>
            {selected.length > 0 && selected.length <= NAMED_MAX ? (
              <span className="mono">{selected.join(', ')}</span>
            ) : (
              t(isKnown ? 'resilience.connection-count' : 'resilience.plan.unseen', { count: selected.length })
            )}
          </p>
          <p className="dim">{faults.map((fault) => t(`resilience.fault.${fault}`)).join(', ')}</p>
        </Field>
        <Field name={t('resilience.plan.restarts')}>
          {restarted.length > 0 && <p className="mono">{restarted.join(', ')}</p>}
          {!mayRestart && t('resilience.plan.nothing')}
          {mayRestart && nodes.some(({ node }) => !restarted.includes(serviceIn(nodes, node))) && (
            <p className={restarted.length > 0 ? 'dim' : undefined}>
              {t(isKnown ? 'resilience.plan.repairs' : 'resilience.plan.any', { count: restarted.length })}
            </p>
          )}
        </Field>
        {isKnown && !isEmpty && (
          <Field name={t('resilience.plan.takes')}>
            {t('resilience.plan.minutes', { count: Math.ceil(ms / 60_000) })}
          </Field>
        )}
      </Fields>
      <details open={areOptionsOpen} onToggle={({ currentTarget }) => setOptionsOpen(currentTarget.open)}>
        <summary>{t('resilience.options')}</summary>
        {areOptionsOpen && (
          <div className="stack">
            <ChoiceOfChecks choice={choice} />
            <RequestOptions hasWrites={writes > 0} />
          </div>
        )}
      </details>
      <div className="row">
        <Button
          variant={isNext ? 'filled' : 'default'}
          disabled={isEmpty || isLearning}
          onClick={onSingleClick(() => startResilience(checks))}
        >
          {t('resilience.start')}
        </Button>
      </div>
    </>
  );
}

function Sends({ workload: { writes, reads } }: { workload: Workload }) {
  const rate = useResilience(({ inputs }) => inputs.rate?.trim());
  const counts = { writes: writes.length, reads: reads.length };
  return (
    <>
      <p>
        {t(writes.length + reads.length === 0 ? 'resilience.plan.pages' : 'resilience.plan.requests', {
          ...counts,
          rate: rate || 'default',
        })}
      </p>
      {writes.length === 0 ? (
        <p className="dim">{t('resilience.plan.no-write')}</p>
      ) : (
        <p className="dotted" data-tone="retry">
          {t('resilience.plan.writes-stay')}
        </p>
      )}
    </>
  );
}
