/**
 * Hooks that the core calls for workers that do not use the frame protocol, such as webhook and polling workers. The
 * code that serves those workers lives outside the core and changes state through `MasterService.decide`.
 */
import type { TaskRow } from '../queue/task-row.ts';
import type { MasterOutbox } from './outbox.ts';

export interface ExternalWorkers {
  /** Runs at every tick, except after a pause of the master's own process. */
  watch(out: MasterOutbox): void;
  /** Assigns ready tasks to the external workers. Called before built-in workers get any. */
  serve?(out: MasterOutbox): void;
  /** Returns how many more tasks of this kind the external workers could start now. */
  capacityFor?(out: MasterOutbox, kind: string): number;
  /** Returns true if an external worker will soon poll for this task, in which case no built-in worker gets it. */
  claims?(out: MasterOutbox, row: TaskRow): boolean;
}
