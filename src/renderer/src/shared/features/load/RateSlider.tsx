/** Changes the rate of the running test. */
import { Slider } from '@mantine/core';
import { useDebouncedCallback } from '@mantine/hooks';
import { useState } from 'react';
import { niceMax } from '#core/shared/chart/scales.ts';
import { formatRate } from '#core/shared/format.ts';
import { peakRate, rateAt, type OpenLoad } from '#core/shared/load/arrival-schedule.ts';
import { PLAN_LIMITS } from '#core/shared/load/load-plan.ts';
import type { LoadRun } from '#core/shared/load/load-run.ts';
import { callPanel } from '../../actions.ts';
import { fireAndForget } from '../../event-handlers.ts';
import { t } from '../../messages/i18n.ts';

/** The slider reaches this multiple of the planned peak. */
const RANGE_FACTOR = 4;
/** A held arrow key makes one change, and so one mark. */
const SETTLE_MS = 250;

export function RateSlider({ run, load, runMs }: { run: LoadRun; load: OpenLoad; runMs: number }) {
  const [chosen, setChosen] = useState<number | null>(null);
  const { durationMs } = run.plan;
  const changed = run.marks.flatMap(({ body }) => (body.type === 'load-rate-changed' ? body.rate : [])).at(-1);
  const rate = chosen ?? changed ?? rateAt(load, runMs, durationMs);
  const max = Math.min(PLAN_LIMITS.rateMax, Math.max(100, niceMax(RANGE_FACTOR * peakRate(load, durationMs))));
  const apply = useDebouncedCallback(
    (value: number) => fireAndForget(callPanel('load.set-rate', { rate: value })),
    SETTLE_MS,
  );
  // The choice is shown until the run reports it.
  if (chosen !== null && chosen === changed) setChosen(null);
  return (
    <div className="row wide-gap small">
      <span className="dim">{t('load.set-rate')}</span>
      <Slider
        flex={1}
        thumbLabel={t('load.set-rate')}
        label={null}
        min={max / 100}
        max={max}
        step={max / 100}
        value={rate}
        onChange={setChosen}
        onChangeEnd={apply}
      />
      <span className="num">{formatRate(rate)}</span>
    </div>
  );
}
