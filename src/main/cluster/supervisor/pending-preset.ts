/** The settings that a cluster was started with, until its master has accepted them. */
import type { MasterPreset } from '#core/cluster/course/courses.ts';
import { postJson } from '../../shared/system/node-http.ts';
import type { ClusterSession } from './session.ts';

export class PendingPreset {
  settings: MasterPreset = {};
  readonly #currentSession: () => ClusterSession | null;

  constructor(currentSession: () => ClusterSession | null) {
    this.#currentSession = currentSession;
  }

  /** A setting that fails is pending again, for when the master reconnects. */
  send(): void {
    const session = this.#currentSession();
    if (session === null) return;
    const { settings } = this;
    this.settings = {};
    for (const [setting, change] of Object.entries(settings).filter(([, value]) => value !== undefined))
      postJson(session.control('master'), `/control/${setting}`, change).catch(() => {
        if (this.#currentSession() === session) this.settings = { [setting]: change, ...this.settings };
      });
  }
}
