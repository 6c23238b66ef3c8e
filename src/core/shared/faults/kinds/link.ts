/**
 * The `link` fault: delays, drops or otherwise disturbs the traffic between chosen nodes. Every effect except the delay
 * hits only a fraction of the traffic (see `ShareKind`). For example, 10% loss is `lossShare: 0.1` in a spec, and
 * `loss: 10%` in a scenario step.
 */
import { z } from 'zod';
import {
  effectsOfLink,
  SHARE_EFFECTS,
  SHARE_KINDS,
  type LinkValues,
  type ShareKind,
} from '#protocol/message-effects.ts';
import { OUTSIDE } from '../../services/traffic.ts';
import { formatDuration } from '../../format.ts';
import { duration, nodeNames, percentage as writtenShare } from '../../input/value-schemas.ts';
import { faultStep, type FaultCommand, type FaultKind, type FaultTarget } from '../fault-kind.ts';
import { edgesOf } from '../fault-rules.ts';
import { describeEffect, listNodes } from '../fault-texts.ts';
import { splitPort } from '../link-ends.ts';
import { delayMs, forMs, lasting, nodes, oneWay, ratio, writeNames } from '../spec-fields.ts';

const ratioFields = Object.fromEntries(SHARE_KINDS.map((kind) => [`${kind}Share`, ratio.exactOptional()])) as {
  [K in ShareKind as `${K}Share`]: z.ZodExactOptional<typeof ratio>;
};
const delayOn = z.enum(['both', 'requests']);
const port = z.int('must be a port from 1 to 65535').min(1).max(65_535);
const schema = z.strictObject({
  kind: z.literal('link'),
  from: nodes,
  /** The destination nodes, or `all` for every peer of the source nodes. Either end may be `OUTSIDE`, if named. */
  to: z.union([nodes, z.literal('all')]),
  /** Limits the fault to connections to this port of the callee, whichever end that is. Compose projects only. */
  port: port.exactOptional(),
  /** Set by Orrery if `to` is `all` and the source nodes have traffic with the outside, which `all` leaves out. */
  leavesOutOutside: z.literal(true).exactOptional(),
  bothWays: z.boolean(),
  delayMs: delayMs.exactOptional(),
  jitterMs: delayMs.exactOptional(),
  /**
   * Which data is delayed in a Compose project. By default, it is the data that `from` sends, so a round trip is
   * delayed once. `both` delays both directions. `requests` delays only what the client of a connection sends.
   */
  delayOn: delayOn.exactOptional(),
  ...ratioFields,
  /** With `cutShare: 1`: cuts each kind of call in its turn, before and after it is served. The others pass. */
  cutsInTurn: z.literal(true).exactOptional(),
  /** A hang or cut lets the first part of the response arrive. `some`: on half of the connections that hang. */
  halfway: z.literal([true, 'some']).exactOptional(),
  forMs,
});
export type LinkSpec = z.infer<typeof schema>;

/** What each fault effect applies to, for the help text "Percentage of …". */
const AFFECTED: Record<ShareKind, string> = {
  loss: 'messages that are dropped',
  duplication: 'messages that are duplicated',
  hang: 'connections that hang',
  refusal: 'connections that are refused',
  cut: 'calls whose response is cut',
};

const ratioStepFields = Object.fromEntries(
  SHARE_KINDS.map((kind) => [kind, writtenShare(`Percentage of ${AFFECTED[kind]}, like 10%.`).optional()]),
) as { [K in ShareKind]: z.ZodOptional<ReturnType<typeof writtenShare>> };

const ENDS: FaultCommand['arguments'] = {
  from: ['<from>', 'nodes, separated by commas, or outside'],
  to: ['[to]', 'nodes, outside, or all: every other node; api:9000 names one port'],
};
const ONE_WAY = { 'one-way': { flags: '--one-way', summary: 'only from the first nodes to the second' } };
const HALFWAY = { halfway: { flags: '--halfway', summary: 'let the first part of the response arrive' } };
const VARIANT_OPTIONS: Partial<Record<ShareKind, FaultCommand['options']>> = {
  hang: HALFWAY,
  cut: {
    ...HALFWAY,
    'in-turn': {
      flags: '--in-turn',
      summary: 'with --share 100%: cut each kind of call in its turn, before and after it is served',
    },
  },
};

