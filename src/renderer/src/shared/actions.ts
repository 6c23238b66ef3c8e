/** User actions, shared by buttons, shortcuts and the command palette. */
import { Button } from '@mantine/core';
import { notifications, type NotificationData } from '@mantine/notifications';
import { createElement } from 'react';
import { toOrreryError, type OrreryError } from '#protocol/errors.ts';
import type { SpawnableRole } from '#protocol/roles.ts';
import type {
  CallMethod,
  ClusterRequest,
  InputOf,
  NodeOutcome,
  OutputOf,
  OpenProjectInput,
} from '#contract/contract.ts';
import type { ClusterSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { completePlan } from '#core/shared/load/load-plan.ts';
import { reportLines, type ProjectChanges } from '#core/shared/services/project-changes.ts';
import { getClient } from './bridge.ts';
import { fireAndForget } from './event-handlers.ts';
import { t } from './messages/i18n.ts';
import { describeFailure, describeReported } from './messages/describe-error.ts';
import { clearSelection, selectNodes } from './stores/selection-store.ts';
import { pauseAnimations } from './stores/idle-store.ts';
import { navigationStore, openPage } from './stores/navigation-store.ts';
import { clusterStore } from './stores/cluster-store.ts';

/** Shows a notification in place of the current one. A queued notification would be out of date when it appears. */
export function notify(notice: NotificationData): void {
  notifications.clean();
  notifications.show({
    withBorder: true,
    closeButtonProps: { 'aria-label': t('action.close') },
    ...notice,
  });
}

/** Shows an error and its remedy as a notification. */
function showError(error: OrreryError, autoClose: number | false = 10_000): void {
  const { what, todo } = describeFailure(error);
  notify({ id: `${error.code}:${what}`, color: 'red', title: what, message: todo, autoClose });
}

/** Runs `act`. On failure, shows the error and resolves to undefined. */
export async function withErrorNotice<T>(act: () => Promise<T>): Promise<T | undefined> {
  try {
    return await act();
  } catch (error) {
    showError(toOrreryError(error, 'Orrery'));
    return undefined;
  }
}

/** Calls a method of the panel (the main process). On failure, shows the error and resolves to undefined. */
export const callPanel = <M extends CallMethod>(method: M, input: InputOf<M>): Promise<OutputOf<M> | undefined> =>
  withErrorNotice(() => getClient().call(method, input));

export async function startCluster(options: ClusterRequest): Promise<void> {
  clearSelection();
  await callPanel('cluster.start', options);
}

type Leftovers = NonNullable<ClusterSnapshot['left']>;

const hasLeftovers = ({ nodes, networks, volumes }: Leftovers): boolean => nodes + networks + volumes > 0;

/** Describes the containers, networks and volumes that a stopped cluster left behind. */
export function describeLeftovers(left: Leftovers): string {
  return hasLeftovers(left) ? t('cluster.left', left) : t('cluster.left-nothing');
}

/** Stops the cluster; `keepAs` keeps its data under that name. */
export async function stopCluster(keepAs: string | null): Promise<void> {
  const stopped = await callPanel('cluster.stop', { keepAs });
  if (!stopped) return;
  const { nodes, networks, volumes } = stopped.left;
  // Leftover volumes are not a problem if the user chose to keep the data.
  const clean = nodes + networks === 0 && (keepAs !== null || volumes === 0);
  notify({
    color: clean ? 'teal' : 'red',
    title: t(clean ? 'cluster.stopped-clean' : 'cluster.stopped-left'),
    message: clean && keepAs !== null ? t('cluster.data-kept', { name: keepAs }) : describeLeftovers(stopped.left),
  });
  clearSelection();
}

/** `onAccepted`: the project was found, and is starting. `onRejected`: it was not, and nothing has changed. */
type OpenListener = { onAccepted?(): void; onRejected?(error: OrreryError): void };

/** Opens a project and, once it is found, switches to the topology page to show its startup. */
export async function openProject(request: OpenProjectInput, listener: OpenListener = {}): Promise<boolean> {
  // Remember the path, so that the start screen offers it again after the project is closed.
  const offer = 'path' in request && { offer: { path: request.path, from: 'person' as const } };
  let isAccepted = false;
  const accept = (): void => {
    if (isAccepted) return;
    isAccepted = true;
    listener.onAccepted?.();
    if (offer) navigationStore.setState(offer);
    clearSelection();
    openPage('topology');
  };
  const unsubscribe = clusterStore.subscribe(({ snapshot, progress }, before) => {
    const hasComposeOutput = progress?.step === 'opening' && progress.text !== undefined;
    if (hasComposeOutput || snapshot.run !== before.snapshot.run) accept();
  });
  const isOpen = await startProject(request, (error) => {
    if (error.code === 'env-file-missing') {
      accept();
      return offerExample(error, () => openProject(request));
    }
    // A start can take minutes, so its user may be elsewhere when it fails.
    if (isAccepted || listener.onRejected === undefined) showError(error, false);
    else listener.onRejected(error);
  }).finally(unsubscribe);
  if (isOpen) accept();
  return isOpen === true;
}

/** Offers to create a project's missing environment file from its example, and then to `open` the project again. */
function offerExample({ details }: OrreryError, open: () => Promise<unknown>): void {
  const [file, example] = [String(details['file']), String(details['example'])];
  const copy = async (): Promise<void> => {
    notifications.clean();
    if ((await callPanel('projects.copy-example', { file })) === null) await open();
  };
  const onClick = (): void => fireAndForget(copy());
  notify({
    color: 'yellow',
    title: t('projects.env-missing', { file }),
    message: createElement(Button<'button'>, { mt: 'xs', onClick }, t('projects.env-copy', { example })),
    autoClose: false,
  });
}

function showChanges(changes: ProjectChanges): void {
  const [title, ...rest] = reportLines(changes).map(({ kind, ...values }) => t(`projects.updated.${kind}`, values));
  notify({
    color: changes.unchecked.length > 0 ? 'yellow' : 'teal',
    title,
    message: rest.join(' '),
    autoClose: 10_000,
  });
}

function rethrow(error: OrreryError): never {
  throw error;
}

/**
 * Opens or updates a project, or starts the open one if `request` is null. A failure that the topology page does not
 * display goes to `onFailure`, whose errors become a notification. A project that fails to start stays open. Resolves
 * with true on success.
 */
export const startProject = (
  request: OpenProjectInput | null,
  onFailure: (error: OrreryError) => void = rethrow,
): Promise<boolean | undefined> =>
  withErrorNotice(async () => {
    try {
      const client = getClient();
      const opened = await (request ? client.call('projects.open', request) : client.call('projects.up', undefined));
      if (opened?.changes !== undefined) showChanges(opened.changes);
      return true;
    } catch (error) {
      const { project, startFailure } = await getClient().call('cluster.picture', undefined);
      const isFailureVisible =
        project !== null && startFailure !== null && navigationStore.getState().page === 'topology';
      if (!isFailureVisible && toOrreryError(error).code !== 'compose-cancelled')
        onFailure(toOrreryError(error, 'Orrery'));
      return false;
    }
  });

export async function closeProject(then: 'leave' | 'down' | 'as-before'): Promise<void> {
  const closed = await callPanel('projects.close', { then });
  if (closed === undefined) return;
  clearSelection();
  const title = t(`projects.closed.${closed.end}`, { name: closed.project });
  const { containers = [], volumes = [] } = closed.stays ?? {};
  const stays = [
    ...(containers.length === 0 ? [] : [t('projects.closed-guests', { names: containers.join(', ') })]),
    ...(volumes.length === 0 ? [] : [t('projects.closed-volumes', { names: volumes.join(', ') })]),
  ];
  notify({ color: 'teal', title, message: [t('projects.closed-text'), ...stays].join(' ') });
}

/** Starts `count` new nodes, and resolves with their names. In a multi-host cluster, `host` chooses their host. */
export async function spawnNodes(role: SpawnableRole, count: number, host?: string): Promise<string[]> {
  return (await callPanel('nodes.spawn', { role, count, host }))?.nodes ?? [];
}

/**
 * Starts two minutes of demo load. The load keeps the workers partly busy, so that any worker the user kills has
 * requests in flight. Resolves with the ID of the run.
 */
export async function startDemoLoad(): Promise<string | undefined> {
  const { nodes } = clusterStore.getState().snapshot;
  const workers = nodes.filter(({ role, state }) => role === 'worker' && state === 'ready').length;
  const serviceMs = Math.min(80, 20 * Math.max(1, workers));
  const seed = String(Date.now() % 1e6);
  const loop = { kind: 'open' as const, rate: 20, shape: { kind: 'poisson' as const } };
  const plan = completePlan({
    target: { kind: 'sync', work: { serviceMs, distribution: 'constant' } },
    loop,
    durationMs: 120_000,
    warmupMs: 0,
    seed,
    thresholds: [
      { metric: 'latency', quantile: 0.95, limitMs: 500 },
      { metric: 'errors', limitShare: 0.01 },
    ],
  });
  return (await callPanel('load.start', { plan, name: t('tour.load-name'), allowRemote: null }))?.run;
}

/** Awaits a call on several nodes and shows the per-node failures. */
async function reportNodeFailures(pending: Promise<NodeOutcome[] | undefined>): Promise<void> {
  const failed = (await pending)?.filter((outcome) => !outcome.ok) ?? [];
  if (failed.length === 0) return;
  notify({
    color: 'red',
    title: t('error.some-nodes', { count: failed.length }),
    message: failed
      .slice(0, 5)
      .map((outcome) => `${outcome.node}: ${describeReported({ code: outcome.code, error: outcome.error ?? '' }).what}`)
      .join('\n'),
  });
}

export function killNodes(nodes: string[]): Promise<void> {
  pauseAnimations();
  return reportNodeFailures(callPanel('nodes.kill', { nodes }));
}

export const removeNodes = (nodes: string[]): Promise<void> => reportNodeFailures(callPanel('nodes.remove', { nodes }));
export const respawnNodes = (nodes: string[]): Promise<void> =>
  reportNodeFailures(callPanel('nodes.respawn', { nodes }));

/** Sets whether masters and headnodes stay down after a kill. */
export const holdDown = (nodes: string[], held: boolean): Promise<void> =>
  reportNodeFailures(
    withErrorNotice(() => Promise.all(nodes.map((node) => getClient().call('nodes.hold-down', { node, held })))),
  );

/** Selects all nodes of a role, or all nodes. */
export function selectRole(role: SpawnableRole | 'all'): void {
  const { nodes } = clusterStore.getState().snapshot;
  selectNodes(nodes.filter((node) => role === 'all' || node.role === role).map((node) => node.node));
}

export async function copyText(text: string): Promise<void> {
  const shortened = text.length > 120 ? `${text.slice(0, 119)}…` : text;
  try {
    await navigator.clipboard.writeText(text);
    notify({ color: 'teal', title: t('copy.done'), message: shortened, autoClose: 2_000 });
  } catch {
    notify({ color: 'red', title: t('copy.failed'), message: text });
  }
}
