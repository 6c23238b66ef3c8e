/** The load form's fields under *More settings*. */
import { SegmentedControl, Select } from '@mantine/core';
import { expectedArrivals, peakRate, rateAt, type OpenLoad } from '#core/shared/load/arrival-schedule.ts';
import { defaultWarmupMs, type LoadPlan } from '#core/shared/load/load-plan.ts';
import { formatCount, formatDuration } from '#core/shared/format.ts';
import { t } from '../../messages/i18n.ts';
import { useCluster } from '../../stores/cluster-store.ts';
import { Sparkline } from '../../ui/Sparkline.tsx';
import { TextArea, TextBox, CheckboxField } from '../../ui/fields.tsx';
import {
  FIRST_DRAFT,
  canonicalTextOf,
  SHAPES,
  TARGETS,
  type Draft,
  type DraftProblems,
  type Problem,
} from './draft.ts';
import { translateReport } from './export-run.ts';
import { changeDraft } from './load-store.ts';

type FieldProps = { draft: Draft; plan: LoadPlan | null; problems: DraftProblems };

export function PlanFields({ isProject, ...fields }: FieldProps & { isProject: boolean }) {
  const { target } = fields.draft;
  return (
    <>
      {!isProject && <TargetSelect draft={fields.draft} />}
      <TargetFields {...fields} />
      {(target === 'http' || target === 'function') && (
        <DraftInput
          fields={fields}
          name="inputs"
          label={t('load.inputs')}
          description={t('load.inputs-hint', { n: '{n}', random: '{random}', input: '{input}' })}
        />
      )}
      <LoopFields {...fields} />
      <TimeFields {...fields} />
      <DraftInput
        fields={fields}
        name="thresholds"
        label={translateReport('thresholds')}
        description={t('load.thresholds-hint')}
      />
      <DraftInput fields={fields} name="name" label={t('field.name')} placeholder={t('load.name-hint')} />
    </>
  );
}

/** Lists each loaded function. */
function TargetSelect({ draft }: { draft: Draft }) {
  const nodes = useCluster((snapshot) => snapshot.nodes);
  const functions = [...new Set(nodes.flatMap((node) => node.function ?? []))];
  const choices = TARGETS.flatMap((target) =>
    (target === 'function' ? functions : ['']).map((name) => ({
      value: `${target} ${name}`,
      label: `${t(`load.target.${target}`)} ${name}`.trim(),
      change: { target, function: name },
    })),
  );
  return (
    <Select
      label={translateReport('target')}
      data={choices.map(({ value, label }) => ({ value, label }))}
      value={`${draft.target} ${draft.target === 'function' ? draft.function : ''}`}
      onChange={(value) => changeDraft(choices.find((choice) => choice.value === value)?.change ?? {})}
    />
  );
}

type DraftInputProps = {
  fields: FieldProps;
  name:
    | 'work'
    | 'rate'
    | 'users'
    | 'think'
    | 'duration'
    | 'warmup'
    | 'timeout'
    | 'requests'
    | 'thresholds'
    | 'name'
    | 'inputs';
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
  const isTask = draft.target === 'sync' || draft.target === 'durable';
  return (
    <>
      {isTask && <DraftInput fields={fields} name="work" label={t('load.work')} description={t('load.work-hint')} />}
      {draft.target === 'function' && (
        <TextArea
          label={t('load.payload')}
          placeholder="{n}"
          value={draft.body}
          onChange={(body) => changeDraft({ body })}
        />
      )}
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
