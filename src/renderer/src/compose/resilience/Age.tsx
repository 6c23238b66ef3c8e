/** How long ago a check ran, in its largest whole unit. */
import { t } from '../messages/i18n.ts';
import { useNowMs } from '../../shared/stores/clock-store.ts';
import { useSettings } from '../../shared/stores/settings-store.ts';

const UNITS = [
  ['day', 86_400_000],
  ['hour', 3_600_000],
  ['minute', 60_000],
] as const;

/** Shows nothing without `atMs`, which the reports of earlier releases lack. */
export function Age({ atMs }: { atMs: number | undefined }) {
  const nowMs = useNowMs(10_000);
  const { language } = useSettings();
  if (atMs === undefined) return null;
  const [unit, unitMs = 1] = UNITS.find(([, ms]) => nowMs - atMs >= ms) ?? [];
  const date = new Date(atMs);
  return (
    <time dateTime={date.toISOString()} title={date.toLocaleString(language)}>
      {unit === undefined
        ? t('resilience.just-now')
        : new Intl.RelativeTimeFormat(language).format(-Math.floor((nowMs - atMs) / unitMs), unit)}
    </time>
  );
}
