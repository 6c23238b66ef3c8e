/**
 * Measures the links between nodes by sending pings over the cluster's own connections. The receiver counts the pings.
 */
import type { FaultResponse, NodeFaultCommand } from '#protocol/faults.ts';
import { OrreryError } from '#protocol/errors.ts';
import { edgeName } from '#core/shared/faults/fault-rules.ts';

export type DirectedEdge = { from: string; to: string };
export type PingPace = { count: number; spacingMs: number; timeoutMs: number };
/** `arrived`: how many of the pings the peer received. */
export type EdgePings = { sent: number; arrived: number; roundTripsMs: number[] };
export type SendFaultCommand = (node: string, send: NodeFaultCommand) => Promise<FaultResponse>;

/**
 * Pings each edge and returns the results by edge name. Omits an edge if its nodes are not connected or one of them
 * does not respond.
 */
export async function pingEdges(
  edges: readonly DirectedEdge[],
  pace: PingPace,
  send: SendFaultCommand,
): Promise<Map<string, EdgePings>> {
  const before = await receivedCounts(edges, send);
  const results = new Map<string, EdgePings>();
  const bySender = [...Map.groupBy(edges, ({ from }) => from)];
  await Promise.all(
    bySender.map(async ([from, group]) => {
      const response = await nullIfUnreachable(send(from, { do: 'ping', peers: group.map(({ to }) => to), ...pace }));
      for (const { peer, sent, roundTripsMs } of response?.pings ?? [])
        if (sent > 0) results.set(edgeName({ from, to: peer }), { sent, arrived: 0, roundTripsMs });
    }),
  );
  const after = await receivedCounts(edges, send);
  for (const [edge, pings] of results) {
    const received = after.get(edge);
    if (received === undefined) results.delete(edge);
    else pings.arrived = received - (before.get(edge) ?? 0);
  }
  return results;
}

/** Returns, by edge name, how many pings the receiver has counted so far. Omits receivers that do not respond. */
async function receivedCounts(edges: readonly DirectedEdge[], send: SendFaultCommand): Promise<Map<string, number>> {
  const received = new Map<string, number>();
  await Promise.all(
    [...Map.groupBy(edges, ({ to }) => to)].map(async ([to, group]) => {
      const response = await nullIfUnreachable(send(to, { do: 'list' }));
      if (response === null) return;
      for (const { from } of group)
        received.set(edgeName({ from, to }), response.heard.find(({ peer }) => peer === from)?.pings ?? 0);
    }),
  );
  return received;
}

/** Resolves with null if the node cannot respond now: it is paused, dead or starting. */
export async function nullIfUnreachable<T>(request: Promise<T>): Promise<T | null> {
  try {
    return await request;
  } catch (error) {
    if (error instanceof OrreryError) return null;
    throw error;
  }
}
