/**
 * The nf_tables rules that send packets to a tap's queue, as netlink messages. In calls such as `text(1, …)` and
 * `u32(2, …)`, the first argument is the attribute's number in the kernel headers. Pure.
 */
import { followsCalls } from '../../shared/protocol/message-effects.ts';
import type { TapFault, TapRuleCounts } from '../../shared/protocol/tap.ts';
import {
  attribute,
  attributesIn,
  encode,
  messagesIn,
  nested,
  NLM_F_ACK,
  NLM_F_APPEND,
  NLM_F_CREATE,
  NLM_F_DUMP,
  text,
  u16,
  u32,
} from './netlink.ts';
import { ACK, RST } from './packet.ts';

/** Netfilter mark set on packets that a fault refuses. A later chain rejects them with a TCP reset. */
export const REFUSED_MARK = 7_411;

/** Constants from the kernel header linux/netfilter/nf_tables.h. */
const NF_TABLES = 10;
const MESSAGE = {
  newTable: 0,
  deleteTable: 2,
  newChain: 3,
  newRule: 6,
  getRule: 7,
  deleteRule: 8,
  batchBegin: 16,
  batchEnd: 17,
} as const;
const OWNED = 2;
const HOOK = { input: 1, output: 3 } as const;
const NETWORK_HEADER = 1;
const TRANSPORT_HEADER = 2;
const TCP_FLAGS_OFFSET = 13;
const PEER_PORT_OFFSET = { input: 0, output: 2 } as const;
const EQUAL = 0;
const NOT_EQUAL = 1;
const REGISTER = 1;
const TABLE_PREFIX = 'orrery-tap';
/** Queue flag that lets packets pass when no process reads the queue, so that a killed tap blocks no traffic. */
const BYPASS = 1;
/** Priority of the queueing chains, which run before other chains. */
const PRIORITY = -20;
/** Priority of the rejecting chains, which run after the tap has returned its verdict. */
const REFUSING_PRIORITY = PRIORITY + 1;
const META_MARK = 3;
const TCP_RESET = 1;

/** For each IP version: the netfilter family number, and the offsets of the addresses in the IP header. */
const FAMILIES = {
  4: { number: 2, source: 12, destination: 16 },
  6: { number: 10, source: 8, destination: 24 },
} as const;
export type IpVersion = keyof typeof FAMILIES;
type Hook = keyof typeof HOOK;

/**
 * A rule that queues the packets from (`input`) or to (`output`) one peer address. With `andExcept`, it queues those of
 * all other addresses of the same IP version instead.
 */
export type QueueRule = {
  hook: Hook;
  peer: string;
  andExcept?: readonly string[];
  /** Leaves out the resets that refuse a connection. The kernel drops those instead of queueing them. */
  sparesRefusals?: true;
  /** Leaves out the packets from or to these ports of a peer. */
  sparedPorts?: readonly number[];
};

/** Loopback addresses, each with those that are spared along with it: here, Docker's DNS server. */
const LOOPBACKS = { '127.0.0.1': ['127.0.0.11'], '0:0:0:0:0:0:0:1': [] } as const;
/** A rule holds at most 128 expressions. Packets of further exceptions reach the tap, which lets them pass. */
const EXCEPTIONS_MAX = 100;
const SPARED_PORTS_MAX = 16;

/** Describes a tap's nf_tables table: its queue number, and the kernel features that its rules use. */
export type RuleTable = {
  queue: number;
  /** The kernel module that queues packets. A kernel may have the nf_tables one, the iptables one, or both. */
  module: 'nft_queue' | 'xt_NFQUEUE';
  /** Whether the kernel removes the table when the socket that created it closes (Linux 5.12 and later). */
  isOwned: boolean;
};

export type QueuedTraffic = Pick<TapFault, 'direction' | 'peers' | 'isInverted' | 'effects'> &
  Pick<QueueRule, 'sparedPorts'>;

const tableName = (queue: number): string => `${TABLE_PREFIX}-${queue}`;

/**
 * Returns the rules that send a fault's packets to the tap's queue. The rules match by address only, and the tap then
 * decides on each packet. A hang holds back responses, so its rules match the reverse of the fault's `direction`.
 */
