/** The failure detector's view of one node, for the inspector. */
import type { NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { formatElapsed } from '#core/shared/format.ts';
import { t } from '../messages/i18n.ts';
import { useSamplesTick } from '../../shared/stores/samples-store.ts';
import { PropertyList } from '../../shared/ui/PropertyList.tsx';
import { PhiGauge } from './PhiGauge.tsx';
import { isOverdue, latestCountdown } from './countdown.ts';

/**
 * Shows the time left until the node would be suspected and until it would be probed to confirm its death. Renders
 * nothing for dead or unmonitored nodes.
 */
export function Suspicion({ node }: { node: NodeSnapshot }) {
  useSamplesTick();
  const countdown = latestCountdown(node);
  if (countdown === undefined) return null;
  return (
    <PropertyList
      properties={(['suspect', 'dead'] as const).map((which) => [
        t(`heartbeats.${which}-in`),
        <PhiGauge
          key={which}
          {...countdown[which]}
          label={t(which === 'suspect' ? 'heartbeats.phi-route' : 'heartbeats.phi-dead')}
          text={isOverdue(countdown) ? formatElapsed(countdown[which].leftMs) : '–'}
        />,
        t(`hint.${which}-in`),
      ])}
    />
  );
}
