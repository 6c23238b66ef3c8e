/** The registry of actions on nodes, shared by the command palette, menus, shortcuts and the inspector. */
import {
  IconArrowBackUp,
  IconClockPlus,
  IconDatabaseExclamation,
  IconHandStop,
  IconHelpCircle,
  IconLock,
  IconLockOpen,
  IconMessageOff,
  IconPlayerPause,
  IconPlugConnectedX,
  IconRefresh,
  IconSkull,
  IconTrash,
  IconVolumeOff,
} from 'virtual:icons';
import type { Icon } from '../ui/drawn-icon.tsx';
import { isTombstoned, type NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { capabilitiesOf } from '#core/shared/state/node-role.ts';
import { holdDown, killNodes, removeNodes, respawnNodes } from '../actions.ts';
import type { FaultIcon } from '#core/shared/faults/fault-kind.ts';
import { FAULT_KINDS } from '#core/shared/faults/fault-kinds.ts';
import type { Text } from '#core/shared/texts.ts';
import { degradeLink, injectOn, partition } from '../fault-actions.ts';
import { hasFailureToExplain, showWhatHappened } from '../features/sequence/what-happened.ts';
import type { MessageKey } from '../messages/i18n.ts';

/** IDs of actions that have both a label and a hint message. */
export type HintedActionId<Key = MessageKey> = Key extends `action.${infer Id}`
  ? `hint.${Id}` extends MessageKey
    ? Id
    : never
  : never;

type Group = 'inspect' | 'recover' | 'end' | 'disturb' | 'manage';
type ActionSpec = {
  id: string;
  label: MessageKey | Text;
  /** One-line description of what the action does. */
  hint: MessageKey | Text;
  icon: Icon;
  /** Whether the action applies to `node` in its current state. Default: while it is running. */
  appliesTo?(node: NodeSnapshot): boolean;
  perform(nodes: string[]): Promise<unknown>;
  /** Keyboard shortcut that applies the action to the nodes selected in the graph. */
  shortcut?: string;
};
/** An action on nodes. Menus draw a divider between actions of different groups. */
export type NodeAction = Required<Omit<ActionSpec, 'shortcut'>> & Pick<ActionSpec, 'shortcut'> & { group: Group };

const isAlive = (node: NodeSnapshot): boolean => !isTombstoned(node);
const isRunning = ({ engineState }: NodeSnapshot): boolean => engineState === 'running';
const isSpawnable = ({ role }: NodeSnapshot): boolean => capabilitiesOf(role).spawnable;
/** Holding a node down prevents its automatic restart. */
const canHoldDown = ({ role, heldDown }: NodeSnapshot): boolean =>
  capabilitiesOf(role).restartsAutomatically && !heldDown;
const isHeldDown = ({ role, heldDown }: NodeSnapshot): boolean =>
  capabilitiesOf(role).restartsAutomatically && heldDown;

const FAULT_ICONS: Record<FaultIcon, Icon> = {
  disk: IconDatabaseExclamation,
  pause: IconPlayerPause,
  restart: IconRefresh,
  stop: IconHandStop,
};

/** Builds the fault actions. `isLasting` selects faults with a duration (true) or instant faults (false). */
const faultActions = (isLasting: boolean): ActionSpec[] =>
  FAULT_KINDS.flatMap(({ kind, action, step }): ActionSpec[] => {
    // Only some fault kinds define a menu action.
    if (action === undefined) return [];
    // `step.fields` are the fault's keys in a scenario file. The key `for` sets a duration.
    const hasDuration = 'for' in step.fields;
    if (hasDuration !== isLasting) return [];
    return [
      {
        ...action,
        id: kind,
        icon: FAULT_ICONS[action.icon],
        appliesTo: (node) => isRunning(node) && action.isFor(node.role),
        perform: (nodes) => injectOn(nodes, action.spec),
      },
    ];
  });

const withHint = (id: HintedActionId): Pick<ActionSpec, 'id' | 'label' | 'hint'> => ({
  id,
  label: `action.${id}`,
  hint: `hint.${id}`,
});

const GROUPS: Record<Group, readonly ActionSpec[]> = {
  inspect: [
    {
      ...withHint('explain'),
      icon: IconHelpCircle,
      appliesTo: hasFailureToExplain,
      perform: async ([node]) => node !== undefined && showWhatHappened(node),
    },
  ],
  recover: [
    { ...withHint('respawn'), icon: IconArrowBackUp, appliesTo: isTombstoned, perform: respawnNodes, shortcut: 'r' },
  ],
  end: [
    { ...withHint('kill'), icon: IconSkull, appliesTo: isAlive, perform: killNodes, shortcut: 'k' },
    ...faultActions(false),
  ],
  disturb: [
    ...faultActions(true),
    { ...withHint('cut-off'), icon: IconPlugConnectedX, perform: (nodes) => partition(nodes, null) },
    { ...withHint('mute'), icon: IconVolumeOff, perform: (nodes) => partition(nodes, null, true) },
    { ...withHint('delay'), icon: IconClockPlus, perform: (nodes) => degradeLink(nodes, 'all', { delayMs: 200 }) },
    { ...withHint('lose'), icon: IconMessageOff, perform: (nodes) => degradeLink(nodes, 'all', { lossShare: 0.1 }) },
  ],
  manage: [
    { ...withHint('hold-down'), icon: IconLock, appliesTo: canHoldDown, perform: (nodes) => holdDown(nodes, true) },
    { ...withHint('release'), icon: IconLockOpen, appliesTo: isHeldDown, perform: (nodes) => holdDown(nodes, false) },
    { ...withHint('remove'), icon: IconTrash, appliesTo: isSpawnable, perform: removeNodes },
  ],
};

export const NODE_ACTIONS: readonly NodeAction[] = (
  ['recover', 'inspect', 'end', 'disturb', 'manage'] as const
).flatMap((group) =>
  GROUPS[group].map((row) => ({
    appliesTo: isRunning,
    ...row,
    group,
  })),
);

/** An action and the nodes it applies to. */
type AvailableAction = { action: NodeAction; nodes: string[] };

/**
 * Returns the actions that apply to at least one of `nodes`. External programs, which joined the cluster on their own,
 * have no actions.
 */
export function availableActions(nodes: readonly NodeSnapshot[]): AvailableAction[] {
  const managed = nodes.filter(({ external }) => external === undefined);
  return NODE_ACTIONS.map((action) => ({
    action,
    nodes: managed.filter((node) => action.appliesTo(node)).map(({ node }) => node),
  })).filter((available) => available.nodes.length > 0);
}
