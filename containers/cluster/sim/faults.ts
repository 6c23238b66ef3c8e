/**
 * Generates fault schedules. A schedule is plain data, drawn from a seed before the run, so that a failing one can be
 * printed, replayed and shrunk one fault at a time.
 */
import type { SeededRandom } from '../../shared/algorithms/seeded-random.ts';
import {
  SHARE_EFFECTS,
  SHARE_KINDS,
  type MessageEffect,
  type ShareKind,
} from '../../shared/protocol/message-effects.ts';

type FaultKind =
  /**
   * Kills a node and restarts it after `forMs`. With `isSilent`, peers take several seconds to notice the closed
   * connections. With `isReported`, the container runtime reports the exit to the master or headnode.
   */
  | { kind: 'kill'; node: string; isSilent: boolean; isReported: boolean }
  /**
   * Kills a node right after an event, message or effect named `trigger` occurs on it. `occurrence` selects which one,
   * counted across all nodes: 3 means the third.
   */
  | { kind: 'kill-after'; trigger: string; occurrence: number }
  | { kind: 'pause'; node: string }
  /** Cuts the nodes in `side` off from all others. */
  | { kind: 'partition'; side: string[] }
  /** Cuts one direction of one link. */
  | { kind: 'one-way'; from: string; to: string }
  | ({ from: string; to: string } & MessageEffect)
  /** Resets the open connections between two nodes. */
  | { kind: 'break'; one: string; other: string }
  /** Opens a duplicate connection alongside the one in use, and closes it after `forMs`. */
  | { kind: 'second-dial'; dialler: string; to: string }
  | { kind: 'disk-stall'; node: string }
  | { kind: 'disk-full'; node: string }
  /** The master or headnode gets a false report that a node has exited. */
  | { kind: 'suspicion'; node: string }
  /** The node is killed and restarts with an empty volume. */
  | { kind: 'lost-disk'; node: string };

/**
 * A fault with its start time and duration. Hand-written schedules may also set `after`. The fault then waits from
 * `atMs` until the event, message or effect named `trigger` has occurred `occurrence` times.
 */
export type Fault = FaultKind & { atMs: number; forMs: number; after?: { trigger: string; occurrence: number } };

export type FaultOptions = {
  /** Faults begin between `fromMs` and `untilMs`, and all of them end by `untilMs`. */
  fromMs: number;
  untilMs: number;
  meanGapMs: number;
  /** All server nodes, which may be killed, paused or cut off. */
  nodes: readonly string[];
  /** Nodes whose disk may stall or fill up. */
  nodesWithDisk: readonly string[];
  /**
   * Nodes that may lose their disk. At most one disk is lost per run, because the store does not promise to survive
   * more.
   */
  mayLoseDisk: readonly string[];
  /** Clients, which are subject to network faults only. */
  bystanders: readonly string[];
  /** Nodes that may be falsely reported as exited. */
  watched: readonly string[];
  /** Maximum number of nodes that are down, paused or have a disk fault at the same time. */
  downMax: number;
  /** Names of the events, messages or effects that can trigger a `kill-after` fault. */
  triggers: readonly string[];
  /** Relative probability of each kind of fault. Kinds that are not listed never occur. */
  weights: Partial<Record<Fault['kind'], number>>;
};

/**
 * Weights for the faults that affect a fraction of the messages, such as loss. Each has weight 1. Faults that work only
 * on packets have weight 0, because the simulator has no packets.
 */
export const MESSAGE_FAULT_WEIGHTS = Object.fromEntries(
  SHARE_KINDS.map((kind) => [kind, SHARE_EFFECTS[kind].onMessages ? 1 : 0]),
) as Record<ShareKind, number>;

/**
 * Generates a random fault schedule. Each seed uses a random subset of the fault kinds, so that the kinds do not mask
 * each other (swarm testing).
 */
