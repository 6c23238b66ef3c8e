/**
 * The effects that faults can have on messages between nodes. The API, command line, window, fault shim and simulator
 * all derive from this table.
 */
import type { Random } from './step.ts';

type ShareEffect = {
  /** How many copies of a message arrive. */
  copies: number;
  /** Whether the fault injector inside Orrery's own nodes can apply this effect to their messages. */
  onMessages: boolean;
  /**
   * Whether the effect can be applied to packets by a tap (the sidecar of a user's container). Only such effects are
   * available for Compose projects.
   */
  onPackets: boolean;
  /** Command-line texts: what the fault does, and what happened to the affected messages. */
  summary: string;
  outcome: string;
};

/**
 * Effects that apply to a fraction of the messages. Each has a parameter `<effect>Share` that sets the fraction, such
 * as `lossShare`.
 */
export const SHARE_EFFECTS = {
  loss: { copies: 0, onMessages: true, onPackets: true, summary: 'drop messages', outcome: 'lost' },
  /** Delivers a message twice. Not available on packets, because TCP would discard the duplicate. */
  duplication: {
    copies: 2,
    onMessages: true,
    onPackets: false,
    summary: 'deliver messages twice',
    outcome: 'delivered twice',
  },
  /** Simulates a hung server process: the OS still accepts connections, but nothing responds. */
  hang: {
    copies: 1,
    onMessages: false,
    onPackets: true,
    summary: 'make connections hang: they stay open, but get no response',
    outcome: 'on connections that hang',
  },
  /** Simulates a stopped server on a running machine: connections are refused or reset. */
  refusal: {
    copies: 1,
    onMessages: false,
    onPackets: true,
    summary: 'refuse new connections, and reset open ones',
    outcome: 'on connections that are refused',
  },
  /** Simulates a connection that breaks at the worst moment: the caller cannot know that its call was served. */
  cut: {
    copies: 1,
    onMessages: false,
    onPackets: true,
    summary: 'deliver calls, then drop their responses and reset the connection',
    outcome: 'whose response was cut',
  },
} as const satisfies Record<string, ShareEffect>;

export type ShareKind = keyof typeof SHARE_EFFECTS;
export const SHARE_KINDS = Object.keys(SHARE_EFFECTS) as ShareKind[];
export const isShareKind = (name: string): name is ShareKind => Object.hasOwn(SHARE_EFFECTS, name);

export type MessageEffect =
  /** Each delay is `delayMs` ± `jitterMs`. */
  | { kind: 'delay'; delayMs: number; jitterMs: number }
  /** `share` is the fraction of messages affected, from 0 to 1. */
  | { [K in ShareKind]: { kind: K; share: number } & (K extends keyof Variants ? Variants[K] : unknown) }[ShareKind];

/** The first part of a response arrives. `some`: on half of the connections that hang; the others get nothing. */
export type Halfway = true | 'some';
/** `isInTurn`: each kind of call is cut in its turn, before and after it is served, in place of a fraction of all. */
type Variants = { hang: { halfway?: Halfway }; cut: { halfway?: true; isInTurn?: true } };
export type CutEffect = Extract<MessageEffect, { kind: 'cut' }>;

/** Whether the effect needs both directions of a connection, with their payloads, to recognize calls. */
export const followsCalls = (effect: MessageEffect): boolean =>
  effect.kind === 'cut' || (effect.kind === 'hang' && effect.halfway !== undefined);

/** Maximum delay and jitter, for messages and disk syncs. */
export const DELAY_MS_MAX = 60_000;

/** Parameters of a link fault. Omitted effects do not apply. */
export type LinkValues = { delayMs?: number; jitterMs?: number; cutsInTurn?: true; halfway?: Halfway } & {
  [K in ShareKind as `${K}Share`]?: number;
};

export function effectsOfLink(values: LinkValues): MessageEffect[] {
  const { delayMs = 0, jitterMs = 0, cutsInTurn, halfway } = values;
  const variants: Variants & Partial<Record<ShareKind, object>> = {
    hang: { ...(halfway && { halfway }) },
    cut: { ...(halfway === true && { halfway }), ...(cutsInTurn && { isInTurn: true }) },
  };
  const shares = SHARE_KINDS.map((kind) => ({ kind, share: values[`${kind}Share`] ?? 0, ...variants[kind] }));
  return [
    ...(delayMs > 0 ? [{ kind: 'delay' as const, delayMs, jitterMs }] : []),
    ...shares.filter(({ share }) => share > 0),
  ];
}

/** Randomly draws how many copies of the next message are delivered: 0 if it is lost, 2 or more if it is duplicated. */
export function copiesOf(effects: readonly MessageEffect[], random: Random): number {
  let copies = 1;
  for (const effect of effects)
    if (effect.kind !== 'delay' && random() < effect.share) copies *= SHARE_EFFECTS[effect.kind].copies;
  return copies;
}

/** Returns a random delay in ms for the next message. */
export function delayMsOf(effects: readonly MessageEffect[], random: Random): number {
  let sumMs = 0;
  for (const effect of effects)
    if (effect.kind === 'delay') sumMs += Math.max(0, effect.delayMs + (2 * random() - 1) * effect.jitterMs);
  return sumMs;
}
