/** Shows one load run: its header, progress and results. */
import { Button, Menu, Progress } from '@mantine/core';
import { memo, useMemo, useState } from 'react';
import { IconArrowRight, IconPlayerPause, IconPlayerPlay, IconPlayerStop, IconRepeat, IconSkull } from 'virtual:icons';
import type { LoadPlan } from '#core/shared/load/load-plan.ts';
import {
  isOver,
  type LoadMark,
  type LoadProgress,
  type LoadRun,
  type LoadRunHead,
} from '#core/shared/load/load-run.ts';
import { basisOf, type LoadSummary } from '#core/shared/load/load-summary.ts';
import { formatThreshold } from '#core/shared/load/plan-text.ts';
import { coverageText, inconclusiveTexts, invalidTexts, thresholdTexts } from '#core/shared/load/report-numbers.ts';
import { servedFigure } from '#core/shared/load/served-by.ts';
import { formatElapsed, formatCount, formatMs, formatRate } from '#core/shared/format.ts';
import { killNodes } from '../../actions.ts';
import { StopTest } from '../../parts/RunningTest.tsx';
import { t } from '../../messages/i18n.ts';
import { fireAndForget, onFormSubmit } from '../../event-handlers.ts';
import { readyNodes, useCluster } from '../../stores/cluster-store.ts';
import { Outcome, toneOf } from '../../ui/StateText.tsx';
import { TextArea, TextBox } from '../../ui/fields.tsx';
import { Section } from '../../ui/layout.tsx';
import { FigureView } from '../../ui/FigureView.tsx';
import { RateSlider } from './RateSlider.tsx';
import { OverviewChart, RunCharts } from './RunCharts.tsx';
import { saturationRate } from './saturation-rate.ts';
import { draftOf } from './draft.ts';
import { incidentImpacts } from './event-costs.ts';
import { exportRun, translateReport, type ExportKind } from './export-run.ts';
import { annotateRun, loadStore, pauseLoad, showSweep, startLoad, summaryOf } from './load-store.ts';
import styles from './load.module.css';
import { IncidentImpactTable, CountsTable, Figures, LatencyTable, ThresholdTable, WorkerTable } from './tables.tsx';

type Props = { run: LoadRun; progress: LoadProgress | null };

export function RunView({ run, progress }: Props) {
  // Redraw the results only when the run has a new second of data, or is not running. React's deferred rendering is not
  // used, because on a busy machine it might never complete.
  const [rendered, setRendered] = useState(run);
  const { loop } = run.plan;
  const isRedrawDue = run.state !== 'running' || run.seconds.length !== rendered.seconds.length;
  if (rendered !== run && isRedrawDue) setRendered(run);
  return (
    <div className="stack">
      <RunHead run={run} />
      {!isOver(run.state) && progress !== null && <RunProgress plan={run.plan} progress={progress} />}
      {run.state === 'running' && run.step === undefined && loop.kind === 'open' && (
        <RateSlider run={run} load={loop} runMs={progress?.runMs ?? 0} />
      )}
      <Results run={rendered} />
    </div>
  );
}

const INCIDENTS_MAX = 100;

const Results = memo(function Results({ run }: { run: LoadRun }) {
  const { plan, state, seconds, marks } = run;
  const summary = useMemo(() => summaryOf(run), [run]);
  const incidents = useMemo(() => incidentImpacts({ plan, seconds, marks }, INCIDENTS_MAX), [plan, seconds, marks]);
  const served = isOver(state) ? servedFigure(run, translateReport) : null;
  const [showsDetails, setShowsDetails] = useState(false);
  return (
    <>
      {isOver(state) && <RunResult run={run} summary={summary} rerun={rerun} />}
      <Figures summary={summary} plan={plan} />
      <OverviewChart run={run} incidents={incidents.rows} />
      {incidents.rows.length > 0 && <IncidentImpactTable {...incidents} marks={marks} />}
      {served !== null && (
        <section className="section" aria-label={served.title}>
          <FigureView figure={served} />
        </section>
      )}
      {run.cleanedUp && <p className="hint">{t('load.cleaned-up', run.cleanedUp)}</p>}
      <details onToggle={({ currentTarget }) => setShowsDetails(currentTarget.open)}>
        <summary>{t('load.details')}</summary>
        {showsDetails && <Details run={run} summary={summary} />}
      </details>
    </>
  );
});

function Details({ run, summary }: { run: LoadRun; summary: LoadSummary }) {
  return (
    <div className={`stack ${styles['details']}`}>
      <RunCharts run={run} workers={summary.workers.map(({ worker }) => worker)} />
      <div className="columns">
        <div className="full">
          <LatencyTable summary={summary} plan={run.plan} />
        </div>
        {summary.judgements.length > 0 && <ThresholdTable summary={summary} />}
        <CountsTable summary={summary} cpuS={run.cpuS} />
        {summary.workers.length > 0 && <WorkerTable summary={summary} />}
        {isOver(run.state) && <RunNote head={run} />}
      </div>
    </div>
  );
}

