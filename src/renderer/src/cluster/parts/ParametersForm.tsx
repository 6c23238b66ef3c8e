/**
 * Form for a running cluster's numeric parameters. Edited fields hold a draft until it is applied, while unedited
 * fields track the live values.
 */
import { Button, NumberInput } from '@mantine/core';
import { useState, type ReactNode } from 'react';
import type { z } from 'zod';
import { t } from '../messages/i18n.ts';
import { fireAndForget, onFormSubmit } from '../../shared/event-handlers.ts';

export type Field<Name extends string> = {
  name: Name;
  label: string;
  hint?: string;
  unit?: string;
  /** The stored value is divided by this for display. For example, 1,000 shows milliseconds as seconds. */
  factor?: number;
  step: number;
};

type Props<Name extends string> = {
  className?: string;
  label: string;
  fields: readonly Field<Name>[];
  /** Each field's schema, which validates its value and gives its range. */
  shape: Readonly<Record<Name, z.ZodOptional<z.ZodNumber>>>;
  values: Readonly<Record<Name, number>>;
  /**
   * Applies the changed values. Must resolve to a truthy value on success, or to undefined if the change is rejected.
   */
  apply: (change: Partial<Record<Name, number>>) => Promise<unknown>;
  /**
   * Finds conflicts between values that are each valid on their own. Returns an error message per conflicting field.
   */
  conflictsIn?: (values: Record<Name, number>) => Partial<Record<Name, string>>;
  showsRanges?: boolean;
  note: string;
  children?: ReactNode;
};

export function ParametersForm<Name extends string>(props: Props<Name>) {
  const { className = '', label, fields, shape, values, apply, conflictsIn, showsRanges, note, children } = props;
  const [draft, setDraft] = useState<Partial<Record<Name, number | string>>>({});
  const [busy, setBusy] = useState(false);
  const changed = fields.filter(({ name }) => draft[name] !== undefined && draft[name] !== values[name]);
  const invalid = changed.filter(({ name }) => !shape[name].safeParse(draft[name]).success);
  const change = Object.fromEntries(changed.map(({ name }) => [name, draft[name]])) as Partial<Record<Name, number>>;
  const conflicts: Partial<Record<Name, string>> =
    invalid.length === 0 && conflictsIn ? conflictsIn({ ...values, ...change }) : {};
  const isReady = changed.length > 0 && invalid.length === 0 && Object.keys(conflicts).length === 0;
  const submit = async (): Promise<void> => {
    setBusy(true);
    const done = await apply(change);
    setBusy(false);
    if (done) setDraft({});
  };
  const inputOf = (field: Field<Name>) => {
    const { name, hint, unit = '', factor = 1, step } = field;
    const { minValue, maxValue } = shape[name].unwrap();
    const [min, max] = [(minValue ?? 0) / factor, (maxValue ?? 0) / factor];
    const value = draft[name] ?? values[name];
    return (
      <NumberInput
        key={name}
        label={field.label}
        description={showsRanges && `${min}–${max}${unit}`}
        title={hint}
        value={typeof value === 'number' ? value / factor : value}
        onChange={(typed) => setDraft({ ...draft, [name]: typeof typed === 'number' ? typed * factor : typed })}
        min={min}
        max={max}
        step={step}
        clampBehavior="none"
        suffix={unit}
        error={invalid.includes(field) ? t('detector.range', { min, max }) : conflicts[name]}
      />
    );
  };
  return (
    <form
      className={`form ${className}`}
      aria-label={label}
      onSubmit={onFormSubmit(() => isReady && fireAndForget(submit()))}
    >
      {children}
      {fields.map(inputOf)}
      <div className="row full">
        <Button type="submit" loading={busy} disabled={!isReady}>
          {t('detector.apply')}
        </Button>
        <Button variant="subtle" disabled={changed.length === 0} onClick={() => setDraft({})}>
          {t('detector.reset')}
        </Button>
      </div>
      <p className="dim hint full">{note}</p>
    </form>
  );
}
