/** Keeps the learned requests of a run logged in. */
import { setTimeout as delay } from 'node:timers/promises';
import { expiryOf } from '#core/compose/workload/learned-requests.ts';
import type { RequestSpec } from '#core/shared/input/request-spec.ts';
import type { LearnedWorkload } from './learning-service.ts';
import type { SyntheticTraffic } from './synthetic-traffic.ts';

/** A token is renewed this long before it expires, so that the trials in progress can end. */
const LEAD_MS = 4 * 60_000;
/** No run lasts this long, and a timer cannot wait for months. */
const HORIZON_MS = 24 * 3_600_000;

export class LearnedLogin {
  readonly #workload: LearnedWorkload;
  readonly #traffic: SyntheticTraffic;
  readonly #signal: AbortSignal;
  readonly #onExpiring: () => void;
  #specs: RequestSpec[];

  /** `onExpiring` is called before a token of the requests expires, where it states when. */
  constructor(workload: LearnedWorkload, traffic: SyntheticTraffic, signal: AbortSignal, onExpiring: () => void) {
    [this.#workload, this.#traffic, this.#signal, this.#onExpiring] = [workload, traffic, signal, onExpiring];
    this.#specs = workload.requests;
    this.#watchExpiry();
  }

  /** Rejects if there is no new login. */
  async renew(): Promise<void> {
    const { requests } = this.#traffic;
    // Orrery's own copies must not be learned.
    const active = requests.filter(({ isPaused }) => !isPaused);
    for (const request of active) request.isPaused = true;
    try {
      await Promise.all(active.map((request) => request.drain()));
      const renewed = await this.#workload.renew(this.#signal);
      if (renewed === null) throw new Error('no new login');
      for (const request of requests) request.renew(renewed[this.#specs.indexOf(request.spec)] ?? request.spec);
      this.#specs = renewed;
      this.#watchExpiry();
    } finally {
      for (const request of active) request.isPaused = false;
    }
  }

  #watchExpiry(): void {
    const specs = this.#specs;
    const leftMs = expiryOf(specs) - Date.now();
    // A token that works although it has expired is not the one that counts.
    if (leftMs < 0 || leftMs > HORIZON_MS) return;
    delay(Math.max(leftMs - LEAD_MS, leftMs / 10), undefined, { signal: this.#signal }).then(
      () => specs === this.#specs && this.#onExpiring(),
      () => undefined,
    );
  }
}
