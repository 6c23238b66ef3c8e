/** Detail panel for one record: its value, replicas and editor. */
import { Button, CloseButton, SegmentedControl } from '@mantine/core';
import { useEffect, useMemo, useState } from 'react';
import { exactJson, parseExactJson } from '#containers/cluster/algorithms/exact-json.ts';
import { VALUE_BYTES_MAX } from '#containers/cluster/protocol/record-limits.ts';
import type { InputOf } from '#contract/contract.ts';
import type { RecordContent } from '#contract/inputs.ts';
import { withLineEndsOf } from '#core/cluster/records/line-ends.ts';
import { base64Of, bytesOf, hexRows, isJsonType, textOf } from '#core/cluster/records/value-text.ts';
import { formatElapsed, formatBytes } from '#core/shared/format.ts';
import { getClient } from '../../shared/bridge.ts';
import { failureText } from '../../shared/messages/describe-error.ts';
import { t } from '../messages/i18n.ts';
import { OpenFile } from '../../shared/parts/buttons.tsx';
import { fireAndForget, onFormSubmit } from '../../shared/event-handlers.ts';
import { useNowMs } from '../../shared/stores/clock-store.ts';
import { PropertyList } from '../../shared/ui/PropertyList.tsx';
import { TextArea, TextBox, CheckboxField } from '../../shared/ui/fields.tsx';
import { Section } from '../../shared/ui/layout.tsx';
import { useVisibleRows } from '../../shared/ui/visible-rows.ts';
import { Replicas } from './Replicas.tsx';
import { recordsChanged } from './record-writes.ts';

/** The record shown in the detail panel. A null key opens the editor for a new record. */
export type RecordSelection = { key: string | null };

type Props = { shown: RecordSelection; onShow: (shown: RecordSelection) => void; onClose: () => void };

export function RecordPanel({ shown: { key }, onShow, onClose }: Props) {
  const title = key === null ? t('records.new') : t('record.detail', { key });
  return (
    <Section title={title} fill aside={<CloseButton size="sm" aria-label={t('action.close')} onClick={onClose} />}>
      <div className="pad scroll" tabIndex={0} role="group" aria-label={title}>
        {key === null ? (
          <RecordEditor record={null} onDone={(newKey) => onShow({ key: newKey })} onCancel={onClose} />
        ) : (
          <StoredRecord name={key} />
        )}
      </div>
    </Section>
  );
}

function StoredRecord({ name }: { name: string }) {
  /** The loaded record: undefined while loading, null if it does not exist, or an error message if the read failed. */
  const [record, setRecord] = useState<RecordContent | string | null>();
  const [isEditing, setEditing] = useState(false);
  const [reloadCount, setReloadCount] = useState(0);
  const reload = (): void => setReloadCount((previous) => previous + 1);
  useEffect(() => {
    let isCurrent = true;
    const read = getClient()
      .call('records.read', { key: name })
      .catch((error: unknown) => failureText(error, 'headnode'));
    fireAndForget(read.then((result) => isCurrent && setRecord(result)));
    return () => {
      isCurrent = false;
    };
  }, [name, reloadCount]);
  const reloadButton = <Button onClick={reload}>{t('record.reload')}</Button>;
  if (record === undefined) return <p className="dim">{t('request.busy')}</p>;
  if (record === null || typeof record === 'string') {
    return (
      <>
        <p role="alert" className={record === null ? 'dim' : undefined}>
          {record ?? t('record.gone')}
        </p>
        {reloadButton}
      </>
    );
  }
  const onSaved = (): void => {
    setEditing(false);
    reload();
  };
  return (
    <div className="stack">
      <RecordProperties record={record} />
      {isEditing ? (
        <RecordEditor key={record.version} record={record} onDone={onSaved} onCancel={() => setEditing(false)} />
      ) : (
        <>
          <ValueView record={record} />
          <div className="row">
            <Button onClick={() => setEditing(true)}>{t('scenario.edit')}</Button>
            {reloadButton}
          </div>
        </>
      )}
      <Replicas subject={{ key: name }} nodes={record.replicas} />
    </div>
  );
}