function validateEnds({ from, to }: LinkSpec): string | null {
  if (from.length === 0) return 'the link has no source node';
  if (to === 'all') return null;
  if (to.length === 0) return 'the link has no destination node';
  const shared = from.find((node) => to.includes(node));
  return shared === undefined ? null : `${shared} is at both ends of the link`;
}

function validateVariants({ cutsInTurn, halfway, cutShare = 0, hangShare = 0 }: LinkSpec): string | null {
  if (cutsInTurn && cutShare !== 1) return 'cutting in turn needs a cut of 100%';
  if (halfway === 'some' && hangShare === 0) return '"halfway: some" needs a hang';
  return halfway && hangShare === 0 && cutShare === 0 ? 'halfway needs a hang or a cut' : null;
}

function validateEffects(spec: LinkSpec, targets: readonly FaultTarget[]): string | null {
  const effects = effectsOfLink(spec);
  if (effects.length === 0) return 'specify a delay or a percentage of messages';
  if ((spec.jitterMs ?? 0) > (spec.delayMs ?? 0)) return 'the jitter is larger than the delay';
  const isProject = targets.some(({ role }) => role === 'service');
  if (!isProject && spec.port !== undefined) return 'a port can be named only in a Compose project';
  const capability = isProject ? 'onPackets' : 'onMessages';
  const unsupported = effects.find(({ kind }) => kind !== 'delay' && !SHARE_EFFECTS[kind][capability]);
  return unsupported === undefined
    ? null
    : `${unsupported.kind} is not possible in ${isProject ? 'a Compose project' : 'a built-in cluster'}`;
}