export function rulesOf({ direction, peers, isInverted, effects, sparedPorts }: QueuedTraffic): QueueRule[] {
  const [sent, returned] = direction === 'in' ? (['input', 'output'] as const) : (['output', 'input'] as const);
  const hooks = new Set(effects.map(({ kind }) => (kind === 'hang' ? returned : sent)));
  if (effects.some(followsCalls)) hooks.add(sent).add(returned);
  const matches = isInverted === true ? allExcept(peers) : peers.map((peer) => ({ peer }));
  const rules: QueueRule[] = [...hooks].flatMap((hook) =>
    matches.map((match) => ({ hook, ...match, ...(sparedPorts && { sparedPorts }) })),
  );
  if (hooks.has(returned) || !effects.some(({ kind }) => kind === 'refusal')) return rules;
  return [...rules, ...matches.map((match): QueueRule => ({ hook: returned, ...match, sparesRefusals: true }))];
}

/** One match for each IP version that the project uses. */
const allExcept = (peers: readonly string[]): Omit<QueueRule, 'hook'>[] =>
  Object.entries(LOOPBACKS).flatMap(([loopback, spared]) => {
    const ofVersion = peers.filter((peer) => peer.includes(':') === loopback.includes(':'));
    return ofVersion.length === 0
      ? []
      : { peer: loopback, andExcept: [...spared, ...ofVersion].slice(0, EXCEPTIONS_MAX) };
  });

/**
 * Tries the table variants until the kernel accepts one, and leaves an empty IPv4 table of that variant in place.
 * @param send sends a batch and returns the kernel's errno, or 0
 * @returns the accepted variant, or the last errno if the kernel accepts none
 */
export function supportedTable(queue: number, send: (batch: Uint8Array) => number): RuleTable | number {
  // Remove any table that a killed tap left behind (before Linux 5.12). Errors are ignored: usually there is none.
  for (const version of [4, 6] as const) send(removalBatch(version, queue));
  let error = 0;
  for (const isOwned of [true, false])
    for (const module of ['xt_NFQUEUE', 'nft_queue'] as const) {
      const table = { queue, module, isOwned };
      // The test rule affects no traffic, because no outgoing packet has this destination.
      error = send(ruleBatch(4, table, [{ hook: 'output', peer: '0.0.0.0' }], false));
      if (error === 0) return send(ruleBatch(4, table, [], false)) || table;
    }
  return error;
}

export const rulesFor = (version: IpVersion, rules: readonly QueueRule[]): QueueRule[] =>
  rules.filter(({ peer }) => peer.includes(':') === (version === 6));

const command = (version: IpVersion, message: number, flags: number, attributes: Uint8Array[]): Uint8Array =>
  encode({ type: [NF_TABLES, message], flags, family: FAMILIES[version].number, resource: 0, attributes });

function batch(commands: readonly Uint8Array[]): Uint8Array {
  const delimiter = (message: number) =>
    encode({ type: [0, message], flags: 0, family: 0, resource: NF_TABLES, attributes: [] });
  return Buffer.concat([delimiter(MESSAGE.batchBegin), ...commands, delimiter(MESSAGE.batchEnd)]);
}

/**
 * Atomically replaces a tap's rules for one IP version. Its chains stay even when they are empty: removing a chain
 * makes the kernel drop every queued packet of the namespace, including those of other taps.
 * @param refuses whether to add the rules that reject packets with `REFUSED_MARK`; not every kernel supports them
 */
export function ruleBatch(
  version: IpVersion,
  table: RuleTable,
  rules: readonly QueueRule[],
  refuses: boolean,
): Uint8Array {
  const inTable = text(1, tableName(table.queue));
  const chain = (name: string, hook: Hook, priority: number) =>
    command(version, MESSAGE.newChain, NLM_F_CREATE, [
      inTable,
      text(3, name),
      nested(4, [u32(1, HOOK[hook]), u32(2, priority >>> 0)]),
      text(7, 'filter'),
    ]);
  const rule = (name: string, expressions: Uint8Array[]) =>
    command(version, MESSAGE.newRule, NLM_F_CREATE | NLM_F_APPEND, [inTable, text(2, name), nested(4, expressions)]);
  const queueing = (match: QueueRule) =>
    rule(match.hook, [
      ...addressMatch(version, match),
      ...portMatch(match),
      ...(match.sparesRefusals ? isNoRefusal() : []),
      enqueue(table),
    ]);
  const refusing = (hook: Hook) => {
    const name = `${hook}-refuse`;
    return [chain(name, hook, REFUSING_PRIORITY), rule(name, [...markIs(REFUSED_MARK), reset()])];
  };
  const hooks = ['input', 'output'] as const;
  return batch([
    command(version, MESSAGE.newTable, NLM_F_CREATE, [inTable, u32(2, table.isOwned ? OWNED : 0)]),
    command(version, MESSAGE.deleteRule, NLM_F_ACK, [inTable]),
    ...hooks.map((hook) => chain(hook, hook, PRIORITY)),
    ...rulesFor(version, rules).map(queueing),
    ...(refuses ? hooks.flatMap(refusing) : []),
  ]);
}

