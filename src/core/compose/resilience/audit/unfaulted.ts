/** What went wrong with the writes before the first fault. Pure. */
import type { Audit } from './audit.ts';
import type { Destination } from './destinations.ts';
import type { TalliedWrite } from './outcome.ts';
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

export function unfaultedIn({ acknowledged }: Tally): Unfaulted[] {
  const find = (how: Unfaulted['how'], placesOf: (write: TalliedWrite) => Destination[]): Unfaulted => ({
    how,
    writes: acknowledged.filter((write) => placesOf(write).length > 0),
    places: [...new Set(acknowledged.flatMap(placesOf))],
  });
  return [
    find('missing', ({ missing }) => missing),
    find('stuck', ({ stuck }) => stuck.map(({ destination }) => destination)),
    // The first write may also create what the others are added to.
    find('repeated', (write) => (write === acknowledged[0] ? [] : write.surplus)),
  ].filter(({ writes }) => writes.length > 0);
}
