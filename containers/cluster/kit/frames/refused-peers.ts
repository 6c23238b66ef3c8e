/** Rate-limits reports of rejected peers, so that repeated attempts cannot flood the journal and logs. */
import { displayText } from '../../../shared/protocol/untrusted-text.ts';
import type { Clock } from '../ports.ts';

/** Rejections with the same code within this interval are reported together. */
const REPEAT_INTERVAL_MS = 10_000;
const NAME_LENGTH_MAX = 100;
const REASON_LENGTH_MAX = 300;

/** A report of rejected peers: `times` rejections since the last report, with the latest `peer` and `reason`. */
export type RefusedPeer = { peer: string; code: string; reason: string; times: number };

export class RefusedPeers {
  readonly #clock: Clock;
  readonly #report: (refused: RefusedPeer) => void;
  /**
   * For each error code reported within the last `REPEAT_INTERVAL_MS`: the rejections since that report, or null if
   * there were none. A rejection with any other code is reported immediately.
   */
  readonly #repeats = new Map<string, RefusedPeer | null>();

  constructor(clock: Clock, report: (refused: RefusedPeer) => void) {
    this.#clock = clock;
    this.#report = report;
  }

  readonly note = (peer: string, code: string, reason: string): void => {
    const before = this.#repeats.get(code);
    const refused: RefusedPeer = {
      peer: displayText(peer, NAME_LENGTH_MAX),
      code,
      reason: displayText(reason, REASON_LENGTH_MAX),
      times: (before?.times ?? 0) + 1,
    };
    if (before === undefined) this.#reportNow(refused);
    else this.#repeats.set(code, refused);
  };

  #reportNow(refused: RefusedPeer): void {
    const { code } = refused;
    this.#report(refused);
    this.#repeats.set(code, null);
    this.#clock.after(REPEAT_INTERVAL_MS, () => {
      const repeats = this.#repeats.get(code) ?? null;
      this.#repeats.delete(code);
      if (repeats !== null) this.#reportNow(repeats);
    });
  }
}
