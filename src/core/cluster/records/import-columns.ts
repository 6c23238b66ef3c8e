/** Maps the columns of an imported table to the fields of a record. */
import { exactJson } from '#algorithms/exact-json.ts';
import type { Cells, ImportTable } from './import-table.ts';
import { fieldOf, isValueField, namesKeyAndValue, type Field } from './record-fields.ts';
import { ENCODINGS } from './record-file.ts';

/** Names of columns. A null `value` stores the whole row as JSON; a null `contentType` uses the value's default. */
export type ColumnChoice = { key: string; value: string | null; contentType: string | null };
export type Fields = Partial<Record<Field, unknown>>;

/** The columns that have an export's names, or else the first ones. */
export function defaultColumns({ columns }: ImportTable): ColumnChoice {
  const value =
    columns.find((name) => fieldOf(name) === 'value') ?? columns.find((name) => isValueField(fieldOf(name)));
  const key = columns.find((name) => fieldOf(name) === 'key') ?? columns.find((name) => name !== value) ?? '';
  const others = columns.filter((name) => name !== key);
  return {
    key,
    // Of several further columns, none is dropped unless the user says so.
    value: value ?? (others.length === 1 ? (others[0] ?? null) : null),
    contentType: value === undefined ? null : (columns.find((name) => fieldOf(name) === 'contentType') ?? null),
  };
}

/** Any table may have a column named "encoding", such as one about files. */
function hasExportEncodings({ columns, rows }: ImportTable): boolean {
  const name = columns.find((column) => fieldOf(column) === 'encoding');
  const isKnown = (cell: unknown): boolean => ENCODINGS.some((known) => known === String(cell).trim().toLowerCase());
  return name !== undefined && rows.some(({ cells }) => isKnown(cells[name]));
}

/** The field that each column fills. Columns that are absent from it are ignored. */
export function fieldsByColumn(table: ImportTable, choice: ColumnChoice): Map<string, Field> {
  const fields = new Map<string, Field>();
  // The encoding and the checksum describe an export's value, and no other column.
  if (choice.value !== null && isValueField(fieldOf(choice.value))) {
    const isRecordIntact = fieldOf(choice.key) === 'key';
    const hasEncodings = hasExportEncodings(table);
    const isExport = hasEncodings || namesKeyAndValue(table.columns);
    for (const name of table.columns) {
      const field = fieldOf(name);
      const isReplaced =
        (!isRecordIntact && (field === 'key' || field === 'checksum')) ||
        (field === 'contentType' && fieldOf(choice.contentType ?? '') !== 'contentType');
      const isUsersOwn =
        field === 'encoding' ? !hasEncodings : !isExport && !isValueField(field) && field !== 'contentType';
      if (field !== null && !isReplaced && !isUsersOwn) fields.set(name, field);
    }
  } else if (choice.value !== null) fields.set(choice.value, 'value');
  return fields;
}

export function fieldsOf(cells: Cells, choice: ColumnChoice, byColumn: ReadonlyMap<string, Field>): Fields {
  const fields: Fields = {};
  for (const [name, cell] of Object.entries(cells)) {
    const field = byColumn.get(name);
    if (field !== undefined) fields[field] = cell;
  }
  const has = (name: string | null): name is string => name !== null && Object.hasOwn(cells, name);
  // A chosen column wins over another that has the same meaning.
  if (has(choice.key)) fields.key = asKey(cells[choice.key]);
  if (has(choice.value)) fields[byColumn.get(choice.value) ?? 'value'] = cells[choice.value];
  if (has(choice.contentType)) fields.contentType = cells[choice.contentType];
  if (choice.value === null) fields.value = cells;
  return fields;
}

/** An id in JSON is often a number. */
function asKey(cell: unknown): unknown {
  const json = exactJson(cell);
  return /^-?\d/.test(json) ? json : cell;
}
