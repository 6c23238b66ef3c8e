/** The `work` task, a synthetic load that sleeps or burns CPU for a given service time. */
import type { Random } from '../../../shared/protocol/step.ts';
import type { WorkPayload } from '../../../shared/protocol/tasks.ts';
import type { RunKind } from './kind.ts';

const SERVICE_MS_MAX = 60_000;
/** In the bimodal distribution, `HEAVY_RATIO` of the tasks take `HEAVY_FACTOR` times as long as the others. */
const HEAVY_RATIO = 0.05;
const HEAVY_FACTOR = 10;

/**
 * Occupies the worker for a randomly drawn service time and returns that time in ms. `payload.as` selects whether it
 * burns CPU, sleeps, or sleeps and then fails.
 */
export const work: RunKind<WorkPayload> = async (payload, context) => {
  const serviceMs = drawServiceMs(payload, context.random);
  if (payload.as === 'cpu') await context.burn(serviceMs, context.signal);
  else await context.sleep(serviceMs, context.signal);
  if (payload.as === 'failure') return { ok: false, error: 'this task fails at every attempt', retry: true };
  return { ok: true, result: Math.round(serviceMs * 1_000) / 1_000 };
};

/** Draws a service time in ms with mean `serviceMs`, capped at 60 s. */
export function drawServiceMs({ serviceMs, distribution }: WorkPayload, random: Random): number {
  switch (distribution) {
    case 'constant':
      return serviceMs;
    case 'exponential':
      return Math.min(SERVICE_MS_MAX, -Math.log(1 - random()) * serviceMs);
    case 'bimodal': {
      const lightMs = serviceMs / (1 - HEAVY_RATIO + HEAVY_RATIO * HEAVY_FACTOR);
      return Math.min(SERVICE_MS_MAX, random() < HEAVY_RATIO ? lightMs * HEAVY_FACTOR : lightMs);
    }
  }
}
