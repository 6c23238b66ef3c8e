/**
 * Turns a network fault in a Compose project into rules for the taps (the sidecars that capture packets and inject
 * faults), and checks their counters against the requested fault. A partition drops all packets between nodes. A link
 * fault degrades their traffic, with effects such as delay, loss, or connections that hang or are refused. Pure.
 */
import type { MessageEffect, ShareKind } from '#protocol/message-effects.ts';
import type { TapFault, TapFaultState } from '#protocol/tap.ts';
import { confirmsDelay } from '../../shared/faults/evaluate-edges.ts';
import { edgeName, edgesOf, effectsOf, type MessageFault, type NodeWithRole } from '../../shared/faults/fault-rules.ts';
import type { Measure } from '../../shared/faults/fault.ts';
import { OUTSIDE } from '../../shared/services/traffic.ts';

/** One direction of traffic between two nodes: `from` sends and `to` receives. */
export type Direction = { from: string; to: string };
/** One rule of a fault, applied by the tap at `node`. */
export type TapRule = Direction & { node: string; fault: TapFault };

/** `addressesOf(OUTSIDE)` must return all addresses that are not outside. */
export type TappedNodes = { addressesOf(node: string): readonly string[]; isTapped(node: string): boolean };

/**
 * One component of a fault, such as its packet loss or its delay. `at` says which end should apply it. If that end has
 * no tap, the other end does.
 */
type FaultComponent = Pick<TapFault, 'effects' | 'openedBy' | 'passesAcks'> & { name: string; at: keyof Direction };

/**
 * Returns the tap rules that implement a fault (`rules`), and the directions for which neither node can apply a rule
 * (`untapped`). A node can apply a rule only if it has a tap and its peer's addresses are known.
 */
export function tapRulesOf(
  id: string,
  spec: MessageFault,
  nodes: readonly NodeWithRole[],
  { addressesOf, isTapped }: TappedNodes,
  forMs: number,
): { rules: TapRule[]; untapped: Direction[] } {
  const allRules: TapRule[] = [];
  const untapped: Direction[] = [];
  const edges = edgesOf(spec, nodes);
  const isDelayed = delayedDirections(spec, edges);
  const port = spec.kind === 'link' && spec.port !== undefined && { port: spec.port };
  for (const { from, to } of edges) {
    const canApply = {
      to: to !== OUTSIDE && isTapped(to) && addressesOf(from).length > 0,
      from: from !== OUTSIDE && isTapped(from) && addressesOf(to).length > 0,
    };
    if (!canApply.to && !canApply.from) untapped.push({ from, to });
    else
      for (const { name, at, ...scope } of componentsOf(spec, isDelayed({ from, to }))) {
        const isAtReceiver = at === 'to' ? canApply.to : !canApply.from;
        const [node, peer, direction] = isAtReceiver ? ([to, from, 'in'] as const) : ([from, to, 'out'] as const);
        const partId = `${id}/${edgeName({ from, to })}/${name}`;
        const peers = { peers: addressesOf(peer), ...(peer === OUTSIDE && { isInverted: true }), ...port };
        allRules.push({ node, from, to, fault: { id: partId, direction, ...peers, ...scope, forMs } });
      }
  }
  return { rules: allRules, untapped };
}

/**
 * Returns a function that tells whether a direction gets the delay. By default, only one of the two directions between
 * two nodes does, so that a round trip is not delayed twice. The delayed direction is the one that starts at the
 * fault's `from` nodes, which `edgesOf` lists first.
 */
function delayedDirections(spec: MessageFault, edges: readonly Direction[]): (edge: Direction) => boolean {
  if (spec.kind !== 'link' || spec.delayOn !== undefined) return () => true;
  const delayed = new Set<string>();
  for (const edge of edges) if (!delayed.has(edgeName({ from: edge.to, to: edge.from }))) delayed.add(edgeName(edge));
  return (edge) => delayed.has(edgeName(edge));
}

/**
 * Splits a fault into components for one direction of traffic, and chooses the tap that applies each one. For packets
 * that travel from `web` to `db`:
 *
 * | Component     | Applies to                      | Tap | Reason                                          |
 * | ------------- | ------------------------------- | --- | ----------------------------------------------- |
 * | loss          | connections that `web` opened   | db  | `db` is their server, which measures requests   |
 * | response-loss | connections that `db` opened    | web | `web` is their server                           |
 * | connections   | connections that `web` opened   | db  | only a server can hang or refuse                |
 * | calls         | connections that `web` opened   | db  | `db` logs what became of a call that is cut     |
 * | delay         | all packets, or only requests   | db  | a delay at `web` would fill its send queue      |
 */
