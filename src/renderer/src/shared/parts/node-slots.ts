/** Places in the views of a node that one half of the product fills. `App` provides the components. */
import { createContext, type ComponentType } from 'react';
import type { NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';

type Slots = {
  /** On a service in the graph. */
  ServiceBadge: ComponentType<{ service: string }>;
  /** In the inspector's overview. */
  Health: ComponentType<{ node: NodeSnapshot; nowMs: number }>;
};

export const NodeSlots = createContext<Slots>({ ServiceBadge: () => null, Health: () => null });