export const link: FaultKind<LinkSpec> = {
  kind: 'link',
  schema,
  reference: [
    {
      fault: 'delay, jitter, loss, duplication',
      effect:
        'Messages on one edge, or on all edges of a node, are delayed, dropped or duplicated. Compose projects: packets, and no duplication.',
      injectedBy: 'fault shim or tap',
    },
    {
      fault: 'hang',
      effect: 'Compose projects only. Connections stay open and accept requests, but no response arrives.',
      injectedBy: 'tap',
    },
    {
      fault: 'refusal',
      effect: 'Compose projects only. New connections are refused, and open ones are reset at their next request.',
      injectedBy: 'tap',
    },
    {
      fault: 'cut',
      effect: 'Compose projects only. A call is served, but its response is dropped and the connection is reset.',
      injectedBy: 'tap',
    },
  ],
  nodesOf: ({ from, to }) => [...new Set([...from, ...(to === 'all' ? [] : to)])].filter((node) => node !== OUTSIDE),
  validate(spec, targets) {
    const unconnected = edgesOf(spec, targets).length === 0 ? 'these nodes do not talk to each other' : null;
    return validateEnds(spec) ?? unconnected ?? validateEffects(spec, targets) ?? validateVariants(spec);
  },
  silences: () => [],
  describe(spec, t) {
    const all = spec.leavesOutOutside
      ? t(['everyone but {outside}', 'tous sauf {outside}', 'todos salvo {outside}'], { outside: OUTSIDE })
      : t(['everyone', 'tous', 'todos']);
    const onPort =
      spec.port === undefined ? '' : t([', port {port}', ', port {port}', ', puerto {port}'], { port: `${spec.port}` });
    const to = `${spec.to === 'all' ? all : listNodes(spec.to, t)}${onPort}`;
    const effects = effectsOfLink(spec).map((effect) => describeEffect(effect, t));
    return `${listNodes(spec.from, t)} ${spec.bothWays ? '–' : '→'} ${to}${t([': ', ' : ', ': '])}${effects.join(', ')}`;
  },
  step: faultStep(
    {
      from: nodeNames('Source nodes, or `outside` for callers outside a Compose project.'),
      to: z
        .union([z.literal('all'), nodeNames('Destination nodes, or `outside`. `api:9000` names one port.')])
        .default('all')
        .describe('`all`: all their peers, except the outside.'),
      port: port.optional().describe('In a Compose project: only connections to this port of the server.'),
      delay: duration('Added to each message.').optional(),
      jitter: duration('Random variation of the delay, up and down.').optional(),
      'delay-on': delayOn
        .optional()
        .describe(
          'In a Compose project, a delay applies to the data that `from` sends. `both`: the data in both directions. `requests`: only what clients send.',
        ),
      ...ratioStepFields,
      'in-turn': z
        .boolean()
        .optional()
        .describe('With `cut: 100%`: cuts each kind of call in its turn, before and after it is served.'),
      halfway: z
        .literal([true, false, 'some'])
        .optional()
        .describe(
          'With `hang` or `cut`: the first part of the response arrives. `some`: on half of the connections that hang.',
        ),
      'one-way': oneWay('Only from the source to the destination.'),
      ...lasting,
    },
    // Scenario step to spec.
    ({ from, to, delay = 0, jitter = 0, ...step }) => {
      const ratios = SHARE_KINDS.map((kind) => [`${kind}Share`, step[kind] ?? 0]);
      const values = { delayMs: delay, jitterMs: jitter, ...(Object.fromEntries(ratios) as LinkValues) };
      const bothWays = !step['one-way'];
      const direction = step['delay-on'];
      // Ignore `delay-on: both` for a one-way link.
      const scope = direction === undefined || (direction === 'both' && !bothWays) ? {} : { delayOn: direction };
      const { halfway } = step;
      const variants = { ...(step['in-turn'] && { cutsInTurn: true as const }), ...(halfway && { halfway }) };
      const ends = splitPort(from, to, step.port);
      return { kind: 'link', ...ends, bothWays, ...values, ...variants, ...scope, forMs: step.for };
    },
    // Spec to scenario step.
    (spec: LinkSpec) => {
      const { from, to, delayMs: delay = 0, jitterMs: jitter = 0 } = spec;
      const percentages = SHARE_KINDS.flatMap((kind) => {
        const value = spec[`${kind}Share`] ?? 0;
        return value > 0 ? [[kind, `${Number((value * 100).toFixed(3))}%`]] : [];
      });
      return {
        from: writeNames(from),
        to: to === 'all' ? to : writeNames(to),
        ...(spec.port !== undefined && { port: spec.port }),
        ...(delay > 0 && { delay: formatDuration(delay) }),
        ...(jitter > 0 && { jitter: formatDuration(jitter) }),
        ...(spec.delayOn !== undefined && { 'delay-on': spec.delayOn }),
        ...(Object.fromEntries(percentages) as object),
        ...(spec.cutsInTurn && { 'in-turn': true }),
        ...(spec.halfway && { halfway: spec.halfway }),
        ...(!spec.bothWays && { 'one-way': true }),
        for: formatDuration(spec.forMs),
      };
    },
  ),
  commands: [
    {
      name: 'delay',
      summary: 'delay messages, optionally with jitter',
      arguments: ENDS,
      fixed: { 'delay-on': 'both' },
      options: {
        ...ONE_WAY,
        delay: { flags: '--by <time>', summary: 'delay in each direction', isRequired: true },
        jitter: { flags: '--jitter <time>', summary: 'random variation, up and down' },
        ...Object.fromEntries(
          SHARE_KINDS.map((kind) => {
            const summary = `percentage of ${AFFECTED[kind]}, such as 10%`;
            return [kind, { flags: `--${kind} <share>`, summary }];
          }),
        ),
      },
    },
    ...SHARE_KINDS.map((kind): FaultCommand => ({
      name: kind,
      summary: SHARE_EFFECTS[kind].summary,
      arguments: ENDS,
      options: {
        ...ONE_WAY,
        [kind]: { flags: '--share <share>', summary: `percentage of ${AFFECTED[kind]}, such as 10%`, isRequired: true },
        ...VARIANT_OPTIONS[kind],
      },
    })),
  ],
  inject: (site, spec) => site.injectNetworkFault(spec),
};
