/**
 * Shows a failover report: one row per trial (one fault on the leader), the findings with the settings that explain
 * them, and each trial's sequence diagram.
 */
import { useMemo, useState } from 'react';
import { completedCount, otherFindings } from '#core/compose/failover/report-text.ts';
import {
  leaderTerm,
  type FailoverReport,
  type FailoverTrial,
  type FailoverVerdict,
} from '#core/compose/failover/report.ts';
import { trialSequence } from '#core/compose/failover/sequence.ts';
import { formatCount, formatMs } from '#core/shared/format.ts';
import { t } from '../messages/i18n.ts';
import { Section } from '../../shared/ui/layout.tsx';
import { PropertyList } from '../../shared/ui/PropertyList.tsx';
import { Outcome } from '../../shared/ui/StateText.tsx';
import { RowButton, Table, type Column } from '../../shared/ui/Table.tsx';
import { SequenceDialog } from '../../shared/features/sequence/SequenceDialog.tsx';
import styles from './failover.module.css';

const OUTCOMES: Record<FailoverVerdict, string> = {
  safe: 'pass',
  'lost-writes': 'fail',
  'no-failover': 'fail',
  misconfigured: 'fail',
  inconclusive: 'inconclusive',
};

export function FailoverResults({ report, isRunning }: { report: FailoverReport; isRunning: boolean }) {
  const [openIndex, setOpenIndex] = useState<number | null>(null);
  const { trials, product, version, manager, warnings, leaderNow } = report;
  const term = leaderTerm(report.system);
  const openTrial = openIndex === null ? undefined : trials[openIndex];
  const settings = Object.entries({ ...report.settings, ...report.clientOptions });
  return (
    <>
      <Section
        title={[`${product} ${version}`, manager].filter(Boolean).join(' · ')}
        aside={
          !isRunning &&
          leaderNow !== null && (
            <span className="dim">
              {t('failover.leader-now', { node: leaderNow, role: t('sequence.role.leader', { term }) })}
            </span>
          )
        }
      >
        <Table
          label={t('failover.trials')}
          rows={trials}
          keyOf={(trial) => trials.indexOf(trial)}
          columns={columnsOf(term, (trial) => setOpenIndex(trials.indexOf(trial)))}
        />
      </Section>
      {warnings.map((warning) => (
        <div key={warning} className="alert" role="alert" data-tone="retry">
          {warning}
        </div>
      ))}
      <div className="split">
        <Findings report={report} isRunning={isRunning} />
        {settings.length > 0 && (
          <Section title={t('failover.settings')}>
            <PropertyList className="pad" properties={settings} />
          </Section>
        )}
      </div>
      {openTrial !== undefined && <TrialDialog report={report} trial={openTrial} onClose={() => setOpenIndex(null)} />}
    </>
  );
}

function columnsOf(term: string, open: (trial: FailoverTrial) => void): Column<FailoverTrial>[] {
  const role = t('sequence.role.leader', { term });
  const count = (trial: FailoverTrial, value: number | null): string =>
    value === null || trial.history === null ? '–' : formatCount(value);
  const measureColumn = (name: 'election' | 'unavailable' | 'two-leaders' | 'acknowledged' | 'lost' | 'unknown') => ({
    title: t(`failover.column.${name}`, { term }),
    hint: t(`failover.hint.${name}`, { role }),
    num: true,
  });
  return [
    { title: t('failover.column.fault'), cell: ({ fault }) => t(`failover.fault.${fault}`) },
    {
      title: t('failover.column.leader', { term }),
      mono: true,
      cell: ({ leader, newLeader }) => (leader === null ? '–' : `${leader} → ${newLeader ?? '–'}`),
    },
    { ...measureColumn('election'), cell: ({ electionMs }) => formatMs(electionMs) },
    { ...measureColumn('unavailable'), cell: ({ unavailableMs }) => formatMs(unavailableMs) },
    { ...measureColumn('two-leaders'), cell: ({ dualLeaderMs }) => formatMs(dualLeaderMs || null) },
    { ...measureColumn('acknowledged'), cell: (trial) => count(trial, trial.acknowledged) },
    {
      ...measureColumn('lost'),
      cell: (trial) => <Outcome status={trial.lost ? 'lost' : undefined}>{count(trial, trial.lost)}</Outcome>,
    },
    { ...measureColumn('unknown'), hideWhenNarrow: true, cell: (trial) => count(trial, trial.unknown) },
    {
      title: t('scenario.verdict-column'),
      wide: true,
      cell: ({ verdict }) => <Outcome status={OUTCOMES[verdict]}>{t(`failover.verdict.${verdict}`)}</Outcome>,
    },
    {
      title: <span className="visually-hidden">{t('failover.diagram')}</span>,
      cell: (trial) =>
        trial.history !== null && (
          <RowButton onClick={() => open(trial)}>
            <span className={styles['link']}>{t('failover.diagram')}</span>
          </RowButton>
        ),
    },
  ];
}

