/** Guided tour of the live cluster: shows the next step, highlights its control and reports the result. */
import { Button, CloseButton } from '@mantine/core';
import { useEffect, useMemo, useState } from 'react';
import { underReplicationOf } from '#core/shared/state/recovery.ts';
import { incidentsOf } from '#core/shared/state/incidents.ts';
import { t } from '../messages/i18n.ts';
import { describeIncident } from '../../shared/parts/describe-incident.ts';
import { fireAndForget } from '../../shared/event-handlers.ts';
import { usePlayback } from '../../shared/player/playback.ts';
import { clusterStore, readyNodes, useEvents, useCluster } from '../../shared/stores/cluster-store.ts';
import { edgeOf, useSampled } from '../../shared/stores/samples-store.ts';
import { openPage } from '../../shared/stores/navigation-store.ts';
import { clearSelection } from '../../shared/stores/selection-store.ts';
import { savedStep, showStep, tourStore, useTour } from '../../shared/stores/tour-store.ts';
import { showWhatHappened } from '../../shared/features/sequence/what-happened.ts';
import { restoreCluster } from './restore.ts';
import { SAMPLE_RECORDS, STEP_ACTIONS, targetOf } from './step-actions.ts';
import {
  datanodesToAdd,
  effectOf,
  isReadyForRepair,
  resumeAt,
  stepAfter,
  TOUR_STEPS,
  type TourStep,
} from './tour-steps.ts';
import styles from './tour.module.css';
import { useControlHighlight } from './use-pointer.ts';

/**
 * How long the tour waits for a step's effect before the step can be run again. This is longer than it takes to start a
 * node on a busy machine or to re-replicate all shards.
 */
const EFFECT_TIMEOUT_MS = 60_000;

/** Advances the tour once the current step's effect is observed. Only events with a `seq` above `after` count. */
function useProgress(step: TourStep | undefined, after: number): void {
  const events = useEvents();
  const missing = useCluster((snapshot) => underReplicationOf(snapshot)?.underReplicated ?? 0);
  const okNow = useSampled(() => edgeOf('client', 'master')?.ok ?? 0);
  const [before, setBefore] = useState({ step, ok: okNow });
  if (before.step !== step) setBefore({ step, ok: okNow });
  const responses = okNow - before.ok;
  useEffect(() => {
    if (step === undefined) return;
    const effect = effectOf(step, { events: events.filter(({ seq }) => seq > after), responses, missing });
    if (effect === null) return;
    showStep(stepAfter(step) ?? 'over', effect.seq);
  }, [step, after, events, responses, missing]);
}

/** Shows the tour to a user who has neither finished nor skipped it. */
async function offerTour(): Promise<void> {
  // Ignore a failure to read the setting. The connection banner already reports the cause.
  const saved = await savedStep(TOUR_STEPS[0]).catch(() => null);
  if (saved === null || tourStore.getState().step !== null) return;
  showStep(resumeAt(saved, clusterStore.getState().snapshot));
}

function closeTour(): void {
  showStep(null);
  fireAndForget(restoreCluster());
}

export function Tour() {
  const phase = useCluster((snapshot) => snapshot.phase);
  const { step, after } = useTour();
  // The tour needs a live Orrery cluster, not a Compose project or a recording.
  const isProject = useCluster((snapshot) => snapshot.project !== null);
  const isPlayback = usePlayback() !== null;
  const isRunning = phase === 'running' && !isProject && !isPlayback;
  useEffect(() => {
    if (isRunning) fireAndForget(offerTour());
  }, [isRunning]);
  // `current` is undefined if no step is active, such as when the tour is `over` and shows its final banner.
  const current = isRunning ? TOUR_STEPS.find((candidate) => candidate === step) : undefined;
  useProgress(current, after);
  if (step === null || !isRunning) return null;
  const closeText = t(current ? 'tour.skip' : 'tour.close');
  return (
    <aside
      className={`banner ${styles['tour']}`}
      aria-label={t('tour.title')}
      data-tone="asked"
      data-testid="tour"
      data-step={step}
    >
      {current ? <Step key={current} step={current} /> : <End />}
      <CloseButton aria-label={closeText} title={closeText} onClick={closeTour} />
    </aside>
  );
}

