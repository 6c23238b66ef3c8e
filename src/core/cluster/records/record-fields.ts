/** The columns and JSON fields that an import recognises by name. */

/** Keyed by the name in lower case, without spaces or punctuation. */
const FIELDS = {
  key: 'key',
  value: 'value',
  valuebase64: 'valueBase64',
  contenttype: 'contentType',
  encoding: 'encoding',
  checksum: 'checksum',
  version: 'version',
  updatedat: 'updatedAt',
  size: 'size',
  replicas: 'replicas',
} as const;
export type Field = (typeof FIELDS)[keyof typeof FIELDS];

export function fieldOf(name: string): Field | null {
  const normalised = name.toLowerCase().replaceAll(/[^\p{L}\p{N}]/gu, '');
  return Object.hasOwn(FIELDS, normalised) ? FIELDS[normalised as keyof typeof FIELDS] : null;
}

export const isValueField = (field: Field | null): boolean => field === 'value' || field === 'valueBase64';

export function namesKeyAndValue(names: readonly string[]): boolean {
  const fields = names.map(fieldOf);
  return fields.includes('key') && fields.some(isValueField);
}
