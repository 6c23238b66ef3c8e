/** Editor of a record, with optional compare-and-set on the version that was read. */
import { Button } from '@mantine/core';
import { useState } from 'react';
import { VALUE_BYTES_MAX } from '#containers/cluster/protocol/record-limits.ts';
import { OrreryError } from '#protocol/errors.ts';
import { withLineEndsOf } from '#core/cluster/records/line-ends.ts';
import { base64Of, bytesOf } from '#core/cluster/records/value-text.ts';
import { formatBytes } from '#core/shared/format.ts';
import { getClient } from '../../shared/bridge.ts';
import { fireAndForget, onFormSubmit } from '../../shared/event-handlers.ts';
import { failureText, requestFailureText } from '../../shared/messages/describe-error.ts';
import { OpenFile } from '../../shared/parts/buttons.tsx';
import { CheckboxField, TextArea, TextBox } from '../../shared/ui/fields.tsx';
import { deleteWithUndo } from '../../shared/undo.ts';
import { t } from '../messages/i18n.ts';
import { getDraft, isEdited, setDraft, type Draft, type DraftContent } from './record-drafts.ts';

type Props = { id: string; draft: Draft; onWritten: (key: string) => void; onCancel?: () => void };
type Problem = { tone: 'error' | 'unknown'; text: string };

export function RecordEditor({ id, draft, onWritten, onCancel }: Props) {
  const { version, edited, isConditional } = draft;
  const [busy, setBusy] = useState(false);
  const [problem, setProblem] = useState<Problem | null>(null);
  const edit = (change: Partial<DraftContent>): void => {
    // A successful write ends the draft, and would take later typing with it.
    if (busy) return;
    setProblem(null);
    setDraft(id, { ...draft, edited: { ...edited, ...change } });
  };
  const key = keyOf(draft);
  const write = async (): Promise<void> => {
    setBusy(true);
    const failure = await tryWrite(draft);
    setBusy(false);
    setProblem(failure);
    if (failure !== null) return;
    setDraft(id, null);
    onWritten(key);
  };
  const openFile = async (file: File): Promise<void> => {
    if (file.size > VALUE_BYTES_MAX) return setProblem(tooLarge(file.size));
    const base64 = base64Of(new Uint8Array(await file.arrayBuffer()));
    edit({ file: { name: file.name, base64 }, contentType: file.type || edited.contentType });
  };
  const cancel = (): void => {
    fireAndForget(discard(id, draft));
    onCancel?.();
  };
  const size = bytesOfDraft(draft).length;
  const shownProblem = size > VALUE_BYTES_MAX ? tooLarge(size) : problem;
  return (
    <form
      className="stack"
      aria-label={version === null ? t('records.new') : t('scenario.edit')}
      onSubmit={onFormSubmit(() => fireAndForget(write()))}
    >
      {version === null && (
        <TextBox label={t('record.key')} value={edited.key} onChange={(typed) => edit({ key: typed })} mono />
      )}
      <TextBox
        label={t('record.content-type')}
        value={edited.contentType}
        onChange={(contentType) => edit({ contentType })}
        mono
      />
      <Value content={edited} size={size} onText={(text) => edit({ text })} />
      <CheckboxField
        label={version === null ? t('record.only-new') : t('record.only-if', { version })}
        checked={isConditional}
        onChange={(checked) => setDraft(id, { ...draft, isConditional: checked })}
      />
      <div className="row">
        <Button variant="filled" type="submit" loading={busy} disabled={key === '' || size > VALUE_BYTES_MAX}>
          {t('record.write')}
        </Button>
        <OpenFile onOpen={(file) => fireAndForget(openFile(file))}>{t('record.from-file')}</OpenFile>
        {edited.file !== null && edited.file.base64 !== draft.original.file?.base64 && (
          <Button onClick={() => edit({ file: draft.original.file, contentType: draft.original.contentType })}>
            {t('record.drop-file')}
          </Button>
        )}
        <Button onClick={cancel}>{t('action.cancel')}</Button>
      </div>
      <p className="outcome" role="status" data-tone={shownProblem?.tone}>
        {shownProblem?.text}
      </p>
    </form>
  );
}

function Value({ content, size, onText }: { content: DraftContent; size: number; onText: (text: string) => void }) {
  if (content.file !== null) {
    return <p className="mono">{t('record.file', { name: content.file.name, bytes: formatBytes(size) })}</p>;
  }
  return (
    <TextArea
      label={t('record.value')}
      value={content.text}
      onChange={onText}
      minRows={6}
      maxRows={16}
      spellCheck={false}
      styles={{ input: { fontFamily: 'var(--font-mono)', fontSize: 12 } }}
    />
  );
}

/** A typed key is trimmed: spaces around it would create a different record that looks the same. */
const keyOf = ({ version, edited }: Draft): string => (version === null ? edited.key.trim() : edited.key);

function bytesOfDraft({ original, edited: { file, text } }: Draft): Uint8Array {
  if (file !== null) return bytesOf(file.base64);
  // A text area normalises line endings, so restore those of the stored value.
  return new TextEncoder().encode(text === original.text ? text : withLineEndsOf(original.text, text));
}

const tooLarge = (bytes: number): Problem => ({
  tone: 'error',
  text: t('record.too-large', { bytes: formatBytes(bytes), limit: formatBytes(VALUE_BYTES_MAX) }),
});

/** Resolves to null on success. */
async function tryWrite(draft: Draft): Promise<Problem | null> {
  try {
    const response = await getClient().call('records.put', {
      key: keyOf(draft),
      value: base64Of(bytesOfDraft(draft)),
      encoding: 'base64',
      contentType: draft.edited.contentType,
      ifVersion: draft.isConditional ? (draft.version ?? 'absent') : null,
    });
    if (response.outcome === 'ok') return null;
    const conflict = t(draft.version === null ? 'record.key-taken' : 'record.changed');
    return {
      tone: response.outcome,
      text: response.code === 'precondition-failed' ? conflict : requestFailureText(response),
    };
  } catch (error) {
    return { tone: 'error', text: failureText(error, 'Orrery') };
  }
}

/** Discarding changes can be undone like a deletion. */
async function discard(id: string, draft: Draft): Promise<void> {
  setDraft(id, null);
  if (!isEdited(draft)) return;
  const name = t('record.draft-name', { key: keyOf(draft) || t('records.new') });
  const restore = async (): Promise<void> => {
    const later = getDraft(id);
    if (later && isEdited(later)) throw new OrreryError('conflict', { reason: t('record.draft-exists') });
    setDraft(id, draft);
  };
  await deleteWithUndo({ name, remove: async () => restore });
}
