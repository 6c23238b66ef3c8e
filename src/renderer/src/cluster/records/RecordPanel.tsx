/** Detail panel for one record: its value, replicas and editor. */
import { Button, CloseButton, SegmentedControl } from '@mantine/core';
import { useEffect, useMemo, useState } from 'react';
import { exactJson, parseExactJson } from '#algorithms/exact-json.ts';
import type { RecordContent } from '#contract/inputs.ts';
import { bytesOf, hexRows, isJsonType, textOf } from '#core/cluster/records/value-text.ts';
import { formatElapsed, formatBytes } from '#core/shared/format.ts';
import { failureText } from '../../shared/messages/describe-error.ts';
import { t } from '../messages/i18n.ts';
import { useNowMs } from '../../shared/stores/clock-store.ts';
import { PropertyList } from '../../shared/ui/PropertyList.tsx';
import { Section } from '../../shared/ui/layout.tsx';
import { useVisibleRows } from '../../shared/ui/visible-rows.ts';
import { RecordEditor } from './RecordEditor.tsx';
import { Replicas } from './Replicas.tsx';
import { draftOf, dropUnedited, NEW_RECORD, setDraft, useDraft } from './record-drafts.ts';
import { useRecord } from './use-records.ts';

/** `id` is the record's key, or `NEW_RECORD`. */
type Props = { id: string; onShow: (id: string) => void; onClose: () => void };

export function RecordPanel({ id, onShow, onClose }: Props) {
  const title = id === NEW_RECORD ? t('records.new') : t('record.detail', { key: id });
  const draft = useDraft(id);
  useEffect(() => () => dropUnedited(id), [id]);
  return (
    <Section title={title} fill aside={<CloseButton size="sm" aria-label={t('action.close')} onClick={onClose} />}>
      <div className="pad scroll" tabIndex={0} role="group" aria-label={title}>
        {id === NEW_RECORD ? (
          <RecordEditor id={id} draft={draft ?? draftOf(null)} onWritten={onShow} onCancel={onClose} />
        ) : (
          <StoredRecord name={id} />
        )}
      </div>
    </Section>
  );
}

function StoredRecord({ name }: { name: string }) {
  const { value: record, error, refresh } = useRecord(name);
  const draft = useDraft(name);
  return (
    <div className="stack">
      {record && <RecordProperties record={record} />}
      {record === null && <p role="alert">{t('record.gone')}</p>}
      {record === undefined && error === null && <p className="dim">{t('request.busy')}</p>}
      {draft && <RecordEditor id={name} draft={draft} onWritten={refresh} onCancel={refresh} />}
      {record && !draft && (
        <>
          <ValueView record={record} />
          <div className="row">
            <Button onClick={() => setDraft(name, draftOf(record))}>{t('scenario.edit')}</Button>
          </div>
        </>
      )}
      {record && draft && record.version !== draft.version && (
        <>
          <h3>{t('record.written-since', { version: record.version })}</h3>
          <ValueView record={record} />
        </>
      )}
      {error && (
        <p className="outcome" role="alert" data-tone="error">
          {failureText(error, 'headnode')}
        </p>
      )}
      {record && <Replicas record={record} />}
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