const VERDICTS_WORST_FIRST: readonly FailoverVerdict[] = [
  'lost-writes',
  'no-failover',
  'misconfigured',
  'inconclusive',
  'safe',
];

/**
 * Shows a summary of what was tested, then the findings, worst first. Trials with the same explanation are merged into
 * one finding.
 */
function Findings({ report, isRunning }: { report: FailoverReport; isRunning: boolean }) {
  const { trials, notes } = report;
  const summary = t('failover.summary', {
    completed: completedCount(trials),
    count: trials.length,
    safe: trials.filter(({ verdict }) => verdict === 'safe').length,
  });
  const explained = trials
    .filter(({ reason, advice }) => reason !== null || advice !== null)
    .toSorted((a, b) => VERDICTS_WORST_FIRST.indexOf(a.verdict) - VERDICTS_WORST_FIRST.indexOf(b.verdict));
  const findings = Map.groupBy(explained, ({ verdict, reason, advice }) => `${verdict} ${reason} ${advice?.text}`);
  return (
    <Section title={t('failover.findings')}>
      <div className="stack pad">
        {!isRunning && <p role="status">{summary}</p>}
        {otherFindings(report).map((advice) => (
          <Finding key={advice.setting} faults={[]} verdict="misconfigured" reason={null} advice={advice} />
        ))}
        {[...findings].map(
          ([key, [first, ...others]]) =>
            first && <Finding key={key} {...first} faults={[first, ...others].map(({ fault }) => fault)} />,
        )}
        {notes.length > 0 && (
          <div>
            <strong>{t('failover.notes')}</strong>
            {notes.map((note) => (
              <p key={note}>{note}</p>
            ))}
          </div>
        )}
      </div>
    </Section>
  );
}

type FindingProps = Pick<FailoverTrial, 'verdict' | 'reason' | 'advice'> & {
  faults: readonly FailoverTrial['fault'][];
};

/**
 * Shows a finding from the trials of `faults`, or from the configuration alone. If the verdict is `safe`, it names the
 * setting that determines how long the outage lasts.
 */
function Finding({ faults, verdict, reason, advice }: FindingProps) {
  const names = [...new Set(faults)].map((fault) => t(`failover.fault.${fault}`)).join(', ');
  return (
    <div>
      <div className="row">
        {names !== '' && <strong>{names}</strong>}
        <Outcome status={OUTCOMES[verdict]}>{t(`failover.verdict.${verdict}`)}</Outcome>
        {advice !== null && <code className="mono dim push">{`${advice.setting}: ${advice.value}`}</code>}
      </div>
      {reason !== null && <p>{reason}</p>}
      {advice !== null && <p>{advice.text}</p>}
    </div>
  );
}

type TrialDialogProps = { report: FailoverReport; trial: FailoverTrial; onClose: () => void };

function TrialDialog({ report, trial, onClose }: TrialDialogProps) {
  const sequence = useMemo(() => trialSequence(report, trial, t), [report, trial]);
  const { lost, acknowledged, unavailableMs, verdict, fault } = trial;
  const summary = [
    t(`failover.verdict.${verdict}`),
    ...(lost === null ? [] : [t('failover.lost-of', { lost, acknowledged })]),
    ...(unavailableMs === null ? [] : [t('failover.unavailable-for', { took: formatMs(unavailableMs) })]),
  ];
  return (
    <SequenceDialog
      title={sequence?.title ?? ''}
      summary={summary.join(' · ')}
      sequence={sequence}
      fileName={`failover-${report.project}-${fault}`}
      onClose={onClose}
    />
  );
}
