/** Places in shared views that one half of the product fills. `App` provides the components. */
import { createContext, type ComponentType } from 'react';
import type { NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';

type Components = {
  /** On a service in the graph. */
  ServiceBadge: ComponentType<{ service: string }>;
  /** In the inspector's overview. */
  Health: ComponentType<{ node: NodeSnapshot }>;
  /** Above the graph. */
  ClusterBar: ComponentType;
  ProjectBar: ComponentType;
  /** In place of the graph of a project without containers. */
  ProjectGone: ComponentType;
};

const Empty = () => null;

export const Slots = createContext<Components>({
  ServiceBadge: Empty,
  Health: Empty,
  ClusterBar: Empty,
  ProjectBar: Empty,
  ProjectGone: Empty,
});
