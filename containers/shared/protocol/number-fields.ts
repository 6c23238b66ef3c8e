/** Numbers that say something about another number of the same place, and count no writes themselves. */

/** A checksum of a column's values. It changes when a transfer between two rows leaves their sum as it is. */
export const fieldOfChecksum = (column: string): string => `(checksum ${column})`;
export const columnOfChecksum = (field: string | null): string | null =>
  /^\(checksum (.+)\)$/.exec(field ?? '')?.[1] ?? null;

/** Rises whenever the preparing steps of a write may have moved the number by an unknown amount. */
export const fieldOfSteps = (field: string | null): string => `(steps ${field ?? ''})`;

export const isAuxiliary = (field: string | null): boolean => /^\((?:checksum|steps) .*\)$/.test(field ?? '');
