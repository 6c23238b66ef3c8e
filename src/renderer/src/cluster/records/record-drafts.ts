/** Unsaved edits of records. They outlast a change of record or page, and a reload. Each belongs to its cluster. */
import { useStore } from 'zustand';
import { createJSONStorage, persist } from 'zustand/middleware';
import { createStore } from 'zustand/vanilla';
import type { RecordContent } from '#contract/inputs.ts';
import { bytesOf, textOf } from '#core/cluster/records/value-text.ts';
import { clusterStore, useCluster } from '../../shared/stores/cluster-store.ts';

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

type Entry = { cluster: string | null; id: string; draft: Draft };

const currentCluster = (): string | null => clusterStore.getState().snapshot.cluster;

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
  store.getState().drafts.find((entry) => entry.id === id && entry.cluster === currentCluster())?.draft;

/** Null removes the draft. */
export function setDraft(id: string, draft: Draft | null): void {
  const cluster = currentCluster();
  const others = store.getState().drafts.filter((entry) => entry.id !== id || entry.cluster !== cluster);
  store.setState({ drafts: draft === null ? others : [...others, { cluster, id, draft }] });
}

/** Ends an edit in which nothing was changed, so that the record is shown as it is now when it is opened again. */
export function dropUnedited(id: string): void {
  const draft = getDraft(id);
  if (draft !== undefined && !isEdited(draft)) setDraft(id, null);
}

function useEntries(): Entry[] {
  const cluster = useCluster((snapshot) => snapshot.cluster);
  return useStore(store, ({ drafts }) => drafts).filter((entry) => entry.cluster === cluster);
}

export const useDraft = (id: string): Draft | undefined => useEntries().find((entry) => entry.id === id)?.draft;

export function useUnsavedIds(): string[] {
  return useEntries().flatMap(({ id, draft }) => (isEdited(draft) ? id : []));
}