export function planFaults(random: SeededRandom, options: FaultOptions): Fault[] {
  const weights = Object.entries(options.weights) as [Fault['kind'], number][];
  const enabled = weights.map(([kind, weight]) => ({ kind, weight: random.chance(0.5) ? weight : 0 }));
  const total = enabled.reduce((sum, { weight }) => sum + weight, 0);
  const faults: Fault[] = [];
  let atMs = options.fromMs + random.exponential(options.meanGapMs);
  while (atMs < options.untilMs && total > 0) {
    const kind = pickWeighted(random.next() * total, enabled);
    const forMs = Math.min(options.untilMs - atMs, 20 + random.exponential(kind === 'pause' ? 800 : 1_200));
    const drawn = kind === null ? null : drawFault(kind, random, options);
    if (drawn !== null) {
      const fault: Fault = { atMs: rounded(atMs), forMs: rounded(forMs), ...drawn };
      const takesTooManyDown = takesDown(fault) && downAt(faults, fault) >= options.downMax;
      const losesSecondDisk = kind === 'lost-disk' && faults.some((other) => other.kind === 'lost-disk');
      if (!takesTooManyDown && !losesSecondDisk) faults.push(fault);
    }
    atMs += random.exponential(options.meanGapMs);
  }
  return faults;
}

/** Rounds to one decimal place, which keeps a printed schedule readable. */
function rounded(ms: number): number {
  return Math.round(ms * 10) / 10;
}

/** Returns the kind at position `at`, a number from 0 to the sum of the weights. */
function pickWeighted(at: number, items: readonly { kind: Fault['kind']; weight: number }[]): Fault['kind'] | null {
  let left = at;
  for (const { kind, weight } of items) {
    if (left < weight) return kind;
    left -= weight;
  }
  return null;
}

function drawFault(kind: Fault['kind'], random: SeededRandom, options: FaultOptions): FaultKind | null {
  const node = random.pick(options.nodes);
  const endpoints = [...options.nodes, ...options.bystanders];
  const from = random.pick(endpoints);
  const to = random.pick(endpoints.filter((name) => name !== from));
  const diskNode = random.pick(options.nodesWithDisk);
  if (node === undefined || from === undefined || to === undefined) return null;
  switch (kind) {
    case 'kill':
      return { kind, node, isSilent: random.chance(0.25), isReported: random.chance(0.7) };
    case 'kill-after': {
      const trigger = random.pick(options.triggers);
      return trigger === undefined ? null : { kind, trigger, occurrence: 1 + random.integer(40) };
    }
    case 'pause':
      return { kind, node };
    case 'partition': {
      const side = endpoints.filter(() => random.chance(0.4));
      return { kind, side: side.length === 0 ? [node] : side };
    }
    case 'one-way':
      return { kind, from, to };
    case 'delay':
      return { kind, from, to, delayMs: rounded(random.between(5, 800)), jitterMs: 0 };
    case 'break':
      return { kind, one: from, other: to };
    case 'second-dial': {
      const other = random.pick(options.nodes.filter((name) => name !== node));
      return other === undefined ? null : { kind, dialler: node, to: other };
    }
    case 'disk-stall':
    case 'disk-full':
      return diskNode === undefined ? null : { kind, node: diskNode };
    case 'lost-disk': {
      const victim = random.pick(options.mayLoseDisk);
      return victim === undefined ? null : { kind, node: victim };
    }
    case 'suspicion': {
      const suspect = random.pick(options.watched);
      return suspect === undefined ? null : { kind, node: suspect };
    }
    default:
      return { kind, from, to, share: rounded(random.between(0, 0.3)) };
  }
}

function takesDown(fault: Fault): boolean {
  return ['kill', 'kill-after', 'pause', 'disk-stall', 'disk-full', 'lost-disk'].includes(fault.kind);
}

/** How many other nodes are down when this fault begins, allowing 200 ms for each restart. */
function downAt(faults: readonly Fault[], fault: Fault): number {
  return faults.filter((other) => takesDown(other) && other.atMs + other.forMs + 200 > fault.atMs).length;
}
