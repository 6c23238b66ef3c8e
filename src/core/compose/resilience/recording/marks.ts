/** Each copy of a write carries a *mark*, which makes its text unique: a prefix and a serial number of fixed width. */
export const markOf = (prefix: string, serial: number): string => prefix + String(serial).padStart(5, '0');
