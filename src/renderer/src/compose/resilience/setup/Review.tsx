/** The last step: what the test will send, break and restart, how long that takes, and the button that starts it. */
import { Button } from '@mantine/core';
import { edgeText } from '#core/compose/resilience/edge.ts';
import { previewRun } from '#core/compose/resilience/planning/preview.ts';
import { fireAndForget } from '../../../shared/event-handlers.ts';
import { useCluster } from '../../../shared/stores/cluster-store.ts';
import { allConnections, useSamplesTick } from '../../../shared/stores/samples-store.ts';
import { t } from '../../messages/i18n.ts';
import { Field, Fields } from '../Field.tsx';
import { setOptionsOpen, startResilience, useProjectState, useResilience } from '../resilience-store.ts';
import { connectionsOf, serviceIn, thirdPartiesOf } from '../resilience-view.ts';
import type { Checks } from '../retest.ts';
import { ChoiceOfChecks, useChoice } from './Choice.tsx';
import { RequestOptions } from './RequestOptions.tsx';
import type { Workload } from './workload.ts';
import styles from './setup.module.css';

/** More connections are counted, not named. */
const NAMED_MAX = 4;

/** A typical check of one write under one fault, on a copy. */
const WRITE_CHECK_MS = 4_000;

const experimentsMs = ({ sandbox }: Checks, writes: number): number =>
  WRITE_CHECK_MS * writes * (sandbox?.faults.length ?? 0);

type Props = { workload: Workload; isOnCopy: boolean; isNext: boolean; isReady: boolean };

export function Review({ workload, isOnCopy, isNext, isReady }: Props) {
  useSamplesTick();
  const project = useCluster((snapshot) => snapshot.project?.name ?? '');
  const nodes = useCluster((snapshot) => snapshot.nodes);
  const areOptionsOpen = useResilience((resilience) => resilience.areOptionsOpen);
  const known = [...(useProjectState()?.report?.rows ?? []), ...allConnections()];
  const [connections, writes] = [connectionsOf(known, nodes), isOnCopy ? workload.writes.length : 0];
  const names = [...new Set(connections.map(edgeText))];
  const choice = useChoice(project, names, thirdPartiesOf(known, nodes), { hasWrites: writes > 0, isOnCopy });
  const { checks, selected, isSelected } = choice;
  const faults = choice.faults.filter(isSelected);
  const { restarted, ms: trafficMs } = previewRun({
    connections: connections.filter((one) => isSelected(edgeText(one))),
    faults: checks.faults,
    writes: Math.min(writes, 1),
  });
  const ms = (checks.faults.length > 0 ? trafficMs : 0) + experimentsMs(checks, writes);
  // Before any connection has been seen, a run can still start, and finds them.
  const isKnown = connections.length > 0;
  const isEmpty = faults.length === 0 || (isKnown && selected.length === 0 && checks.faults.length > 0);
  const faultNames = faults.map((fault) => t(`resilience.fault.${fault}`)).join(', ');
  return (
    <>
      <Fields>
        {isOnCopy ? (
          <Field name={t('resilience.faults')}>{faultNames}</Field>
        ) : (
          <>
            <Field name={t('resilience.plan.sends')}>
              <Sends workload={workload} />
            </Field>
            <Field name={t('resilience.plan.breaks')}>
              <Connections selected={selected} isKnown={isKnown} />
              <p className="dim">{faultNames}</p>
            </Field>
            <Field name={t('resilience.plan.restarts')}>
              <Restarts restarted={restarted} mayRestart={faults.length > 0} isKnown={isKnown} />
            </Field>
          </>
        )}
        {isKnown && !isEmpty && (
          <Field name={t('resilience.plan.takes')}>
            {t('resilience.plan.minutes', { count: Math.max(1, Math.ceil(ms / 60_000)) })}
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
      <div className={isOnCopy ? `row ${styles['run']}` : 'row'}>
        <Button
          variant={isNext ? 'filled' : 'default'}
          disabled={isEmpty || !isReady}
          onClick={() => fireAndForget(startResilience(checks))}
        >
          {t('resilience.start')}
        </Button>
      </div>
    </>
  );
}

const Connections = ({ selected, isKnown }: { selected: readonly string[]; isKnown: boolean }) => (
  <p>
    {selected.length > 0 && selected.length <= NAMED_MAX ? (
      <span className="mono">{selected.join(', ')}</span>
    ) : (
      t(isKnown ? 'resilience.connection-count' : 'resilience.plan.unseen', { count: selected.length })
    )}
  </p>
);

type RestartsProps = { restarted: readonly string[]; mayRestart: boolean; isKnown: boolean };

function Restarts({ restarted, mayRestart, isKnown }: RestartsProps) {
  const hasOthers = useCluster(({ nodes }) => nodes.some(({ node }) => !restarted.includes(serviceIn(nodes, node))));
  return (
    <>
      {restarted.length > 0 && <p className="mono">{restarted.join(', ')}</p>}
      {!mayRestart && t('resilience.plan.nothing')}
      {mayRestart && hasOthers && (
        <p className={restarted.length > 0 ? 'dim' : undefined}>
          {t(isKnown ? 'resilience.plan.repairs' : 'resilience.plan.any', { count: restarted.length })}
        </p>
      )}
    </>
  );
}

function Sends({ workload: { reads } }: { workload: Workload }) {
  const rate = useResilience(({ inputs }) => inputs.rate?.trim()) || 'default';
  return (
    <>
      <p>
        {t(reads.length === 0 ? 'resilience.plan.pages' : 'resilience.plan.requests', { reads: reads.length, rate })}
      </p>
      <p className="dim">{t('resilience.plan.no-write')}</p>
    </>
  );
}
