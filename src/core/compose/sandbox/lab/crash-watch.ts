/** Restarts what an experiment's fault has crashed. Such a service would refuse every request and leave every job, whatever is stored. */
import type { SeenCall } from '../calls/gates.ts';
import type { Clock, Host, Services } from '../host.ts';

/** A caller that makes no call for this long after its cut may have crashed. */
const SILENT_MS = 2_000;

export class CrashWatch {
  hasCrashed = false;
  readonly #services: Services;
  readonly #clock: Clock;
  /** The container whose call was cut, and when it last made one. Null once it has been checked. */
  #suspect: { node: string; activeMs: number } | null = null;

  constructor({ services, clock }: Pick<Host, 'services' | 'clock'>) {
    [this.#services, this.#clock] = [services, clock];
  }

  addCut({ caller }: SeenCall): void {
    if (caller !== null) this.#suspect = { node: caller, activeMs: this.#clock.now() };
  }

  addCall({ caller }: SeenCall): void {
    if (caller === this.#suspect?.node) this.#suspect.activeMs = this.#clock.now();
  }

  async revive(): Promise<void> {
    const [exits, suspect] = [this.#services.exits.length, this.#suspect];
    if (suspect !== null && this.#clock.now() - suspect.activeMs >= SILENT_MS) {
      this.#suspect = null;
      await this.#services.endIfCrashed(suspect.node);
    }
    await this.#services.awaitRunning();
    this.hasCrashed ||= this.#services.exits.length > exits;
  }
}
