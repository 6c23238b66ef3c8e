/**
 * Builders for faults whose only parameter is a list of nodes. An instant fault, such as a kill, happens once; a
 * lasting fault also has a duration, `forMs`. Each fault kind can override fields of the built definition.
 */
import { z } from 'zod';
import { formatDuration } from '../format.ts';
import { nodeNames } from '../input/value-schemas.ts';
import type { Text } from '../texts.ts';
import type { FaultKind } from './fault-kind.ts';
import { listNodes } from './fault-texts.ts';
import { forMs, lasting, nodes, writeNames } from './spec-fields.ts';

type InstantSpec<Kind> = { kind: Kind; nodes: string[] };
type LastingSpec<Kind> = InstantSpec<Kind> & { forMs: number };

type Declaration<Spec extends { kind: string }> = Pick<FaultKind<Spec>, 'describeOnNode' | 'inject'> & {
  /** `effect` and `injectedBy` form the fault's row in docs/faults.md. */
  effect: string;
  injectedBy: FaultKind<Spec>['reference'][number]['injectedBy'];
  /** The fault's description, with a `{nodes}` placeholder. */
  text: Text;
  /** Help text for the `nodes` field of the scenario step. */
  nodesHelp: string;
  /** Help text for the `<node...>` argument on the command line. */
  argument?: string;
  /** Help text of the `orrery fault` subcommand. */
  summary: string;
  /** The fault's entry in a node's menu in the window. */
  action?: Omit<NonNullable<FaultKind<Spec>['action']>, 'spec'>;
};

export const instantFault = <Kind extends string>(kind: Kind, declaration: Declaration<InstantSpec<Kind>>) =>
  nodeFault(kind, false, declaration);

export const lastingFault = <Kind extends string>(kind: Kind, declaration: Declaration<LastingSpec<Kind>>) =>
  nodeFault(kind, true, declaration);

function nodeFault<Spec extends InstantSpec<string>>(
  kind: Spec['kind'],
  isLasting: boolean,
  {
    effect,
    injectedBy,
    text,
    nodesHelp,
    argument = 'their names, as ps lists them',
    summary,
    action,
    ...overrides
  }: Declaration<Spec>,
) {
  const makeSpec = (names: string[], ms: number) => ({ kind, nodes: names, ...(isLasting && { forMs: ms }) }) as Spec;
  return {
    kind,
    schema: z.strictObject({ kind: z.literal(kind), nodes, ...(isLasting && { forMs }) }) as unknown as z.ZodType<Spec>,
    reference: [{ fault: kind.replace('-', ' '), effect, injectedBy }],
    nodesOf: (spec) => spec.nodes,
    validate: (spec) => (spec.nodes.length === 0 ? 'no node is named' : null),
    silences: (spec) => spec.nodes,
    describe: (spec, t) => t(text, { nodes: listNodes(spec.nodes, t) }),
    ...(action && { action: { ...action, spec: makeSpec } }),
    step: {
      fields: { nodes: nodeNames(nodesHelp), ...(isLasting && lasting) },
      read: (step: { nodes: string[]; for: number }) => makeSpec(step.nodes, step.for),
      write: (spec) => ({
        nodes: writeNames(spec.nodes),
        ...('forMs' in spec && { for: formatDuration(Number(spec.forMs)) }),
      }),
    },
    commands: [{ name: kind, summary, arguments: { nodes: ['<node...>', argument] } }],
    ...overrides,
  } satisfies FaultKind<Spec>;
}
