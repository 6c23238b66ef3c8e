/** Runs failover tests of the open project, one at a time, and publishes their state to all windows. */
import { OrreryError, toOrreryError } from '#protocol/errors.ts';
import type { Client, HandlersOf } from '#contract/contract.ts';
import type { FailoverStart, FailoverState } from '#contract/failover-schema.ts';
import type { ProjectSession } from '../project/project-session.ts';
import type { LeaseHolder } from '../../shared/faults/pause-lease.ts';
import { Latest } from '../../shared/latest.ts';
import { runFailover } from './run-failover.ts';

type FailoverServices = {
  projects: { readonly session: ProjectSession | null };
  leases: LeaseHolder;
  host: { dataFolder: string };
};

export class FailoverService {
  readonly #services: FailoverServices;
  readonly #connect: () => Client;
  readonly #state = new Latest<FailoverState | null>(null);
  #running: { stop: AbortController; done: Promise<void> } | null = null;

  /** `connect` returns an in-process client of the panel. */
  constructor(services: FailoverServices, connect: () => Client) {
    this.#services = services;
    this.#connect = connect;
  }

  get handlers(): HandlersOf<'failover'> {
    return {
      'failover.start': async (start) => this.#start(start),
      'failover.stop': () => this.close().then(() => null),
      'failover.follow': (_, signal) => this.#state.follow(signal),
    };
  }

  /** Ends the run; resolves when the store is restored. */
  async close(): Promise<void> {
    this.#running?.stop.abort();
    await this.#running?.done;
  }

  #start(start: FailoverStart): null {
    const { session } = this.#services.projects;
    if (session === null) throw new OrreryError('no-project');
    if (this.#running !== null) throw new OrreryError('run-in-progress', { what: 'A failover test' });
    const project = session.project.name;
    const progress = { step: 'detecting', fault: null, leader: null, done: 0, of: start.faults.length } as const;
    this.#state.set({ project, progress, report: null, failure: null });
    const stop = new AbortController();
    const done = this.#run(session, start, stop.signal).then((result) => {
      // Clear the run before publishing its result, because a window may start the next run as soon as it sees the
      // result.
      this.#running = null;
      this.#state.set({ project, progress: null, ...result });
    });
    this.#running = { stop, done };
    return null;
  }

  /** Runs the failover test. Never rejects: an error is returned as `failure`. */
  async #run(
    session: ProjectSession,
    start: FailoverStart,
    signal: AbortSignal,
  ): Promise<Pick<FailoverState, 'report' | 'failure'>> {
    const { leases, host } = this.#services;
    const panel = this.#connect();
    try {
      if ((await panel.call('faults.list', undefined)).length > 0)
        throw new OrreryError('project-unwell', { reason: 'faults are active' });
      const report = await runFailover(
        { session, panel, leases, home: host.dataFolder, signal },
        start,
        (progress, soFar) => this.#state.set({ project: session.project.name, progress, report: soFar, failure: null }),
      );
      return { report, failure: null };
    } catch (error) {
      return { report: null, failure: signal.aborted ? null : toOrreryError(error, 'Orrery').toBody() };
    } finally {
      panel.close();
    }
  }
}
