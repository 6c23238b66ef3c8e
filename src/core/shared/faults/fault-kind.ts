/** The interface that a kind of fault implements. Each kind is one file in `kinds`. */
import type { z } from 'zod';
import type { FaultRequest } from '#protocol/faults.ts';
import type { NodeRole } from '../state/node-role.ts';
import type { Translate, Text } from '../texts.ts';
import type { EdgeSample, Measure } from './fault.ts';
import type { MessageFault } from './fault-rules.ts';

export type FaultTarget = { node: string; role: NodeRole; isUp: boolean };

export type FaultKind<Spec extends { kind: string }> = {
  kind: Spec['kind'];
  schema: z.ZodType<Spec>;
  /** Rows of the table in docs/faults.md. */
  reference: readonly {
    fault: string;
    effect: string;
    injectedBy: 'engine' | 'fault shim' | 'tap' | 'fault shim or tap';
  }[];
  nodesOf(spec: Spec): readonly string[];
  /**
   * Returns why the fault is not possible, or null if it is. The caller has checked that the nodes exist and are up.
   */
  validate(spec: Spec, targets: readonly FaultTarget[]): string | null;
  /** Returns the nodes whose heartbeats this fault prevents from reaching the master or headnode. */
  silences(spec: Spec): readonly string[];
  describe(spec: Spec, t: Translate): string;
  /** A short label shown next to each affected node. `left` is the formatted remaining time. */
  describeOnNode?(spec: Spec, t: Translate, left: string): string;
  /** An entry in the node menu; omitted if the window has dedicated controls for the fault. */
  action?: {
    icon: FaultIcon;
    label: Text;
    hint: Text;
    isFor(role: NodeRole): boolean;
    spec(nodes: string[], forMs: number): Spec;
  };
  step: FaultStep<Spec>;
  commands: readonly FaultCommand[];
  inject(site: FaultSite, spec: Spec): FaultInjector;
};

export type FaultIcon = 'disk' | 'pause' | 'restart' | 'stop';

/** Converts between a fault's spec and its scenario step. `fields` is the step's schema, without the `kind` key. */
export type FaultStep<Spec> = {
  fields: z.ZodRawShape;
  read(values: never): Spec;
  write(spec: Spec): object;
};

export const faultStep = <Fields extends z.ZodRawShape, Spec>(
  fields: Fields,
  read: (values: z.output<z.ZodObject<Fields>>) => Spec,
  write: (spec: Spec) => object,
): FaultStep<Spec> => ({ fields, read, write });

/**
 * Declares a subcommand of `orrery fault`. Each argument and option is keyed by the scenario step field that it sets.
 */
export type FaultCommand = {
  name: string;
  summary: string;
  /**
   * The positional arguments, each with a usage string such as `<node...>`. An argument in square brackets is optional,
   * and defaults to `all`.
   */
  arguments: Record<string, readonly [usage: string, summary: string]>;
  /** The options. A placeholder `<time>` or `<share>` in `flags` selects the parser for the option's value. */
  options?: Record<string, { flags: string; summary: string; isRequired?: boolean }>;
  /** Fields of the scenario step that this command always sets to a fixed value. */
  fixed?: Record<string, string>;
};

/**
 * The operations for injecting faults. There is one implementation for built-in clusters and one for Compose projects.
 */
export type FaultSite = {
  /** Kills, stops or restarts nodes. The `restart` fault describes the options. */
  end(
    nodes: readonly string[],
    how: 'kill' | 'stop' | 'restart',
    options?: {
      newAddress?: boolean;
      without?: readonly string[];
      downForMs?: number;
      kills?: boolean;
      probesHealth?: boolean;
    },
  ): FaultInjector;
  freeze(nodes: readonly string[], forMs: number): FaultInjector;
  injectNetworkFault(spec: MessageFault): FaultInjector;
  injectDiskFault(nodes: readonly string[], fault: DiskFault): FaultInjector;
};

/**
 * Result of a disk probe. `refused`: fraction of test writes that failed. `syncMs`: median time of the successful ones.
 */
export type DiskProbeResult = { syncMs: number | null; refused: number | null };
export type DiskFault = {
  effect: Extract<FaultRequest['effect'], { kind: `${string}-disk` }>;
  /** Evaluates the effect by comparing the probes during and before the fault. */
  evaluate(during: DiskProbeResult, before: DiskProbeResult): Omit<Measure, 'subject'>;
};

/** Applies and lifts one fault. `before`, `during` and `after` measure the system in each phase. */
export type FaultInjector = {
  /** Set if the fault affects too many pairs of nodes to measure them all. Says how many were measured. */
  sample?: EdgeSample;
  /** Also does any slow preparation, because the fault's duration starts only afterwards. */
  before?(): Promise<Measure[]>;
  /**
   * Applies the fault. Even if this fails, `lift` must be called to undo it. The promise rejects only after all
   * operations have settled.
   */
  apply(endsAtMs: number): Promise<void>;
  during(): Promise<Measure[]>;
  /** Measures totals over the fault's entire duration. Called just before the fault ends. */
  whole?(): Promise<Measure[]>;
  /** Undoes the fault. Idempotent, and succeeds if the node is gone. */
  lift?(): Promise<void>;
  after?(): Promise<Measure[]>;
  /** Reapplies the fault to a node that has restarted, or that was resumed during a pause fault. */
  renew?(node: string, endsAtMs: number): Promise<void>;
};
