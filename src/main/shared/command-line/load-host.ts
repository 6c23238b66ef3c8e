/** Where `orrery load` runs: in the running panel, or for a URL without one, in this process. */
import { OrreryError } from '#protocol/errors.ts';
import type { Client, InputOf } from '#contract/contract.ts';
import type { LoadPlan } from '#core/shared/load/load-plan.ts';
import type { LoadPush, LoadRun } from '#core/shared/load/load-run.ts';
import type { Sweep, SweepState } from '#core/shared/sweep/sweep.ts';
import { readLoadInputs } from '../load/load-inputs.ts';
import { LoadRunner } from '../load/load-runner.ts';
import { SweepService } from '../sweep/sweep-service.ts';
import { withPanelOr } from './panel-client.ts';
import type { CommandPorts } from './ports.ts';

export type LoadHost = {
  start(input: InputOf<'load.start'>): Promise<string>;
  follow(signal: AbortSignal): AsyncIterable<LoadPush>;
  /** Also stops a sweep. */
  stop(): Promise<unknown>;
  startSweep(input: InputOf<'sweep.start'>): Promise<string>;
  followSweep(signal: AbortSignal): AsyncIterable<SweepState | null>;
  read(run: string, signal: AbortSignal): AsyncIterable<LoadPush>;
};

const inPanel = (client: Client): LoadHost => ({
  start: async (input) => (await client.call('load.start', input)).run,
  follow: (signal) => client.stream('load.follow', undefined, signal),
  stop: () => client.call('load.stop', undefined),
  startSweep: async (input) => (await client.call('sweep.start', input)).id,
  followSweep: (signal) => client.stream('sweep.follow', undefined, signal),
  read: (run, signal) => client.stream('load.read', { run }, signal),
});

export function withLoadHost<Result>(
  ports: CommandPorts,
  { plan, sweep }: { plan: LoadPlan; sweep?: Sweep | undefined },
  use: (host: LoadHost) => Promise<Result>,
): Promise<Result> {
  return withPanelOr(
    ports.home,
    (client) => use(inPanel(client)),
    async () => {
      if (plan.target.kind !== 'http' || (sweep !== undefined && sweep.kind !== 'rate'))
        throw new OrreryError('panel-absent');
      ports.stderr('Orrery is not running: this run will not be saved\n');
      const runs = new Map<string, LoadRun>();
      async function* read(id: string): AsyncGenerator<LoadPush> {
        const { seconds, marks, ...head } = runs.get(id) as LoadRun;
        yield { head, progress: null, seconds, marks, more: false };
      }
      const store = { save: async (run: LoadRun) => runs.set(run.run, run), read };
      const runner = new LoadRunner({ nowMs: Date.now, system: () => null, journal: null, store });
      const control = { prepare: async () => null, restore: async () => null };
      const sweeps = new SweepService({ runner, controlOf: async () => control, system: () => null });
      try {
        return await use({
          start: async (input) => runner.start({ ...input, inputs: await readLoadInputs(plan), by: 'command-line' }),
          follow: (signal) => runner.follow(signal),
          stop: async () => (sweeps.isRunning ? sweeps.stop() : runner.stop()),
          startSweep: ({ sweep: swept, ...input }) => sweeps.start(swept, { ...input, by: 'command-line' }),
          followSweep: (signal) => sweeps.handlers['sweep.follow'](undefined, signal),
          read,
        });
      } finally {
        await sweeps.close();
        await runner.close();
      }
    },
  );
}
