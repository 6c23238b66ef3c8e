/** The I/O that commands depend on. headless.ts provides the real implementations; tests provide fakes. */
import type { Handlers, OutputOf } from '#contract/contract.ts';
import type { ExportRequest } from '#contract/inputs.ts';
import type { KubernetesChoice } from '#contract/kubernetes-schema.ts';
import type { MachineCheck } from '#core/shared/doctor/findings.ts';
import type { Leftovers } from '../engine/engine.ts';
import type { ExitCode } from './exit.ts';

type Panel = {
  handlers: Handlers;
  /** Closes the panel. `exit` stops the cluster or project and keeps user data; `leave` lets it keep running. */
  close(cluster: 'exit' | 'leave'): Promise<void>;
};

/** Runs a command's action, passing it the `CommandPorts`. An action that returns no exit code has succeeded. */
export type RunAction = (run: (ports: CommandPorts) => Promise<ExitCode | void>) => Promise<void>;

export type CommandPorts = {
  version: string;
  /** The data folder (ORRERY_HOME). */
  home: string;
  rendererFolder: string;
  /** Opens a panel on `folder` (default: `home`). Throws panel-running if another panel has locked the folder. */
  openPanel(folder?: string): Promise<Panel>;
  /** Checks this machine, or else a place on Kubernetes. */
  doctor(kubernetes?: KubernetesChoice): AsyncIterable<MachineCheck>;
  /** Generates the export files for a new cluster, without a running panel. */
  exportCluster(request: ExportRequest): Promise<OutputOf<'cluster.export'>>;
  /** Reads the last run's log in the format of the students' course, without a running panel. */
  courseLog(): AsyncIterable<string>;
  /**
   * Removes the containers, networks and volumes created from this data folder, on every reachable engine. With `all`,
   * also removes those of other data folders, on Kubernetes only in the given place.
   */
  clean(options: { all: boolean; kubernetes?: KubernetesChoice }): Promise<Leftovers>;
  /** Opens a file in the browser. Fails silently if no browser is available. */
  openBrowser(file: string): void;
  /** Yes/no prompt at the terminal; null in a non-interactive session, such as CI. */
  confirm: ((question: string) => Promise<boolean>) | null;
  /** True if stdin is unavailable, as in Electron on Windows: a user may be present but cannot be prompted. */
  isInputCutOff?: boolean;
  /** Set for a command whose exit code is a verdict. */
  givesVerdict?: true;
  stdout(text: string): void;
  stderr(text: string): void;
  /** Replaces the last line on stderr; an empty text clears it. Only a terminal can do that. */
  status?: (text: string) => void;
  /** Calls `stop` on every SIGINT, SIGTERM or SIGHUP, instead of terminating the process. */
  onSignal(stop: (signal: 'SIGINT' | 'SIGTERM' | 'SIGHUP') => void): void;
};
