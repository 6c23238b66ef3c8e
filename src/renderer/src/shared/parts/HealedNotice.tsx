/**
 * Notification body shown after faults are healed. `proof` is the result of checking that no fault remains. A Respawn
 * button is offered for nodes that are still down.
 */
import { Button } from '@mantine/core';
import { isTombstoned } from '#core/shared/state/cluster-snapshot.ts';
import { respawnNodes } from '../actions.ts';
import { t } from '../messages/i18n.ts';
import { fireAndForget } from '../event-handlers.ts';
import { useCluster } from '../stores/cluster-store.ts';

export function HealedNotice({ proof, down }: { proof: string; down: readonly string[] }) {
  const nodes = useCluster((snapshot) => snapshot.nodes);
  // Recheck the nodes, because some may restart while the notification is open.
  const stillDown = nodes.filter((node) => down.includes(node.node) && isTombstoned(node)).map(({ node }) => node);
  return (
    <>
      {proof}
      {stillDown.length > 0 && (
        <div className="row between">
          <span>{t('faults.down', { nodes: stillDown.join(', ') })}</span>
          <Button onClick={() => fireAndForget(respawnNodes(stillDown))}>{t('action.respawn')}</Button>
        </div>
      )}
    </>
  );
}