function Step({ step }: { step: TourStep }) {
  // Pick the step's target node only once. The `kill` step targets the busiest worker, which keeps changing.
  const [node] = useState(() => targetOf(step));
  const [isStarted, start] = useStepAction(step, node);
  useControlHighlight(isStarted ? undefined : step, node);
  // Close the inspector for the repair step. It still shows the datanode from the partition step, and would leave less
  // room to watch the repair.
  useEffect(() => (step === 'repair' ? clearSelection() : undefined), [step]);
  return (
    <>
      <span className="num">{t('tour.of', { step: TOUR_STEPS.indexOf(step) + 1, all: TOUR_STEPS.length })}</span>
      <div className={styles['text']} aria-live="polite">
        <Result />
        <strong>{t(`tour.${step}`)}</strong> {t(`tour.${step}-why`)} {step === 'repair' && <RepairNote node={node} />}
      </div>
      <Button onClick={start} disabled={isStarted}>
        {t(isStarted ? 'tour.watch' : 'tour.do')}
      </Button>
    </>
  );
}

/**
 * Returns `[isStarted, start]`. `start` runs the step, and `isStarted` is true while the tour waits for the step's
 * effect. If the effect has not occurred after EFFECT_TIMEOUT_MS, the step can be run again.
 */
function useStepAction(step: TourStep, node: string | undefined): [boolean, () => void] {
  const [attempt, setAttempt] = useState<AbortController | null>(null);
  useEffect(() => {
    if (attempt === null) return undefined;
    const timer = setTimeout(() => setAttempt(null), EFFECT_TIMEOUT_MS);
    return () => {
      clearTimeout(timer);
      attempt.abort();
    };
  }, [attempt]);
  const start = (): void => {
    const controller = new AbortController();
    setAttempt(controller);
    fireAndForget(STEP_ACTIONS[step](node, controller.signal));
  };
  return [attempt !== null, start];
}

/**
 * Tells the user what the repair step will do first: add datanodes, wait for full replication, or store sample records.
 */
function RepairNote({ node }: { node: string | undefined }) {
  return useCluster((snapshot) => {
    const isAlive = node !== undefined && readyNodes('datanode', snapshot).includes(node);
    const toAdd = datanodesToAdd(snapshot, node);
    if (toAdd > 0) return t('tour.repair-room', { count: toAdd });
    if (isAlive && !isReadyForRepair(snapshot, node)) return t('tour.repair-wait');
    return t('tour.repair-records', { count: SAMPLE_RECORDS });
  });
}

/** The tour's final banner, with a link to the "What happened?" diagram, which explains the repair. */
function End() {
  const killed = useLastIncident()?.exited;
  return (
    <>
      <div className={styles['text']} aria-live="polite">
        <Result />
        <strong>{t('tour.over')}</strong> {t('tour.over-why')}
      </div>
      {killed !== undefined && (
        <Button variant="filled" onClick={() => showWhatHappened(killed)}>
          {t('tour.what-happened', { node: killed })}
        </Button>
      )}
      <Button onClick={() => (closeTour(), openPage('resilience'))}>{t('tour.resilience')}</Button>
      <Button onClick={closeTour}>{t('tour.finish')}</Button>
    </>
  );
}

/** Returns the summary of the incident that the previous step caused. `exited` names the node that exited, if any. */
function useLastIncident(): { text: string; exited: string | undefined } | null {
  const { last } = useTour();
  const events = useEvents();
  return useMemo(() => {
    const incident = incidentsOf(events).find((other) => other.events.some(({ seq }) => seq === last));
    if (incident === undefined) return null;
    const exit = incident.events.map(({ body }) => body).find((body) => body.type === 'node-exited');
    return { text: describeIncident(incident)?.description.text ?? '', exited: exit?.node };
  }, [events, last]);
}

function Result() {
  const incident = useLastIncident();
  const workers = useCluster((snapshot) => readyNodes('worker', snapshot).join(', '));
  if (incident === null) return null;
  return (
    <div className={`outcome small ${styles['result']}`} data-tone="ok" title={incident.text}>
      {incident.text}
      {incident.exited?.startsWith('worker-') && workers !== '' && `. ${t('tour.traffic-moved', { to: workers })}`}
    </div>
  );
}
