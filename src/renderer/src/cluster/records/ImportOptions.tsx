/** The controls that say how an imported file is read. */
import { NativeSelect } from '@mantine/core';
import type { CsvLayout, CsvRow } from '#core/cluster/records/csv-table.ts';
import { SEPARATORS, type Separator } from '#core/shared/input/csv-layout.ts';
import type { ColumnChoice } from '#core/cluster/records/import-columns.ts';
import type { ImportTable } from '#core/cluster/records/import-table.ts';
import { t } from '../messages/i18n.ts';

type ChoiceProps<T> = {
  label: string;
  options: readonly (readonly [value: T, label: string])[];
  value: T;
  onChange: (value: T) => void;
};

/** Options are identified by position, because a column's name can be any text. */
function Choice<T>({ label, options, value, onChange }: ChoiceProps<T>) {
  return (
    <NativeSelect
      size="xs"
      label={label}
      data={options.map(([, text], at) => ({ value: String(at), label: text }))}
      value={String(options.findIndex(([option]) => option === value))}
      onChange={({ currentTarget }) => {
        const option = options[currentTarget.selectedIndex];
        if (option !== undefined) onChange(option[0]);
      }}
    />
  );
}

type ColumnProps = { table: ImportTable; choice: ColumnChoice; onChange: (choice: ColumnChoice) => void };

export function ColumnFields({ table, choice, onChange }: ColumnProps) {
  const columns = table.columns.map((name) => [name, name] as const);
  return (
    <>
      <Choice
        label={t('import.key-column')}
        options={columns}
        value={choice.key}
        onChange={(key) => onChange({ ...choice, key })}
      />
      <Choice<string | null>
        label={t('import.value-column')}
        options={[...columns, [null, t('import.whole-row')]]}
        value={choice.value}
        onChange={(value) => onChange({ ...choice, value })}
      />
      <Choice<string | null>
        label={t('import.type-column')}
        options={[[null, t('import.no-column')], ...columns]}
        value={choice.contentType}
        onChange={(contentType) => onChange({ ...choice, contentType })}
      />
    </>
  );
}

const ENCODINGS = [
  'utf-8',
  'utf-16le',
  'utf-16be',
  'windows-1252',
  'windows-1250',
  'windows-1251',
  'windows-1253',
  'windows-1254',
  'windows-1255',
  'windows-1256',
  'windows-1257',
  'windows-1258',
  'windows-874',
  'shift_jis',
  'euc-jp',
  'gb18030',
  'big5',
  'euc-kr',
  'koi8-r',
  'macintosh',
];

type EncodingProps = { encoding?: string; onChange: (decoding: { encoding?: string }) => void };

export function EncodingField({ encoding, onChange }: EncodingProps) {
  return (
    <Choice
      label={t('import.encoding')}
      options={[[undefined, t('import.encoding-default')], ...ENCODINGS.map((name) => [name, name] as const)]}
      value={encoding}
      onChange={(chosen) => onChange(chosen === undefined ? {} : { encoding: chosen })}
    />
  );
}

const SEPARATOR_NAMES = { ',': 'comma', ';': 'semicolon', '\t': 'tab', '|': 'bar' } as const;

const LINE_SAMPLE_LENGTH = 24;

/** `head` has the rows that could be the header. */
type LayoutProps = {
  layout: Partial<CsvLayout>;
  head: readonly CsvRow[];
  onChange: (change: Partial<CsvLayout>) => void;
};

export function LayoutFields({ layout, head, onChange }: LayoutProps) {
  const lines = head.map(({ line, cells }) => {
    const text = cells.filter(Boolean).join(', ').slice(0, LINE_SAMPLE_LENGTH);
    return [line, t('import.header-line', { line, text })] as const;
  });
  return (
    <>
      <Choice<Separator>
        label={t('import.separator')}
        options={SEPARATORS.map((separator) => [separator, t(`import.separator.${SEPARATOR_NAMES[separator]}`)])}
        value={layout.separator ?? ','}
        onChange={(separator) => onChange({ separator })}
      />
      <Choice<number | null>
        label={t('import.header')}
        options={[[null, t('import.no-header')], ...lines]}
        value={layout.headerLine ?? null}
        onChange={(headerLine) => onChange({ headerLine })}
      />
    </>
  );
}
