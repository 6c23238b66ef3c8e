/** The registry of fault kinds, and the schema and validation of a fault spec. */
import { z } from 'zod';
import type { ErrorCode, ErrorDetails } from '#protocol/errors.ts';
import type { FaultKind, FaultTarget } from './fault-kind.ts';
import { fullDisk } from './kinds/full-disk.ts';
import { kill } from './kinds/kill.ts';
import { link } from './kinds/link.ts';
import { partition } from './kinds/partition.ts';
import { pause } from './kinds/pause.ts';
import { restart } from './kinds/restart.ts';
import { slowDisk } from './kinds/slow-disk.ts';
import { stop } from './kinds/stop.ts';

const declared = [kill, stop, restart, pause, partition, link, slowDisk, fullDisk] as const;

export type FaultSpec = z.infer<(typeof declared)[number]['schema']>;

export const FAULT_KINDS: readonly FaultKind<FaultSpec>[] = declared;

type Option = (typeof FAULT_KINDS)[number]['schema'] & z.core.$ZodTypeDiscriminable;
export const faultSpec = z.discriminatedUnion('kind', FAULT_KINDS.map(({ schema }) => schema) as [Option, ...Option[]]);

const byName = new Map(FAULT_KINDS.map((kind) => [kind.kind, kind]));

export function kindOf({ kind }: Pick<FaultSpec, 'kind'>): FaultKind<FaultSpec> {
  const registered = byName.get(kind);
  if (registered === undefined) throw new TypeError(`there is no fault ${kind}`);
  return registered;
}

export const nodesOf = (spec: FaultSpec): string[] => [...new Set(kindOf(spec).nodesOf(spec))];

/** Returns the validation error for a fault, or null if the fault can be injected. */
export function validateFault(
  spec: FaultSpec,
  targets: readonly FaultTarget[],
): { code: ErrorCode; details: ErrorDetails } | null {
  const byNode = new Map(targets.map((target) => [target.node, target]));
  for (const node of nodesOf(spec)) {
    const target = byNode.get(node);
    if (target === undefined && node.includes(':')) {
      const reason = `${node}: only a link fault takes a port, as one number for all its nodes`;
      return { code: 'bad-fault', details: { reason } };
    }
    if (target === undefined) return { code: 'unknown-node', details: { node } };
    if (!target.isUp) return { code: 'node-busy', details: { reason: `${node} is not running` } };
  }
  const reason = kindOf(spec).validate(spec, targets);
  return reason === null ? null : { code: 'bad-fault', details: { reason } };
}