function componentsOf(spec: MessageFault, isDelayed: boolean): FaultComponent[] {
  const effects = effectsOf(spec);
  const ofKinds = (...kinds: MessageEffect['kind'][]) => effects.filter(({ kind }) => kinds.includes(kind));
  const isOneWay = spec.kind === 'partition' ? spec.oneWay : !spec.bothWays;
  // A one-way fault lets bare acknowledgements through, so that traffic in the opposite direction keeps flowing.
  const loss = { effects: ofKinds('loss'), ...(isOneWay && { passesAcks: true }) };
  const bySender = { openedBy: 'sender' } as const;
  const isRequestsOnly = spec.kind === 'link' && spec.delayOn === 'requests';
  const parts: FaultComponent[] = [
    // A partition applies this rule to all connections, because the taps may disagree about who opened a UDP flow.
    { name: 'loss', at: 'to', ...loss, ...(spec.kind === 'link' && bySender) },
    { name: 'response-loss', at: 'from', ...loss, openedBy: 'receiver' },
    { name: 'connections', at: 'to', effects: ofKinds('hang', 'refusal'), ...bySender },
    { name: 'calls', at: 'to', effects: ofKinds('cut'), ...bySender },
    { name: 'delay', at: 'to', effects: isDelayed ? ofKinds('delay') : [], ...(isRequestsOnly && bySender) },
  ];
  return parts.filter((part) => part.effects.length > 0);
}

/** Minimum number of packets or connections needed to check a percentage. */
const SAMPLE_MIN = 100;
const TOLERANCE = 0.1;

/**
 * Checks, for each direction, that the taps' counters show the requested loss, delay or other effect. In each measure,
 * `asked` is the requested value, `found` the measured one, and `of` the sample size. A direction without traffic gets
 * `ok: null`.
 */
export function evaluateTapRules(
  spec: MessageFault,
  allRules: readonly TapRule[],
  stateOf: (part: TapRule) => TapFaultState | undefined,
): Measure[] {
  return [...Map.groupBy(allRules, edgeName)].flatMap(([subject, rules]) =>
    effectsOf(spec).flatMap((effect): Measure[] => {
      const rulesWithEffect = rules.filter(({ fault }) => fault.effects.some(({ kind }) => kind === effect.kind));
      if (rulesWithEffect.length === 0) return [];
      const states = rulesWithEffect.flatMap((rule) => stateOf(rule) ?? []);
      const sum = (count: (state: TapFaultState) => number) => states.reduce((total, state) => total + count(state), 0);
      if (effect.kind === 'delay') return [evaluateDelay(subject, effect, states[0])];
      // Loss is counted in packets, a cut in calls, and the remaining effects in connections.
      if (effect.kind !== 'loss') {
        const affected = sum(({ calls, connections }) => (calls ?? connections)?.affected ?? 0);
        const total = sum(({ calls, connections }) => (calls ?? connections)?.of ?? 0);
        if (!('isInTurn' in effect)) return [evaluateRatio(subject, effect, affected, total)];
        // The traffic decides what fraction of the calls has a turn, so any cut confirms the fault.
        const found = total === 0 ? null : affected / total;
        return [{ subject, quantity: effect.kind, asked: null, found, ok: affected > 0 || null, of: total }];
      }
      const packets = sum((state) => state.packets);
      const dropped = sum((state) => state.dropped);
      return [
        spec.kind === 'link'
          ? evaluateRatio(subject, effect, dropped, packets)
          : evaluatePartition(subject, dropped, packets),
      ];
    }),
  );
}

/** Checks that a partition let no packet pass. */
function evaluatePartition(subject: string, dropped: number, packets: number): Measure {
  const passed = packets === 0 ? null : packets - dropped;
  const ok = passed === null ? null : passed === 0;
  return { subject, quantity: 'passed', asked: 0, found: passed, ok, of: packets };
}

function evaluateDelay(
  subject: string,
  { delayMs, jitterMs }: Extract<MessageEffect, { kind: 'delay' }>,
  state: TapFaultState | undefined,
): Measure {
  const { packets = 0, meanDelayMs: found = null } = state ?? {};
  // Check only a lower bound, because a busy machine adds to the delay. The user sees the measured value either way.
  const ok = confirmsDelay(found, delayMs, delayMs * (1 - TOLERANCE) - jitterMs);
  return { subject, quantity: 'added-ms', asked: delayMs, found, ok, ...(packets === 0 && { of: 0 }) };
}

function evaluateRatio(
  subject: string,
  { kind: quantity, share: asked }: { kind: ShareKind; share: number },
  affected: number,
  of: number,
): Measure {
  const found = of === 0 ? null : affected / of;
  // A requested ratio of 100% involves no chance, so any sample is enough to check it.
  const isSampleTooSmall = asked < 1 && of < SAMPLE_MIN;
  if (found === null || isSampleTooSmall) return { subject, quantity, asked, found, ok: null, of };
  // Allow four standard deviations, so that random variation does not fail the check and cancel the fault.
  const allowed = Math.max(0.05, asked * TOLERANCE, 4 * Math.sqrt((asked * (1 - asked)) / of));
  return { subject, quantity, asked, found, ok: Math.abs(found - asked) <= allowed, of };
}
