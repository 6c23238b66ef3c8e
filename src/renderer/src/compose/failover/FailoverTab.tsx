/**
 * The Failover tab of the Resilience page: injects faults into a replicated store's leader, and shows the impact on its
 * clients.
 */
import { Button, Progress, Select } from '@mantine/core';
import { useEffect, useState } from 'react';
import { failoverReportHtml } from '#core/compose/failover/report-html.ts';
import {
  FAILOVER_FAULTS,
  leaderTerm,
  type FailoverProgress,
  type FailoverReport,
} from '#core/compose/failover/report.ts';
import type { ReplicatedStore } from '#core/shared/state/replicated-store.ts';
import { fireAndForget } from '../../shared/event-handlers.ts';
import { StopTest } from '../../shared/parts/RunningTest.tsx';
import { t } from '../messages/i18n.ts';
import { useIsLive } from '../../shared/player/playback.ts';
import { saveFile } from '../../shared/save-file.ts';
import { useCluster } from '../../shared/stores/cluster-store.ts';
import { openPage } from '../../shared/stores/navigation-store.ts';
import { CheckboxField, TextBox } from '../../shared/ui/fields.tsx';
import { EmptyState } from '../../shared/ui/layout.tsx';
import { parseClientOptions } from './client-options.ts';
import { followFailover, setClientOptions, startFailover, toggleFault, useFailover } from './failover-store.ts';
import { FailoverResults } from './FailoverResults.tsx';
import { StartQuestion } from './StartQuestion.tsx';

/** Whether the open project has a replicated store. */
export const useHasFailover = (): boolean => useCluster(({ replicatedStores }) => (replicatedStores?.length ?? 0) > 0);

export function FailoverTab() {
  const isLive = useIsLive();
  useEffect(() => {
    if (isLive) followFailover();
  }, [isLive]);
  const project = useCluster((snapshot) => snapshot.project?.name);
  const stores = useCluster((snapshot) => snapshot.replicatedStores) ?? [];
  const state = useFailover((failover) => (failover.state?.project === project ? failover.state : null));
  const [storeId, setStoreId] = useState<string | null>(null);
  const store = stores.find(({ id }) => id === storeId) ?? stores[0];
  if (store === undefined) return null;
  // `progress` is null unless a test is running.
  const { progress = null, report = null, failure = null } = state ?? {};
  const values = { product: store.product, term: leaderTerm(store.system) };
  const role = t('sequence.role.leader', values);
  return (
    <>
      {progress === null ? (
        <div className="row">
          {stores.length > 1 && (
            <Select
              aria-label={t('failover.store')}
              value={store.id}
              data={stores.map((option) => ({
                value: option.id,
                label: `${option.product}: ${dataNodesOf(option).join(', ')}`,
              }))}
              onChange={setStoreId}
            />
          )}
          <StartControls service={stores.length > 1 ? dataNodesOf(store)[0] : undefined} isLive={isLive} />
          {report !== null && <SaveReportButton report={report} />}
        </div>
      ) : (
        <RunProgress progress={progress} role={role} />
      )}
      {failure !== null && progress === null && <StartQuestion failure={failure} />}
      {report !== null && report.trials.length > 0 ? (
        <FailoverResults report={report} isRunning={progress !== null} />
      ) : (
        <EmptyState title={t('failover.empty.title', { ...values, role })} text={t('failover.empty.text', { role })} />
      )}
    </>
  );
}

const dataNodesOf = ({ members }: ReplicatedStore): string[] =>
  members.filter(({ holdsData }) => holdsData).map(({ node }) => node);

/** The Start button and the options of a failover test. `service` selects the store if the project has several. */
function StartControls({ service, isLive }: { service: string | undefined; isLive: boolean }) {
  const faults = useFailover((failover) => failover.faults);
  const optionsText = useFailover((failover) => failover.clientOptions);
  const clientOptions = parseClientOptions(optionsText);
  const start = (): Promise<void> =>
    startFailover({
      faults: [...faults],
      clientOptions: clientOptions ?? {},
      acceptsDataLoss: false,
      ...(service !== undefined && { service }),
    });
  return (
    <>
      <Button
        variant="filled"
        disabled={!isLive || faults.length === 0 || clientOptions === null}
        onClick={() => fireAndForget(start())}
      >
        {t('failover.start')}
      </Button>
      {FAILOVER_FAULTS.map((fault) => (
        <CheckboxField
          key={fault}
          ml="xs"
          label={t(`failover.fault.${fault}`)}
          checked={faults.includes(fault)}
          onChange={() => toggleFault(fault)}
        />
      ))}
      <TextBox
        ml="sm"
        w={260}
        inside={t('failover.client-options')}
        title={t('failover.client-options-hint')}
        value={optionsText}
        error={clientOptions === null}
        onChange={setClientOptions}
      />
      {clientOptions === null && <span className="dim">{t('failover.client-options-invalid')}</span>}
    </>
  );
}

function SaveReportButton({ report }: { report: FailoverReport }) {
  const save = (): void =>
    saveFile(`failover-${report.project}.html`, new Blob([failoverReportHtml(report)], { type: 'text/html' }));
  return (
    <Button className="push" onClick={save}>
      {t('failover.save-report')}
    </Button>
  );
}

/** The steps of one trial, in order. The current step's index gives the progress within the trial. */
const TRIAL_STEPS: readonly FailoverProgress['step'][] = ['writing', 'holding', 'recovering', 'reading'];

function RunProgress({ progress, role }: { progress: FailoverProgress; role: string }) {
  const { step, fault, leader, done, of } = progress;
  const stepText = t(`failover.step.${step}`, { role });
  const trial =
    fault === null
      ? null
      : t('failover.trial', {
          number: Math.min(done + 1, of),
          of,
          fault: t(`failover.fault.${fault}`),
          leader: leader ?? '–',
        });
  const fraction = Math.max(0, TRIAL_STEPS.indexOf(step)) / TRIAL_STEPS.length;
  return (
    <div className="stack">
      <div className="row">
        <StopTest test="failover" />
        <p role="status">{trial === null ? stepText : `${trial} · ${stepText}`}</p>
        <Button className="push" variant="subtle" onClick={() => openPage('topology')}>
          {t('scenario.watch')}
        </Button>
      </div>
      <Progress aria-label={t('failover.progress')} value={of === 0 ? 0 : (100 * (done + fraction)) / of} />
    </div>
  );
}
