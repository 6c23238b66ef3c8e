/** Commands that inject faults into a node and measure their effect. */
import { z } from 'zod';
import { DELAY_MS_MAX, SHARE_KINDS } from './message-effects.ts';

/** Maximum duration of a fault. Every fault expires by itself. */
export const FAULT_MS_MAX = 3_600_000;

const node = z.string().min(1).max(100);
const between = (min: number, max: number, error: string) =>
  z.number({ error }).min(min, { error }).max(max, { error });
const delayMs = between(0, DELAY_MS_MAX, 'must be from 0 to 60 s');
const share = between(0, 1, 'must be from 0 to 100 %');

/** What a fault rule does to a node's messages or disk. */
const faultEffect = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.literal('delay'), delayMs, jitterMs: delayMs }),
  z.strictObject({ kind: z.enum(SHARE_KINDS), share }),
  z.strictObject({ kind: z.literal('slow-disk'), delayMs }),
  z.strictObject({ kind: z.literal('full-disk') }),
]);

/** A rule for the fault injector inside a node's process. It expires by itself after `forMs`. */
export const faultRequest = z.strictObject({
  fault: z.string().min(1).max(100),
  /** The peer whose frames the rule affects. `*` matches all peers and is also used for disk faults. */
  peer: node,
  direction: z.enum(['in', 'out', 'both']),
  effect: faultEffect,
  forMs: z.number().min(1).max(3_600_000),
});
export type FaultRequest = z.infer<typeof faultRequest>;

/**
 * A command to a node's fault injector. `set` adds rules, `heal` removes the rules of one fault (or of `all`), and
 * `list` returns the active ones. `ping` measures the node's links and `sync` its disk. Commands are not subject to
 * injected faults, so a fault cannot block its own removal.
 */
export const faultCommand = z.discriminatedUnion('do', [
  z.strictObject({ do: z.literal('set'), rules: z.array(faultRequest).min(1).max(2_000) }),
  z.strictObject({ do: z.literal('heal'), fault: z.string().min(1).max(100) }),
  z.strictObject({ do: z.literal('list') }),
  z.strictObject({
    do: z.literal('ping'),
    peers: z.array(node).max(1_000),
    count: z.number().int().min(1).max(500),
    spacingMs: z.number().min(0).max(1_000),
    timeoutMs: z.number().min(1).max(150_000),
  }),
  z.strictObject({ do: z.literal('sync'), count: z.number().int().min(1).max(50) }),
]);
export type NodeFaultCommand = z.infer<typeof faultCommand>;

/**
 * Time allowed for one test write and its sync. It exceeds DELAY_MS_MAX because several faults may slow a disk at once.
 */
const SYNC_MS_MAX = 65_000;

/** Returns the maximum duration of a command in ms. */
export function faultCommandMs(command: NodeFaultCommand): number {
  if (command.do === 'ping') return command.count * command.spacingMs + command.timeoutMs;
  return command.do === 'sync' ? command.count * SYNC_MS_MAX : 0;
}

const frameCounts = z.object({ passed: z.number(), dropped: z.number() });
const ruleReport = faultRequest.omit({ forMs: true }).extend({
  /** Time until the rule expires; 0 if it has expired. */
  leftMs: z.number(),
  /** Counts of the incoming frames that matched the rule; `out` counts the outgoing ones. */
  in: frameCounts,
  out: frameCounts,
});
export type RuleReport = z.infer<typeof ruleReport>;

const pingReport = z.object({
  peer: z.string(),
  /** False if there was no connection to send on. */
  connected: z.boolean(),
  sent: z.number(),
  /** Round-trip times of the pings that were answered in time. */
  roundTripsMs: z.array(z.number()),
});
export type PingReport = z.infer<typeof pingReport>;

/** Response to a fault command. Only the fields relevant to the command are filled. */
export const faultResponse = z.object({
  /** Active rules. */
  rules: z.array(ruleReport),
  /** Recently expired rules. */
  past: z.array(ruleReport),
  /** Number of pings received from each peer. */
  heard: z.array(z.object({ peer: z.string(), pings: z.number() })),
  /** Results of the pings sent. */
  pings: z.array(pingReport),
  /** Durations of the test syncs. */
  syncsMs: z.array(z.number()),
  /** Number of test writes that failed because the disk was full. */
  refusedWrites: z.number().optional(),
});
export type FaultResponse = z.infer<typeof faultResponse>;

/**
 * Body of POST /control/faults. `node` is the node that should execute the command. It may be the master or headnode
 * itself, or one of the nodes that it monitors.
 */
export const faultsBody = z.strictObject({ node, order: faultCommand });
