/** What went wrong with the writes before the first fault. Pure. */
import type { Audit } from './audit.ts';
import type { Destination } from './destinations.ts';
import { stuckPlacesOf, type TalliedWrite } from './outcome.ts';
import { Tally } from './tally.ts';

export type Unfaulted = { how: 'missing' | 'stuck' | 'repeated'; writes: TalliedWrite[]; places: Destination[] };

/** The writes before the first fault, against the places with marks. Counters were learned from those very writes. */
export function referenceTallies(audit: Audit): Tally[] {
  const { reference } = audit;
  if (reference === null) return [];
  return audit.requestsIn(reference).map((request) => {
    const destinations = request.destinations.filter(({ counter }) => counter === null);
    return new Tally(audit, { ...request, destinations }, reference);
  });
}

export function unfaultedIn(tally: Tally): Unfaulted[] {
  const { acknowledged } = tally;
  // Work that was still in progress may have been hit by the first fault.
  const passedOver = (write: TalliedWrite, places: Destination[]): Destination[] =>
    places.filter((place) =>
      acknowledged.some((later) => later.serial > write.serial && tally.hadArrived(later, place)),
    );
  const find = (how: Unfaulted['how'], placesOf: (write: TalliedWrite) => Destination[]): Unfaulted => ({
    how,
    writes: acknowledged.filter((write) => placesOf(write).length > 0),
    places: [...new Set(acknowledged.flatMap(placesOf))],
  });
  return [
    find('missing', (write) => passedOver(write, write.missing)),
    find('stuck', (write) => passedOver(write, stuckPlacesOf([write]))),
    // The first write may also create what the others are added to.
    find('repeated', (write) =>
      write === acknowledged[0] ? [] : write.surplus.filter((place) => tally.hadArrived(write, place)),
    ),
  ].filter(({ writes }) => writes.length > 0);
}