const EXPORTS: readonly ExportKind[] = ['html', 'csv', 'json'];

function RunHead({ run }: { run: LoadRun }) {
  const { step } = run;
  return (
    <div className="row">
      <h2>{run.name}</h2>
      <Outcome status={run.state}>{t(`load.state.${run.state}`)}</Outcome>
      <span className="row push">
        {isOver(run.state) ? (
          <>
            {step === undefined ? (
              <Button leftSection={<IconRepeat size={14} />} onClick={() => rerun(run)}>
                {t('load.rerun')}
              </Button>
            ) : (
              <Button onClick={() => showSweep(step.id)}>{t('sweep.show')}</Button>
            )}
            <Menu position="bottom-end">
              <Menu.Target>
                <Button>{t('action.export')}</Button>
              </Menu.Target>
              <Menu.Dropdown>
                {EXPORTS.map((kind) => (
                  <Menu.Item key={kind} onClick={() => exportRun(run, kind)}>
                    {t(`load.export.${kind}`)}
                  </Menu.Item>
                ))}
              </Menu.Dropdown>
            </Menu>
          </>
        ) : (
          step === undefined && <RunControls head={run} />
        )}
      </span>
    </div>
  );
}

/** Reruns the plan with a new seed, for an independent sample. `rate` overrides an open loop's rate. */
function rerun(head: LoadRunHead, rate?: number): void {
  const { loop } = head.plan;
  const plan = { ...head.plan, loop: loop.kind === 'open' && rate !== undefined ? { ...loop, rate } : loop };
  loadStore.setState({ draft: draftOf(plan) });
  const seed = crypto.randomUUID().slice(0, 8);
  const { target } = head.plan;
  // Allow the remote host without prompting: the user already confirmed it for the original run.
  const allowRemote = target.kind === 'http' ? new URL(target.url).hostname : null;
  fireAndForget(startLoad({ ...plan, seed }, rate === undefined ? head.name : '', allowRemote));
}

function RunControls({ head }: { head: LoadRunHead }) {
  const paused = head.state === 'paused';
  const workers = useCluster((snapshot) => readyNodes('worker', snapshot).length);
  const isTestedClusterOpen = useCluster(({ cluster, project }) => project === null && cluster === head.cluster);
  return (
    <>
      {isTestedClusterOpen && (
        <Button
          color="red"
          disabled={workers === 0}
          leftSection={<IconSkull size={14} />}
          onClick={() => fireAndForget(killNodes(readyNodes('worker').slice(0, 1)))}
        >
          {t('load.kill-worker')}
        </Button>
      )}
      <Button
        disabled={head.state !== 'running' && !paused}
        leftSection={paused ? <IconPlayerPlay size={14} /> : <IconPlayerPause size={14} />}
        onClick={() => fireAndForget(pauseLoad(!paused))}
      >
        {t(paused ? 'load.resume' : 'load.pause')}
      </Button>
      <StopTest test="load" leftSection={<IconPlayerStop size={14} />} />
    </>
  );
}

function RunProgress({ plan, progress }: { plan: LoadPlan; progress: LoadProgress }) {
  // `progress.runMs` is negative during the warm-up.
  const runMs = Math.max(0, progress.runMs);
  const warming = progress.runMs < 0;
  const fraction = Math.min(1, warming ? 0 : runMs / plan.durationMs);
  const text = warming
    ? t('load.warming', { left: formatElapsed(-progress.runMs) })
    : t('load.time-left', {
        done: formatElapsed(Math.min(runMs, plan.durationMs)),
        all: formatElapsed(plan.durationMs),
        left: formatElapsed(Math.max(0, plan.durationMs - runMs)),
      });
  const { inFlight, connections } = progress;
  return (
    <div className="row wide-gap small dim">
      <Progress flex={1} aria-label={t('load.progress')} value={100 * fraction} />
      <span>{text}</span>
      <span>{t('load.in-flight', { count: inFlight, connections })}</span>
    </div>
  );
}

/** Edits a saved run's name and note. */
function RunNote({ head }: { head: LoadRunHead }) {
  const [text, setText] = useState({ name: head.name, note: head.note });
  const changed = text.name !== head.name || text.note !== head.note;
  return (
    <Section title={translateReport('note')}>
      <form
        className="pad stack"
        onSubmit={onFormSubmit(() => fireAndForget(annotateRun(head.run, text.name, text.note)))}
      >
        <TextBox label={t('field.name')} value={text.name} required onChange={(name) => setText({ ...text, name })} />
        <TextArea
          label={translateReport('note')}
          value={text.note}
          minRows={2}
          onChange={(note) => setText({ ...text, note })}
        />
        <Button type="submit" disabled={!changed || text.name === ''}>
          {t('action.save')}
        </Button>
      </form>
    </Section>
  );
}

type ResultProps = { run: LoadRun; summary: LoadSummary; rerun(head: LoadRunHead, rate?: number): void };

