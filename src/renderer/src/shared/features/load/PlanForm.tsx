/**
 * Form for a load plan, with its start button. The fields are kept as text in the load store's draft, and are parsed on
 * every change.
 */
import { Button, SegmentedControl, Select } from '@mantine/core';
import { useMemo, useState } from 'react';
import { expectedArrivals, peakRate, rateAt, type OpenLoad } from '#core/shared/load/arrival-schedule.ts';
import { defaultWarmupMs, type LoadPlan } from '#core/shared/load/load-plan.ts';
import { isOver } from '#core/shared/load/load-run.ts';
import { remoteHost } from '#core/shared/load/remote-host.ts';
import { formatCount, formatDuration } from '#core/shared/format.ts';
import { t } from '../../messages/i18n.ts';
import { fireAndForget, onFormSubmit } from '../../event-handlers.ts';
import { useIsLive } from '../../player/playback.ts';
import { openPage } from '../../stores/navigation-store.ts';
import { useHasCluster, useCluster } from '../../stores/cluster-store.ts';
import { Sparkline } from '../../ui/Sparkline.tsx';
import { TextArea, TextBox, CheckboxField } from '../../ui/fields.tsx';
import { choose } from '../scenarios/scenarios-store.ts';
import {
  BEGINNER_PRESETS,
  FIRST_DRAFT,
  presetDraft,
  OTHER_PRESETS,
  readDraft,
  canonicalTextOf,
  SHAPES,
  TARGETS,
  type Draft,
  type DraftProblems,
  type Preset,
  type Problem,
} from './draft.ts';
import { translateReport } from './export-run.ts';
import { changeDraft, loadStore, startDraft, useLoad } from './load-store.ts';
import { fitToProject, portTargets, type PortTarget } from './project-targets.ts';

