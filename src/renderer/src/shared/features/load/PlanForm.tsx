/**
 * Form for a load plan, with its start button. The fields are kept as text in the load store's draft, and are parsed on
 * every change.
 */
import { Button, Select } from '@mantine/core';
import { useMemo, useState } from 'react';
import { peakRate } from '#core/shared/load/arrival-schedule.ts';
import type { LoadPlan } from '#core/shared/load/load-plan.ts';
import { isOver } from '#core/shared/load/load-run.ts';
import { remoteHost } from '#core/shared/load/remote-host.ts';
import { formatDuration } from '#core/shared/format.ts';
import type { Sweep } from '#core/shared/sweep/sweep.ts';
import { t } from '../../messages/i18n.ts';
import { fireAndForget, onFormSubmit } from '../../event-handlers.ts';
import { useIsLive } from '../../player/playback.ts';
import { openPage } from '../../stores/navigation-store.ts';
import { useHasCluster, useCluster } from '../../stores/cluster-store.ts';
import { TextBox } from '../../ui/fields.tsx';
import { choose } from '../scenarios/scenarios-store.ts';
import { BEGINNER_PRESETS, presetDraft, OTHER_PRESETS, readDraft, type Preset } from './draft.ts';
import { PlanFields } from './PlanFields.tsx';
import { readSweep } from './sweep-draft.ts';
import { SweepFields } from './SweepFields.tsx';
import { changeDraft, loadStore, startDraft, useLoad } from './load-store.ts';
import { fitToProject, portTargets, type PortTarget } from './project-targets.ts';

export function PlanForm() {
  const entered = useLoad((state) => state.draft);
  const targets = useProjectTargets();
  const draft = useMemo(() => (targets === null ? entered : fitToProject(entered, targets)), [entered, targets]);
  const isLive = useIsLive();
  const busy = useLoad(
    ({ live, sweep }) => (live !== null && !isOver(live.state)) || (sweep !== null && sweep.phase !== 'over'),
  );
  const hasCluster = useHasCluster();
  const [typedHost, setTypedHost] = useState('');
  const { plan, problems } = useMemo(() => readDraft(draft, 'preview'), [draft]);
  const swept = readSweep(draft, plan);
  // Null unless the target is a remote host, whose name the user must type as confirmation.
  const host = plan === null ? null : remoteHost(plan.target);
  const needsCluster = draft.target !== 'http' && !hasCluster;
  const start = (): void => {
    fireAndForget(startDraft(draft, host === null ? null : typedHost));
  };
  return (
    <form className="stack scroll" aria-label={t('load.set-up')} onSubmit={onFormSubmit(start)}>
      <div className="pad stack scroll">
        {targets !== null && <PortSelect targets={targets} url={draft.url} />}
        <Presets presets={BEGINNER_PRESETS} />
        <SweepFields draft={draft} problem={swept.problem} />
        <details>
          <summary>{t('load.more')}</summary>
          <div className="stack">
            {targets === null && <Presets presets={OTHER_PRESETS} />}
            <PlanFields {...{ draft, plan, problems }} isProject={targets !== null} />
          </div>
        </details>
        <Button variant="subtle" onClick={openScenario}>
          {t('load.scenario')}
        </Button>
      </div>
      <div className="pad">
        {host !== null && <ConfirmHost host={host} typed={typedHost} onType={setTypedHost} />}
        {plan === null && (
          <p className="hint" role="alert">
            {t('load.fix-settings')}
          </p>
        )}
        {needsCluster && <p className="hint">{t('load.no-cluster')}</p>}
        <Button
          type="submit"
          variant="filled"
          size="sm"
          fullWidth
          disabled={
            busy ||
            needsCluster ||
            !isLive ||
            plan === null ||
            swept.problem !== null ||
            (host !== null && typedHost !== host)
          }
        >
          {plan === null
            ? t('load.start')
            : t('load.start-what', { what: swept.sweep === null ? briefPlan(plan) : briefSweep(plan, swept.sweep) })}
        </Button>
      </div>
    </form>
  );
}

/** Opens the built-in scenario on coordinated omission. */
function openScenario(): void {
  choose('coordinated-omission.yaml');
  openPage('scenarios');
}

/** Requires typing a remote host's name before load is sent to it. */
function ConfirmHost({ host, typed, onType }: { host: string; typed: string; onType: (text: string) => void }) {
  return (
    <div className="alert" role="group" aria-label={t('load.remote', { host })}>
      <p>{t('load.remote', { host })}</p>
      <TextBox label={t('load.remote-type', { host })} value={typed} onChange={onType} />
    </div>
  );
}

/** The ports of the open Compose project; null when none is open. */
function useProjectTargets(): PortTarget[] | null {
  const project = useCluster((snapshot) => snapshot.project);
  const nodes = useCluster((snapshot) => snapshot.nodes);
  const hasCluster = useHasCluster();
  return useMemo(() => (project === null || !hasCluster ? null : portTargets(nodes)), [project, nodes, hasCluster]);
}

function PortSelect({ targets, url }: { targets: PortTarget[]; url: string }) {
  if (targets.length === 0) return <p className="hint">{t('load.no-port')}</p>;
  return (
    <Select
      label={t('load.port')}
      placeholder={url}
      data={targets.map((target) => ({ value: target.url, label: target.label }))}
      value={targets.some((target) => target.url === url) ? url : null}
      onChange={(value) => value !== null && changeDraft({ target: 'http', url: value })}
    />
  );
}

/** Summarises a plan for the start button, for example `20/s for 30s`. */
function briefPlan({ loop, durationMs }: LoadPlan): string {
  const time = formatDuration(durationMs);
  if (loop.kind === 'closed') return t('load.brief-users', { users: loop.users, time });
  const reached = loop.shape.kind === 'ramp' ? loop.shape.toRate : Math.round(peakRate(loop, durationMs));
  const isSteady = loop.shape.kind === 'constant' || loop.shape.kind === 'poisson';
  return t('load.brief-rate', { rate: isSteady ? String(loop.rate) : `${loop.rate} → ${reached}`, time });
}

function briefSweep(plan: LoadPlan, { kind, values }: Sweep): string {
  if (kind !== 'rate') return t('sweep.brief', { count: values.length, what: briefPlan(plan) });
  const rate = `${values[0]} … ${values.at(-1)}`;
  return t('sweep.brief', {
    count: values.length,
    what: t('load.brief-rate', { rate, time: formatDuration(plan.durationMs) }),
  });
}

/** One button per preset. Beginner presets also show a description. */
function Presets({ presets }: { presets: readonly Preset[] }) {
  const draft = useLoad((state) => state.draft);
  const isProject = useProjectTargets() !== null;
  return (
    <div className="choices" role="group" aria-label={t('load.cards')}>
      {presets.map((name) => {
        const fitted = presetDraft(name, isProject ? draft : undefined);
        const card = BEGINNER_PRESETS.find((other) => other === name);
        return (
          <button
            key={name}
            type="button"
            aria-pressed={JSON.stringify(fitted) === JSON.stringify(draft)}
            onClick={() => loadStore.setState({ draft: fitted })}
          >
            <strong>{t(`load.preset.${name}`)}</strong>
            {card && <span className="small dim full">{t(`load.card.${card}`, { rate: fitted.rate })}</span>}
          </button>
        );
      })}
    </div>
  );
}
