/** Names that tell places apart. */

export type Named = { city: string; region: string; country: string };

/** "city, country", or "city, region" if the country has several cities of that name. Both work as search terms. */
export function qualifiedName({ city, region, country }: Named, places: readonly Named[]): string {
  const isAmbiguous = places.some(
    (other) => other.city === city && other.country === country && other.region !== region,
  );
  return [city, isAmbiguous ? region : country].filter(Boolean).join(', ');
}

/** The city alone, unless another of `places` has its name. */
export function shortName(place: Named, places: readonly Named[]): string {
  return places.some((other) => other !== place && other.city === place.city)
    ? qualifiedName(place, places)
    : place.city;
}
