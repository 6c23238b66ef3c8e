/** Actions that inject and heal faults, shared by buttons, menus, shortcuts and the command palette. */
import { createElement } from 'react';
import type { LinkValues } from '#protocol/message-effects.ts';
import { isVerified, type FaultSpec } from '#core/shared/faults/fault.ts';
import { edgesOf } from '#core/shared/faults/fault-rules.ts';
import { callPanel, notify } from './actions.ts';
import { t } from './messages/i18n.ts';
import { describeFault, describeMeasured, describeCleanupCheck } from './parts/describe-fault.ts';
import { HealedNotice } from './parts/HealedNotice.tsx';
import { draftStore } from './stores/fault-draft-store.ts';
import { clusterStore } from './stores/cluster-store.ts';
import { tourStore } from './stores/tour-store.ts';

/**
 * How long a notification with a Respawn button stays open. After that, the user can still respawn a dead node from the
 * graph.
 */
const RESPAWN_NOTICE_MS = 10_000;

/** Whether the guided tour is open. The tour shows the results of its steps, so notifications are skipped. */
const isTourShown = (): boolean => tourStore.getState().step !== null;

/** Starts a fault, and shows its measured effect. Resolves with its ID. */
export async function injectFault(spec: FaultSpec): Promise<string | undefined> {
  const injected = await callPanel('faults.inject', spec);
  const during = injected?.measured.find(({ phase }) => phase === 'during');
  if (during && !isTourShown()) {
    const text = describeMeasured(during);
    const message = isVerified(during.measures) ? text : t('measure.unverified', { text });
    notify({ color: 'yellow', title: describeFault(spec), message });
  }
  return injected?.fault;
}

/** Heals one fault, or `all`. If no fault remains, shows whether the cleanup was verified. */
export async function healFaults(fault: string): Promise<void> {
  const response = await callPanel('faults.heal', { fault });
  // `othersOn` is the number of faults that are still active.
  if (!response || response.othersOn > 0 || isTourShown()) return;
  const { clean, down, healed } = response;
  const isCleared = clean === true && healed.every(({ reason }) => reason !== 'failed');
  notify({
    color: isCleared ? 'teal' : 'red',
    title: t(isCleared ? 'faults.healed' : 'faults.not-cleared'),
    message: createElement(HealedNotice, { proof: describeCleanupCheck(response).text, down }),
    // If nodes are down, the notification has a Respawn button. `true` selects the default duration.
    autoClose: down.length === 0 ? true : RESPAWN_NOTICE_MS,
  });
}

/** Injects a fault with the duration currently set in the inspector. */
export const injectOn = (
  nodes: string[],
  specOf: (nodes: string[], forMs: number) => FaultSpec,
): Promise<string | undefined> => injectFault(specOf(nodes, forMs()));

export const slowDisks = (nodes: string[], delayMs: number): Promise<string | undefined> =>
  injectFault({ kind: 'slow-disk', nodes, delayMs, forMs: forMs() });

/** Partitions the network between two groups of nodes. If `sideB` is null, isolates `sideA` from all its peers. */
export const partition = (sideA: string[], sideB: string[] | null, oneWay = false): Promise<string | undefined> =>
  injectFault({ kind: 'partition', sideA, sideB: sideB ?? peersOf(sideA), oneWay, forMs: forMs() });

/**
 * Injects a link fault, such as a delay or message loss. `bothWays` has three cases:
 * - true: the fault applies in both directions, and in a Compose project it delays requests and responses.
 * - false: the fault applies only from `from` to `to`.
 * - omitted, as by one-click actions: like true, but in a Compose project only requests are delayed.
 */
export function degradeLink(
  from: string[],
  to: string[] | 'all',
  values: LinkValues & { port?: number },
  bothWays?: boolean,
): Promise<string | undefined> {
  const isProject = clusterStore.getState().snapshot.nodes.some(({ role }) => role === 'service');
  const delayOn: 'both' | 'requests' = bothWays === true ? 'both' : 'requests';
  const isProjectDelay = isProject && (values.delayMs ?? 0) > 0;
  const scope = isProjectDelay && bothWays !== false ? { delayOn } : {};
  return injectFault({ kind: 'link', from, to, bothWays: bothWays ?? true, ...values, ...scope, forMs: forMs() });
}

const forMs = (): number => draftStore.getState().forMs;

/** Returns the other running nodes that communicate directly with any of `nodes`. */
function peersOf(nodes: string[]): string[] {
  const running = clusterStore.getState().snapshot.nodes.filter((node) => node.engineState === 'running');
  const others = running.map((node) => node.node).filter((node) => !nodes.includes(node));
  // Compute the links that a partition between `nodes` and all other nodes would cut. Each of them ends at a peer.
  const spec = { kind: 'partition' as const, sideA: nodes, sideB: others, oneWay: true, forMs: 0 };
  return [...new Set(edgesOf(spec, running).map(({ to }) => to))];
}
