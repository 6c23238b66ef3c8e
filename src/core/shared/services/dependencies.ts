/** Finds what each service of a project waits for while Compose starts them. Pure. */
import { hasFinished, type NodeSnapshot } from '../state/cluster-snapshot.ts';
import type { Dependency, ServiceInfo } from './project.ts';

const IS_SATISFIED: Record<Dependency['until'], (node: NodeSnapshot) => boolean> = {
  started: ({ engineState }) => engineState !== 'none' && engineState !== 'launched',
  healthy: ({ state }) => state === 'ready',
  finished: hasFinished,
};

/** Returns the services that others depend on at run time. Jobs that only have to finish first are excluded. */
export const neededServices = (services: readonly ServiceInfo[]): ReadonlySet<string> =>
  new Set(
    services.flatMap(({ dependsOn = [] }) =>
      dependsOn.filter(({ until }) => until !== 'finished').map(({ service }) => service),
    ),
  );

/** Returns the dependencies that Compose is still waiting for before it starts this node's container. */
export function awaitedServices({ service }: NodeSnapshot, nodes: readonly NodeSnapshot[]): string[] {
  const isSatisfied = ({ service: name, until }: Dependency) => {
    const replicas = nodes.filter((node) => node.service?.service === name);
    return replicas.length > 0 && replicas.every(IS_SATISFIED[until]);
  };
  return (service?.dependsOn ?? [])
    .filter((dependency) => !isSatisfied(dependency))
    .map((dependency) => dependency.service);
}
