/**
 * The time between a service's stop signal and its kill. It comes from the Compose configuration, because a runtime may
 * give containers a stop timeout of its own: Docker Desktop sets 1 s.
 */
import { z } from 'zod';
import { configJson } from './tool-output.ts';

const DEFAULT_GRACE_MS = 10_000;
const UNIT_MS: Record<string, number> = { h: 3_600_000, m: 60_000, s: 1_000, ms: 1 };

const config = z.object({
  services: z.record(z.string(), z.object({ stop_grace_period: z.string().optional() })).default({}),
});

/** Parses the output of `docker compose config --format json`. A service that sets no period has null. */
export const readGracePeriods = (output: readonly string[]): Map<string, number | null> =>
  new Map(
    Object.entries(config.parse(configJson(output)).services).map(([service, { stop_grace_period: period }]) => [
      service,
      period === undefined ? null : wholeSecondsMs(period),
    ]),
  );

/** Reads a duration as Go prints it, such as `1m30.5s`. Compose drops fractions of a second. */
function wholeSecondsMs(duration: string): number {
  const parts = [...duration.matchAll(/([\d.]+)([^\d.]+)/g)];
  const ms = parts.reduce((sum, [, count, unit = '']) => sum + Number(count) * (UNIT_MS[unit] ?? 0), 0);
  return Math.floor(ms / 1_000) * 1_000;
}

export const hasGracePeriod = (file: string): boolean => file.includes('stop_grace_period');

/**
 * If the configuration sets a period, the container's own is the user's too. It differs if the container was created
 * with other variables or before an edit, and the longer one does no harm.
 */
export const gracePeriodMs = (configuredMs: number | null, containerMs: number): number =>
  configuredMs === null ? DEFAULT_GRACE_MS : Math.max(configuredMs, containerMs);