function RecordProperties({ record: { version, contentType, updatedAt, valueBase64 } }: { record: RecordContent }) {
  const nowMs = useNowMs(1_000);
  return (
    <PropertyList
      properties={[
        [t('field.version'), version],
        [t('field.size'), formatBytes(bytesOf(valueBase64).length)],
        [t('records.type'), contentType],
        [t('field.updated'), t('age.ago', { age: formatElapsed(nowMs - Date.parse(updatedAt)) })],
      ]}
    />
  );
}

type EditorProps = {
  /** The record to edit, or null to create one. */
  record: RecordContent | null;
  onDone: (key: string) => void;
  onCancel: () => void;
};
type BinaryValue = { name: string; bytes: Uint8Array };
type WriteError = { tone: 'error' | 'unknown'; text: string };

/** Record editor, with optional compare-and-set on the version that was read. */
function RecordEditor({ record, onDone, onCancel }: EditorProps) {
  const [key, setKey] = useState(record?.key ?? '');
  const [type, setType] = useState(record?.contentType ?? 'text/plain; charset=utf-8');
  const [file, setFile] = useState<BinaryValue | null>(() => binaryOf(record));
  const [original] = useState(() => (record === null ? '' : (textOf(bytesOf(record.valueBase64)) ?? '')));
  const [typed, setTyped] = useState(original);
  // A text area normalises line endings, so restore those of the stored value.
  const text = typed === original ? original : withLineEndsOf(original, typed);
  const [isConditional, setConditional] = useState(true);
  const [busy, setBusy] = useState(false);
  const [writeError, setWriteError] = useState<WriteError | null>(null);
  // Trim a typed key: surrounding whitespace would create a different record that looks the same.
  const recordKey = record?.key ?? key.trim();
  const write = async (): Promise<void> => {
    setBusy(true);
    const value = file === null ? { value: text } : { value: base64Of(file.bytes), encoding: 'base64' as const };
    // A conditional write requires the version that was read or, for a new record, that the key is still unused.
    const ifVersion = isConditional ? (record?.version ?? 'absent') : null;
    setWriteError(await tryWrite({ key: recordKey, ...value, contentType: type, ifVersion }, () => onDone(recordKey)));
    setBusy(false);
  };
  const size = file?.bytes.length ?? new TextEncoder().encode(text).length;
  return (
    <form
      className="stack"
      aria-label={record === null ? t('records.new') : t('scenario.edit')}
      onSubmit={onFormSubmit(() => fireAndForget(write()))}
    >
      {record === null && <TextBox label={t('record.key')} value={key} onChange={setKey} mono />}
      <TextBox label={t('record.content-type')} value={type} onChange={setType} mono />
      <Value file={file} text={typed} onText={setTyped} />
      <CheckboxField
        label={record === null ? t('record.only-new') : t('record.only-if', { version: record.version })}
        checked={isConditional}
        onChange={setConditional}
      />
      <p className="outcome" role="status" data-tone={writeError?.tone}>
        {size > VALUE_BYTES_MAX
          ? t('record.too-large', { bytes: formatBytes(size), limit: formatBytes(VALUE_BYTES_MAX) })
          : writeError?.text}
      </p>
      <div className="row">
        <Button variant="filled" type="submit" loading={busy} disabled={recordKey === '' || size > VALUE_BYTES_MAX}>
          {t('record.write')}
        </Button>
        <OpenFile onOpen={(chosen) => fireAndForget(readBytes(chosen).then(setFile))}>{t('record.from-file')}</OpenFile>
        <Button onClick={onCancel}>{t('action.cancel')}</Button>
      </div>
    </form>
  );
}

type ValueProps = { file: BinaryValue | null; text: string; onText: (text: string) => void };

function Value({ file, text, onText }: ValueProps) {
  if (file !== null) {
    return <p className="mono">{t('record.file', { name: file.name, bytes: formatBytes(file.bytes.length) })}</p>;
  }
  return (
    <TextArea
      label={t('record.value')}
      value={text}
      onChange={onText}
      minRows={6}
      maxRows={16}
      spellCheck={false}
      styles={{ input: { fontFamily: 'var(--font-mono)', fontSize: 12 } }}
    />
  );
}

