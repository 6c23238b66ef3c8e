/** Resolves the actions available for a node selection or an edge, with labels, for the menu and the inspector. */
import {
  IconArrowNarrowLeft,
  IconArrowNarrowRight,
  IconClockPlus,
  IconMessageOff,
  IconPlugConnectedX,
} from 'virtual:icons';
import type { LinkValues } from '#protocol/message-effects.ts';
import { OUTSIDE } from '#core/shared/services/traffic.ts';
import type { NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { degradeLink, partition } from '../fault-actions.ts';
import { t } from '../messages/i18n.ts';
import type { Icon } from '../ui/drawn-icon.tsx';
import { availableActions, type HintedActionId, type NodeAction } from './node-actions.ts';

export type ActionTarget = { nodes: readonly string[] } | Edge;
type MenuAction = {
  id: string;
  icon: Icon;
  label: string;
  hint: string;
  group: NodeAction['group'];
  shortcut?: string | undefined;
  /** Number of nodes that the action affects. */
  count: number;
  perform(): Promise<unknown>;
};

/**
 * Returns the message key of an action's hint. Kill has a separate hint for Compose services, which may have no replica
 * to fail over to.
 */
function hintOf({ id, hint }: NodeAction, ids: readonly string[], nodes: readonly NodeSnapshot[]) {
  const isService = nodes.some(({ node, role }) => role === 'service' && ids.includes(node));
  return id === 'kill' && isService ? 'hint.kill-service' : hint;
}

export function menuActionsFor(target: ActionTarget, nodes: readonly NodeSnapshot[]): MenuAction[] {
  if ('nodes' in target)
    return availableActions(nodes.filter(({ node }) => target.nodes.includes(node))).map(({ action, nodes: ids }) => ({
      ...action,
      label: t(action.label),
      hint: t(hintOf(action, ids, nodes), { count: ids.length }),
      count: ids.length,
      perform: () => action.perform(ids),
    }));
  const isProject = nodes.some(({ role }) => role === 'service');
  const actions = [
    ...(target.from === OUTSIDE || target.to === OUTSIDE ? [] : PARTITION_ACTIONS),
    ...LINK_ACTIONS,
    ...(isProject ? CALL_ACTIONS : []),
  ];
  return actions.map(({ id, icon, perform }) => ({
    id,
    icon,
    label: t(`action.${id}`, target),
    hint: t(`hint.${id}`, target),
    group: 'disturb',
    count: 1,
    perform: () => perform(target),
  }));
}

type Edge = { from: string; to: string };

/** An action on an edge. Its label and hint messages may use the `{from}` and `{to}` placeholders. */
type EdgeAction = { id: HintedActionId; icon: Icon; perform(edge: Edge): Promise<unknown> };

const PARTITION_ACTIONS: readonly EdgeAction[] = [
  { id: 'cut', icon: IconPlugConnectedX, perform: ({ from, to }) => partition([from], [to]) },
  { id: 'cut-there', icon: IconArrowNarrowRight, perform: ({ from, to }) => partition([from], [to], true) },
  { id: 'cut-back', icon: IconArrowNarrowLeft, perform: ({ from, to }) => partition([to], [from], true) },
];
const LINK_ACTIONS: readonly EdgeAction[] = [
  { id: 'delay', icon: IconClockPlus, perform: ({ from, to }) => degradeLink([from], [to], { delayMs: 200 }) },
  { id: 'lose', icon: IconMessageOff, perform: ({ from, to }) => degradeLink([from], [to], { lossShare: 0.1 }) },
];
const callAction = (id: HintedActionId, values: LinkValues, icon: Icon = IconPlugConnectedX): EdgeAction => ({
  id,
  icon,
  perform: ({ from, to }) => degradeLink([from], [to], values, false),
});
const CALL_ACTIONS: readonly EdgeAction[] = [
  callAction('hang-halfway', { hangShare: 1, halfway: true }, IconClockPlus),
  callAction('cut-responses', { cutShare: 0.5 }),
  callAction('cut-halfway', { cutShare: 0.5, halfway: true }),
  callAction('cut-in-turn', { cutShare: 1, cutsInTurn: true }),
];
