/** Provides the addresses at which students' programs can reach the running cluster. */
import { useMemo } from 'react';
import type { CoursePort } from '#core/cluster/course/course-ports.ts';
import { addressesOf, addressesWith, portsPublished, type Addresses } from '#core/cluster/course/courses.ts';
import { useHasCluster, useCluster } from '../../shared/stores/cluster-store.ts';

/**
 * Returns whether a cluster is running (`has`), its addresses and its open course ports (`published`). Without a
 * cluster, the default HTTP address is returned, so that examples can still be shown.
 */
export function useAddresses(): { has: boolean; addresses: Addresses; published: CoursePort[] } {
  const endpoints = useCluster((snapshot) => snapshot.endpoints);
  const has = useHasCluster();
  return useMemo(
    () =>
      has && endpoints !== null
        ? { has, addresses: addressesOf(endpoints), published: portsPublished(endpoints.course) }
        : { has, addresses: addressesWith([], 'http://127.0.0.1:5000'), published: [] },
    [endpoints, has],
  );
}