/** Writes a record. Resolves to null on success, otherwise to the error. */
async function tryWrite(write: InputOf<'records.put'>, done: () => void): Promise<WriteError | null> {
  try {
    const response = await getClient().call('records.put', write);
    recordsChanged();
    if (response.outcome !== 'ok') return { tone: response.outcome, text: response.answer };
    done();
    return null;
  } catch (error) {
    return { tone: 'error', text: failureText(error, 'Orrery') };
  }
}

async function readBytes(file: File): Promise<BinaryValue> {
  return { name: file.name, bytes: new Uint8Array(await file.arrayBuffer()) };
}

/** Returns the record's bytes if its value is binary, otherwise null. Binary values can be replaced but not edited. */
function binaryOf(record: RecordContent | null): BinaryValue | null {
  if (record === null) return null;
  const bytes = bytesOf(record.valueBase64);
  return textOf(bytes) === null ? { name: record.contentType, bytes } : null;
}

type ValueFormat = 'text' | 'json' | 'hex';

/** Shows a value as text, pretty-printed JSON or hex. */
function ValueView({ record: { valueBase64, contentType } }: { record: RecordContent }) {
  const bytes = useMemo(() => bytesOf(valueBase64), [valueBase64]);
  const text = useMemo(() => textOf(bytes), [bytes]);
  const json = useMemo(() => (text === null ? null : prettyJson(text)), [text]);
  const [selectedFormat, setSelectedFormat] = useState<ValueFormat | null>(null);
  const format = selectedFormat ?? defaultFormatOf(contentType, text, json);
  const lines = useMemo(() => linesOf(format, bytes, text, json), [format, bytes, text, json]);
  return (
    <div className="stack">
      <SegmentedControl
        aria-label={t('record.view')}
        value={format}
        onChange={setSelectedFormat}
        data={(['text', 'json', 'hex'] as const).map((value) => ({
          value,
          label: t(`record.as-${value}`),
          disabled: (value === 'text' && text === null) || (value === 'json' && json === null),
        }))}
      />
      {bytes.length === 0 ? (
        <p className="dim">{t('record.empty-value')}</p>
      ) : (
        <LongText label={t('record.value')} lines={lines} />
      )}
    </div>
  );
}

/** `text` is null for a binary value, and `json` is null if the value cannot be shown as JSON. */
function defaultFormatOf(contentType: string, text: string | null, json: string | null): ValueFormat {
  if (text === null) return 'hex';
  return json !== null && isJsonType(contentType) ? 'json' : 'text';
}

function linesOf(format: ValueFormat, bytes: Uint8Array, text: string | null, json: string | null): string[] {
  if (format === 'hex' || text === null) return hexRows(bytes, 0, Math.ceil(bytes.length / 16));
  return (format === 'json' && json !== null ? json : text).split('\n');
}

/** Pretty-prints JSON; null if the text is not JSON or would not round-trip. */
function prettyJson(text: string): string | null {
  try {
    return exactJson(parseExactJson(text), 2);
  } catch {
    return null;
  }
}

const LINE_HEIGHT = 18;
/**
 * Maximum characters displayed per line. Longer lines are truncated, because a browser takes seconds to lay out a 256
 * KiB line.
 */
const LINE_LENGTH_MAX = 4_000;

/** Virtualised text view, since a value may have tens of thousands of lines. */
function LongText({ label, lines }: { label: string; lines: readonly string[] }) {
  const { first, end, before, scroller } = useVisibleRows(lines.length, LINE_HEIGHT);
  const shown = lines
    .slice(first, end)
    .map((line) => (line.length > LINE_LENGTH_MAX ? `${line.slice(0, LINE_LENGTH_MAX)}…` : line));
  return (
    <div {...scroller} className="code" tabIndex={0} role="group" aria-label={label}>
      <div style={{ height: lines.length * LINE_HEIGHT, paddingTop: before, boxSizing: 'border-box' }}>
        <pre data-testid="record-value">{shown.join('\n')}</pre>
      </div>
    </div>
  );
}
