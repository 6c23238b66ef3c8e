/**
 * Records the protocol steps of external programs (students' own nodes and clients), which arrive in monitor samples.
 * They are batched into at most one journal event per second.
 */
import type { ExternalStep } from '#protocol/external.ts';
import type { MonitorSample } from '#protocol/stream.ts';
import type { JournalBody } from '#core/shared/state/journal.ts';

/**
 * Minimum interval between `external-steps` events, so that many or very active programs cannot crowd the cluster's own
 * events out of the journal.
 */
const INTERVAL_MS = 1_000;
const STEPS_MAX = 100;

export class ExternalJournal {
  readonly #record: (body: JournalBody) => void;
  readonly #monotonicMs: () => number;
  #steps: ExternalStep[] = [];
  #dropped = 0;
  #recordedAtMs = Number.NEGATIVE_INFINITY;

  constructor(record: (body: JournalBody) => void, monotonicMs: () => number) {
    this.#record = record;
    this.#monotonicMs = monotonicMs;
  }

  /** Buffers the steps in a monitor's sample. Call it for every sample: even one without steps can trigger a flush. */
  take({ externalSteps }: Pick<MonitorSample, 'externalSteps'>): void {
    this.#steps.push(...(externalSteps?.steps ?? []));
    this.#dropped += (externalSteps?.dropped ?? 0) + Math.max(0, this.#steps.length - STEPS_MAX);
    this.#steps = this.#steps.slice(-STEPS_MAX);
    if (this.#monotonicMs() - this.#recordedAtMs >= INTERVAL_MS) this.flush();
  }

  flush(): void {
    if (this.#steps.length === 0) return;
    this.#recordedAtMs = this.#monotonicMs();
    this.#record({ type: 'external-steps', steps: this.#steps, dropped: this.#dropped });
    this.#steps = [];
    this.#dropped = 0;
  }
}
