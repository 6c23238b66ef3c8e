/** Sends one round of the fault `twice`. */
import { setTimeout as delay } from 'node:timers/promises';
import type { Client } from '#contract/contract.ts';
import type { RecordedEvent } from '#core/compose/resilience/recording/events.ts';
import { serviceOf } from '#core/compose/resilience/recording/recorder.ts';
import { isIdentityHeader } from '#core/compose/workload/delivery-identity.ts';
import { isDown, type NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import type { Action } from '#core/compose/resilience/runner/run.ts';
import type { SyntheticTraffic } from './synthetic-traffic.ts';

type Context = { client: Client; signal: AbortSignal; traffic: SyntheticTraffic; record(event: RecordedEvent): void };
type SendRound = Extract<Action, { type: 'send-round' }>;

export async function prepareRounds(
  { request, count }: Extract<Action, { type: 'prepare-rounds' }>,
  { traffic }: Context,
): Promise<void> {
  await traffic.requests[request]?.supply?.fill(count);
}

/** The reads pause meanwhile: their calls would mix with the round's, and they would take turns of a load balancer. */
export async function sendRound(action: SendRound, context: Context): Promise<void> {
  const reads = context.traffic.requests.filter(({ isPaused, isWrite }) => !isPaused && !isWrite);
  for (const read of reads) read.isPaused = true;
  try {
    await Promise.all(reads.map((read) => read.drain()));
    await sendCopies(action, context);
  } finally {
    for (const read of reads) read.isPaused = false;
  }
}

async function sendCopies({ request: own, kind, gapMs }: SendRound, context: Context): Promise<void> {
  const { client, signal, traffic, record } = context;
  const request = traffic.requests[own];
  if (request === undefined) return;
  const { nodes } = await client.call('cluster.picture', undefined);
  const first = await request.prepare(nodes, signal);
  const second = kind === 'single' ? null : kind === 'different' ? await request.prepare(nodes, signal) : first;
  const hasKey = Object.keys(first?.spec.headers ?? {}).some(isIdentityHeader);
  // A session that has only one cart cannot have two copies ready.
  record({ type: 'round', atMs: Date.now(), own, kind: first && !second ? 'single' : kind, ...(hasKey && { hasKey }) });
  if (first === null) return;
  const views = [nodes, rotateReplicas(nodes, request.target.service)];
  await request.sendAtOnce(second && kind !== 'in-turn' ? [first, second] : [first], nodes, signal, views);
  if (kind !== 'in-turn') return;
  await delay(gapMs, undefined, { signal });
  await request.sendAtOnce([first], nodes, signal, views.slice(1));
}

/** Gives each replica of the service the published ports of the next, so that a second copy goes to another process. */
function rotateReplicas(nodes: readonly NodeSnapshot[], service: string): NodeSnapshot[] {
  const replicas = nodes.filter((node) => serviceOf(node) === service && !isDown(node));
  return nodes.map((node) => {
    const next = replicas.includes(node) ? replicas[(replicas.indexOf(node) + 1) % replicas.length] : undefined;
    return next === undefined ? node : { ...next, node: node.node };
  });
}
