/** Reads a node's state, its events and the reason why it does not start from its pod. Pure. */
import type { V1Pod } from '@kubernetes/client-node';
import { OrreryError } from '#protocol/errors.ts';
import { ROLES } from '#protocol/roles.ts';
import { UNKNOWN_EXIT_CODE } from '#core/shared/state/exit-cause.ts';
import type { EngineEvent, EngineNode } from '../../shared/engine/engine.ts';
import { IMAGE_NODE } from '../../shared/engine/function-image.ts';
import { nodeOfLabels, refOf, type LabelKeys } from '../../shared/engine/engine-names.ts';

/** Kubernetes does not know that a process is stopped, so an annotation records it. */
export const PAUSED = 'dev.orrery.paused';
/** How Node is started in the image of a user's function. */
export const NODE_COMMAND = 'dev.orrery.node-command';
export const ARCHITECTURE_LABEL = 'kubernetes.io/arch';

export type Pod = {
  name: string;
  uid: string;
  /** `startedAtMs` is in the cluster's time. */
  node: EngineNode;
  specHash: string | undefined;
  nodeCommand: string[];
  isDeleting: boolean;
  /** Whether its machine has stopped reporting, so that `node` is only the last known state. */
  isLost: boolean;
  /** Why it cannot start, as far as Kubernetes knows. */
  problem: OrreryError | null;
};

/** Null if the labels do not describe a node. */
export function readPod(pod: V1Pod, keys: LabelKeys): Pod | null {
  const { name = '', uid = '', labels, annotations, deletionTimestamp } = pod.metadata ?? {};
  const ref = nodeOfLabels(keys, labels);
  if (ref === null) return null;
  const { running, terminated } = containerOf(pod)?.state ?? {};
  // An evicted or rejected pod fails without a container.
  const hasExited = terminated !== undefined || pod.status?.phase === 'Failed';
  const liveState = annotations?.[PAUSED] === undefined ? 'running' : 'paused';
  const startedAtMs = Date.parse(String((running ?? terminated)?.startedAt));
  const machine = pod.spec?.nodeName;
  // A container that vanished with its machine is reported with a made-up code.
  const exitCode = terminated?.reason?.endsWith('Unknown') ? undefined : terminated?.exitCode;
  const node: EngineNode = {
    ...ref,
    state: hasExited ? 'exited' : running === undefined ? 'created' : liveState,
    exitCode: hasExited ? (exitCode ?? UNKNOWN_EXIT_CODE) : null,
    outOfMemory: terminated?.reason === 'OOMKilled',
    startedAtMs: startedAtMs > 0 ? startedAtMs : null,
    ...(machine !== undefined && { machine }),
  };
  // The node controller clears `Ready` on the pods of a silent machine. Only the kubelet writes `ContainersReady`.
  const isLost =
    !hasExited &&
    conditionOf(pod, 'Ready')?.status === 'False' &&
    conditionOf(pod, 'ContainersReady')?.status === 'True';
  const isDeleting = deletionTimestamp !== undefined;
  const nodeCommand = annotations?.[NODE_COMMAND]?.split(' ') ?? IMAGE_NODE;
  return {
    name,
    uid,
    node,
    specHash: annotations?.[keys.spec],
    nodeCommand,
    isDeleting,
    isLost,
    problem: problemOf(pod, name),
  };
}

export const isUp = (pod: Pod | undefined): boolean => pod?.node.state === 'running' || pod?.node.state === 'paused';

/** The events that lead from one state of a pod's name to the next. A reconnecting watch may have skipped states. */
export function eventsBetween(before: Pod | undefined, after: Pod | undefined, atMs: number): EngineEvent[] {
  if (before !== undefined && before.uid !== after?.uid)
    return [{ ...refOf(before.node), type: 'removed', atMs }, ...eventsBetween(undefined, after, atMs)];
  const from = before?.node.state ?? 'created';
  if (after === undefined || after.node.state === from || from === 'exited') return [];
  const { state, machine, startedAtMs, exitCode, outOfMemory = false } = after.node;
  const event = { ...refOf(after.node), atMs };
  const events: EngineEvent[] = [];
  if (from === 'created' && startedAtMs !== null)
    events.push({ ...event, type: 'started', ...(machine !== undefined && { machine }) });
  if (state === 'paused') events.push({ ...event, type: 'paused' });
  if (state === 'running' && from === 'paused') events.push({ ...event, type: 'unpaused' });
  if (exitCode !== null) events.push({ ...event, type: 'exited', exitCode, outOfMemory });
  return events;
}

/** An admission webhook may have added other containers. */
const containerOf = (pod: V1Pod) =>
  pod.status?.containerStatuses?.find(({ name }) => ROLES.some((role) => role === name));
const conditionOf = (pod: V1Pod, type: string) => pod.status?.conditions?.find((condition) => condition.type === type);

function problemOf(pod: V1Pod, name: string): OrreryError | null {
  const details = (text = '') => ({ pod: name, cause: text.replace(/\.? (no new claims|preemption:).*|\.$/s, '') });
  if (pod.status?.phase === 'Failed' && pod.status.message !== undefined)
    return new OrreryError('pod-not-started', details(pod.status.message));
  const { reason = '', message } = containerOf(pod)?.state?.waiting ?? {};
  if (reason.includes('Image')) return new OrreryError('image-not-pulled', details(message ?? reason));
  if (reason.endsWith('Error')) return new OrreryError('pod-not-started', details(message ?? reason));
  const scheduled = conditionOf(pod, 'PodScheduled');
  if (scheduled?.status !== 'False') return null;
  const { cause } = details(scheduled.message);
  // The scheduler counts each machine under the first rule that excludes it. Taints come before the node selector.
  const reasons = cause.replace(/^[^:]*: /, '').split(/, (?=\d)/);
  const untainted = reasons.filter((text) => !/taint|unschedulable/.test(text));
  const architecture = pod.spec?.nodeSelector?.[ARCHITECTURE_LABEL];
  const isOtherArchitecture = untainted.length > 0 && untainted.every((text) => text.includes("Pod's node affinity"));
  return isOtherArchitecture && architecture !== undefined
    ? new OrreryError('wrong-architecture', { architecture })
    : new OrreryError('pod-unschedulable', { pod: name, cause });
}