/** Lowest rate, in requests per second, that is suggested for a rerun. Lower rates give too few samples. */
const RATE_MIN = 5;

/**
 * Shows a run's verdict in one sentence, with its reasons, its thresholds and the suggested next step. The verdict
 * `invalid` means that the measurement cannot be trusted, for example because the load generator fell behind.
 */
function RunResult({ run, summary, rerun }: ResultProps) {
  const { loop } = run.plan;
  const hasRunError = run.state === 'failed';
  const verdict = hasRunError ? 'fail' : summary.verdict;
  const isUndecided = hasRunError || verdict === 'invalid';
  const inconclusiveReasons = inconclusiveTexts(summary, translateReport);
  // One reason is enough: a generator that lags usually also wakes late.
  const invalidReason = invalidTexts({ ...summary, invalid: summary.invalid.slice(0, 1) }, translateReport).join(' ');
  const isConclusive = inconclusiveReasons.length === 0;
  // The advice for a pass or a fail is about capacity, which is beside the point if something was broken.
  const isAboutFault = (verdict === 'pass' || verdict === 'fail') && run.marks.some(isDisruption);
  const showsNextStep = !hasRunError && isConclusive && !isAboutFault;
  const coverage = hasRunError ? null : coverageText(summary, translateReport);
  // The rate to suggest for rerunning an invalid run. The suggestion is hidden if redirects made the run invalid,
  // because a lower rate would not help.
  const halvedRate = loop.kind === 'open' && loop.rate >= 2 * RATE_MIN ? Math.round(loop.rate / 2) : null;
  return (
    <div className={`alert row between ${styles['result']}`} data-tone={toneOf(verdict)} role="status">
      <div>
        {run.endedWithSystem === true && isConclusive && <p>{t('load.ended-with-system')}</p>}
        <strong>{hasRunError ? t('load.failed', { reason: run.failure ?? '' }) : verdictSentence(run, summary)}</strong>
        {!hasRunError && invalidReason !== '' && <p>{invalidReason}</p>}
        {inconclusiveReasons.map((reason) => (
          <p key={reason}>{reason}</p>
        ))}
        {showsNextStep && <p>{nextStep(summary)}</p>}
        {run.isTunnelled && <p>{translateReport('tunnel')}</p>}
        <p className="row small">
          {summary.judgements.map((result) => (
            <Outcome key={formatThreshold(result.threshold)} status={isUndecided ? 'none' : result.verdict}>
              {`${formatThreshold(result.threshold)}: ${thresholdTexts(result, summary, translateReport).value}`}
            </Outcome>
          ))}
          <span className="dim">{coverage}</span>
        </p>
      </div>
      {verdict === 'invalid' && halvedRate !== null && redirectOf(summary) === null && (
        <Button leftSection={<IconArrowRight size={14} />} onClick={() => rerun(run, halvedRate)}>
          {t('load.rerun-at', { rate: halvedRate })}
        </Button>
      )}
    </div>
  );
}

const isDisruption = ({ body }: LoadMark): boolean => body.type === 'node-exited' || body.type === 'fault-asked';

function verdictSentence({ plan, seconds }: LoadRun, summary: LoadSummary): string {
  const { verdict, offered, ok } = summary;
  const redirect = redirectOf(summary);
  if (redirect !== null) return t('load.summary.redirected', { redirect });
  const { p95Ms } = summary[basisOf(plan)];
  const isRamp = plan.loop.kind === 'open' && plan.loop.shape.kind === 'ramp';
  const saturatedAt = isRamp && verdict !== 'all-failed' ? saturationRate(seconds) : null;
  if (saturatedAt !== null) return t('load.broke', { rate: formatRate(saturatedAt) });
  // There is no p95 if more than 5 % of the requests failed.
  const p95 = p95Ms === null ? 'none' : formatMs(p95Ms);
  const failed = summary.judgements.filter((result) => result.verdict === 'fail');
  const thresholds = failed.map(({ threshold }) => formatThreshold(threshold)).join(', ');
  return t(`load.summary.${verdict}`, { ok: formatCount(ok), offered: formatCount(offered), p95, thresholds });
}

/** The most frequent redirect target, if redirects invalidated the run. */
function redirectOf({ verdict, invalid, redirects = {} }: LoadSummary): string | null {
  if (verdict !== 'invalid' || !invalid.some(({ rule }) => rule === 'redirected')) return null;
  return Object.keys(redirects).toSorted((a, b) => (redirects[b] ?? 0) - (redirects[a] ?? 0))[0] ?? null;
}

function nextStep(summary: LoadSummary): string {
  const { verdict, errors } = summary;
  if (redirectOf(summary) !== null) return t('load.next.redirected');
  const clientError = Object.keys(errors).find((kind) => kind.startsWith('status-4'));
  if (verdict === 'all-failed' && clientError !== undefined)
    return t('load.next.refused', { status: clientError.replace('status-', '') });
  return t(`load.next.${verdict}`);
}
