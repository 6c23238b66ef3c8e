/** Unsaved edits of records. They outlast a change of record or page, and a reload. */
import { useStore } from 'zustand';
import { createJSONStorage, persist } from 'zustand/middleware';
import { createStore } from 'zustand/vanilla';
import type { RecordContent } from '#contract/inputs.ts';
import { bytesOf, textOf } from '#core/cluster/records/value-text.ts';

/** A binary value can be replaced, but not edited. */
export type DraftContent = {
  key: string;
  contentType: string;
  text: string;
  file: { name: string; base64: string } | null;
};

/** `version` is the one that the edit began with; null for a new record. */
export type Draft = { version: number | null; original: DraftContent; edited: DraftContent; isConditional: boolean };

/** The id of a draft is its record's key, which is never empty. */
export const NEW_RECORD = '';

type Entry = { id: string; draft: Draft };

const store = createStore(
  persist<{ drafts: readonly Entry[] }>(() => ({ drafts: [] }), {
    name: 'orrery.record-drafts',
    storage: createJSONStorage(() => sessionStorage),
  }),
);

export function draftOf(record: RecordContent | null): Draft {
  const { key = '', contentType = 'text/plain; charset=utf-8', valueBase64 = '', version = null } = record ?? {};
  const text = textOf(bytesOf(valueBase64));
  const file = text === null ? { name: contentType, base64: valueBase64 } : null;
  const original = { key, contentType, text: text ?? '', file };
  return { version, original, edited: original, isConditional: true };
}

export function isEdited({ original, edited }: Draft): boolean {
  return JSON.stringify(original) !== JSON.stringify(edited);
}

export const getDraft = (id: string): Draft | undefined =>
  store.getState().drafts.find((entry) => entry.id === id)?.draft;

/** Null removes the draft. */
export function setDraft(id: string, draft: Draft | null): void {
  const others = store.getState().drafts.filter((entry) => entry.id !== id);
  store.setState({ drafts: draft === null ? others : [...others, { id, draft }] });
}

/** Ends an edit in which nothing was changed, so that the record is shown as it is now when it is opened again. */
export function dropUnedited(id: string): void {
  const draft = getDraft(id);
  if (draft !== undefined && !isEdited(draft)) setDraft(id, null);
}

export const useDraft = (id: string): Draft | undefined => useStore(store, () => getDraft(id));

export function useUnsavedIds(): string[] {
  return useStore(store, ({ drafts }) => drafts).flatMap(({ id, draft }) => (isEdited(draft) ? id : []));
}