export const removalBatch = (version: IpVersion, queue: number): Uint8Array =>
  batch([command(version, MESSAGE.deleteTable, NLM_F_ACK, [text(1, tableName(queue))])]);

/** Requests all rules of the network namespace. */
export const listRules = (): Uint8Array =>
  encode({ type: [NF_TABLES, MESSAGE.getRule], flags: NLM_F_DUMP, family: 0, resource: 0, attributes: [] });

/** Counts the rules of this tap and of other taps in the kernel's response to `listRules`. */
export function countRules(dump: Uint8Array, ownQueue: number): TapRuleCounts {
  const counts = { own: 0, others: 0 };
  for (const { type, bytes } of messagesIn(dump)) {
    if (type !== NF_TABLES * 256 + MESSAGE.newRule) continue;
    const [start = 0, end = 1] = attributesIn(bytes, bytes.length).get(1) ?? [];
    const table = new TextDecoder().decode(bytes.subarray(start, end - 1));
    if (table.startsWith(TABLE_PREFIX)) counts[table === tableName(ownQueue) ? 'own' : 'others'] += 1;
  }
  return counts;
}

const expression = (name: string, attributes: Uint8Array[]): Uint8Array =>
  nested(1, [text(1, name), nested(2, attributes)]);

function markIs(mark: number): Uint8Array[] {
  // The mark is in host byte order, unlike the other values.
  const value = new Uint8Array(new Uint32Array([mark]).buffer);
  return [
    expression('meta', [u32(1, REGISTER), u32(2, META_MARK)]),
    expression('cmp', [u32(1, REGISTER), u32(2, EQUAL), nested(3, [attribute(1, value)])]),
  ];
}

const isNoRefusal = (): Uint8Array[] => [
  expression('payload', [u32(1, REGISTER), u32(2, TRANSPORT_HEADER), u32(3, TCP_FLAGS_OFFSET), u32(4, 1)]),
  expression('cmp', [u32(1, REGISTER), u32(2, NOT_EQUAL), nested(3, [attribute(1, Uint8Array.of(RST | ACK))])]),
];

const reset = (): Uint8Array => expression('reject', [u32(1, TCP_RESET), attribute(2, Uint8Array.of(0))]);

function addressMatch(version: IpVersion, { hook, peer, andExcept }: QueueRule): Uint8Array[] {
  const offset = FAMILIES[version][hook === 'input' ? 'source' : 'destination'];
  const comparison = andExcept === undefined ? EQUAL : NOT_EQUAL;
  return [
    expression('payload', [
      u32(1, REGISTER),
      u32(2, NETWORK_HEADER),
      u32(3, offset),
      u32(4, addressBytes(peer).length),
    ]),
    ...[peer, ...(andExcept ?? [])].map((address) =>
      expression('cmp', [u32(1, REGISTER), u32(2, comparison), nested(3, [attribute(1, addressBytes(address))])]),
    ),
  ];
}

function portMatch({ hook, sparedPorts = [] }: QueueRule): Uint8Array[] {
  if (sparedPorts.length === 0) return [];
  return [
    expression('payload', [u32(1, REGISTER), u32(2, TRANSPORT_HEADER), u32(3, PEER_PORT_OFFSET[hook]), u32(4, 2)]),
    ...sparedPorts
      .slice(0, SPARED_PORTS_MAX)
      .map((port) => expression('cmp', [u32(1, REGISTER), u32(2, NOT_EQUAL), nested(3, [u16(1, port)])])),
  ];
}

function enqueue({ queue, module }: RuleTable): Uint8Array {
  const queues = 1;
  if (module === 'nft_queue') return expression('queue', [u16(1, queue), u16(2, queues), u16(3, BYPASS)]);
  const revision = 2;
  // struct xt_NFQ_info_v2, in host byte order.
  const settings = new Uint8Array(Uint16Array.of(queue, queues, BYPASS, 0).buffer);
  return expression('target', [text(1, 'NFQUEUE'), u32(2, revision), attribute(3, settings)]);
}

/** Converts an IP address to the bytes that represent it in a packet header. */
export function addressBytes(address: string): Uint8Array {
  if (!address.includes(':')) return Uint8Array.from(address.split('.'), Number);
  const groups = address.split(':').map((group) => Number.parseInt(group, 16));
  return Uint8Array.from(groups.flatMap((group) => [group >> 8, group & 255]));
}