export function PlanForm() {
  const entered = useLoad((state) => state.draft);
  const targets = useProjectTargets();
  const draft = useMemo(() => (targets === null ? entered : fitToProject(entered, targets)), [entered, targets]);
  const isLive = useIsLive();
  const busy = useLoad((state) => state.live !== null && !isOver(state.live.state));
  const hasCluster = useHasCluster();
  const [typedHost, setTypedHost] = useState('');
  const { plan, problems } = useMemo(() => readDraft(draft, 'preview'), [draft]);
  const fields = { draft, plan, problems };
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
        <details>
          <summary>{t('load.more')}</summary>
          <div className="stack">
            {targets === null && <Presets presets={OTHER_PRESETS} />}
            <TargetFields {...fields} />
            <LoopFields {...fields} />
            <TimeFields {...fields} />
            <DraftInput
              fields={fields}
              name="thresholds"
              label={translateReport('thresholds')}
              description={t('load.thresholds-hint')}
            />
            <DraftInput fields={fields} name="name" label={t('field.name')} placeholder={t('load.name-hint')} />
          </div>
        </details>
        <Button variant="subtle" onClick={openScenario}>
          {t('load.scenario')}
        </Button>
      </div>
      <div className="pad">
        {host !== null && <ConfirmHost host={host} typed={typedHost} onType={setTypedHost} />}
        {needsCluster && <p className="hint">{t('load.no-cluster')}</p>}
        <Button
          type="submit"
          variant="filled"
          size="sm"
          fullWidth
          disabled={busy || needsCluster || !isLive || plan === null || (host !== null && typedHost !== host)}
        >
          {plan === null ? t('load.start') : t('load.start-what', { what: briefPlan(plan) })}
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
  const rate = loop.shape.kind === 'ramp' ? `${loop.rate} → ${loop.shape.toRate}` : String(loop.rate);
  return t('load.brief-rate', { rate, time });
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

type FieldProps = { draft: Draft; plan: LoadPlan | null; problems: DraftProblems };

type DraftInputProps = {
  fields: FieldProps;
  name: 'work' | 'rate' | 'users' | 'think' | 'duration' | 'warmup' | 'timeout' | 'requests' | 'thresholds' | 'name';
  label: string;
  description?: string;
  placeholder?: string;
};

/** Puts the parsed value below the input, so that adjacent inputs stay aligned. */
const INPUT_WRAPPER_ORDER: ('label' | 'input' | 'description' | 'error')[] = ['label', 'input', 'description', 'error'];

/**
 * The type of value that each field expects, which selects its error message. Fields not listed here expect a duration.
 */
const FIELD_VALUE_TYPES: Partial<Record<DraftInputProps['name'], 'rate' | 'count' | 'thresholds'>> = {
  rate: 'rate',
  users: 'count',
  requests: 'count',
  thresholds: 'thresholds',
};

/** A field's error message. `expected` describes the form that the field's text must have. */
function problemText(problem: Problem | undefined, expected: string): string | undefined {
  if (problem === undefined) return undefined;
  return problem.kind === 'form' ? expected : t(`load.wrong.${problem.kind}`, problem);
}

/** Text input for one draft field, with its parsed value or validation error. */
function DraftInput({ fields: { draft, plan, problems }, name, ...texts }: DraftInputProps) {
  const canonicalText = plan === null ? null : canonicalTextOf(name, draft, plan);
  return (
    <TextBox
      {...texts}
      {...(canonicalText !== null && { description: `= ${canonicalText}`, inputWrapperOrder: INPUT_WRAPPER_ORDER })}
      value={draft[name]}
      error={problemText(problems[name], t(`load.wrong.${FIELD_VALUE_TYPES[name] ?? 'duration'}`))}
      onChange={(text) => changeDraft({ [name]: text })}
    />
  );
}

const METHODS = ['GET', 'POST', 'PUT', 'DELETE', 'HEAD'];

function TargetFields(fields: FieldProps) {
  const { draft, problems } = fields;
  const isProject = useProjectTargets() !== null;
  const isTask = draft.target === 'sync' || draft.target === 'durable';
  return (
    <>
      {!isProject && (
        <Select
          label={translateReport('target')}
          data={TARGETS.map((value) => ({ value, label: t(`load.target.${value}`) }))}
          value={draft.target}
          onChange={(value) => value && changeDraft({ target: value })}
        />
      )}
      {isTask && <DraftInput fields={fields} name="work" label={t('load.work')} description={t('load.work-hint')} />}
      {draft.target === 'http' && (
        <>
          <div className="form">
            <Select
              label={t('load.method')}
              data={METHODS}
              value={draft.method}
              onChange={(value) => value && changeDraft({ method: value })}
            />
            <TextArea
              label={t('load.headers')}
              placeholder="Accept: text/html"
              value={draft.headers}
              error={problemText(problems.headers, t('load.wrong.headers'))}
              onChange={(text) => changeDraft({ headers: text })}
            />
          </div>
          <TextArea
            label={draft.isBase64 ? `${t('load.body')} (Base64)` : t('load.body')}
            value={draft.body}
            onChange={(text) => changeDraft({ body: text, isBase64: draft.isBase64 && text !== '' })}
          />
          <TextBox
            label={t('field.address')}
            value={draft.url}
            error={problemText(problems.url, t('load.wrong.url'))}
            onChange={(text) => changeDraft({ target: 'http', url: text })}
          />
          {/^\s*https:/i.test(draft.url) && (
            <CheckboxField
              label={t('load.insecure')}
              checked={draft.insecure}
              onChange={(checked) => changeDraft({ insecure: checked })}
            />
          )}
        </>
      )}
    </>
  );
}

function LoopFields(fields: FieldProps) {
  const { draft } = fields;
  return (
    <>
      <div>
        <SegmentedControl
          fullWidth
          aria-label={t('load.loop')}
          data={(['open', 'closed'] as const).map((value) => ({ value, label: t(`load.loop.${value}`) }))}
          value={draft.loop}
          onChange={(value) => changeDraft({ loop: value })}
        />
        <p className="hint">{t(`load.loop-hint.${draft.loop}`)}</p>
      </div>
      {draft.loop === 'open' ? <OpenFields {...fields} /> : <ClosedFields {...fields} />}
    </>
  );
}

function OpenFields(fields: FieldProps) {
  const { draft, plan, problems } = fields;
  const { shape } = draft;
  const takesArgument = shape !== 'constant' && shape !== 'poisson';
  return (
    <>
      <div className="form">
        <DraftInput fields={fields} name="rate" label={t('load.rate')} />
        <Select
          label={translateReport('shape')}
          data={SHAPES.map((value) => ({ value, label: t(`load.shape.${value}`) }))}
          value={shape}
          onChange={(value) => value && changeDraft({ shape: value })}
        />
      </div>
      {takesArgument && (
        <TextBox
          label={t(`load.shape-arg.${shape}`)}
          value={draft.shapeArguments[shape]}
          error={problemText(problems.shape, t('load.wrong.shape', { example: FIRST_DRAFT.shapeArguments[shape] }))}
          onChange={(text) => changeDraft({ shapeArguments: { ...draft.shapeArguments, [shape]: text } })}
        />
      )}
      {plan?.loop.kind === 'open' && <ShapePreview load={plan.loop} durationMs={plan.durationMs} />}
    </>
  );
}

function ClosedFields(fields: FieldProps) {
  return (
    <div className="form">
      <DraftInput fields={fields} name="users" label={translateReport('users')} />
      <DraftInput fields={fields} name="think" label={translateReport('think')} />
    </div>
  );
}

function TimeFields(fields: FieldProps) {
  const { plan } = fields;
  return (
    <>
      <div className="form">
        <DraftInput fields={fields} name="duration" label={translateReport('duration')} />
        <DraftInput
          fields={fields}
          name="warmup"
          label={t('load.warmup')}
          placeholder={formatDuration(defaultWarmupMs(plan?.durationMs ?? 60_000))}
        />
      </div>
      <div className="form">
        <DraftInput fields={fields} name="timeout" label={translateReport('timeout')} />
        <DraftInput fields={fields} name="requests" label={t('load.requests')} />
      </div>
    </>
  );
}

const STEPS = 260;

/** Live preview of the target rate over the run. */
function ShapePreview({ load, durationMs }: { load: OpenLoad; durationMs: number }) {
  const rates = Array.from({ length: STEPS + 1 }, (_, step) => rateAt(load, (step / STEPS) * durationMs, durationMs));
  const peak = formatCount(peakRate(load, durationMs));
  const label = t('load.preview', { peak, count: formatCount(expectedArrivals(load, durationMs)) });
  return (
    <figure>
      <Sparkline values={rates} label={label} />
      <figcaption className="hint">{label}</figcaption>
    </figure>
  );
}
