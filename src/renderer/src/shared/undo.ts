/**
 * Deletions that can be undone, the newest first. A notification offers the newest; the top bar and Ctrl+Z reach all.
 * Both have fixed places, so a deletion moves nothing but what was deleted.
 */
import { Button, Text } from '@mantine/core';
import { notifications } from '@mantine/notifications';
import { createElement } from 'react';
import { useStore } from 'zustand';
import { createStore } from 'zustand/vanilla';
import { notify, withErrorNotice } from './actions.ts';
import { fireAndForget } from './event-handlers.ts';
import { t } from './messages/i18n.ts';
import { clusterStore } from './stores/cluster-store.ts';

/** Bounds the memory that deleted contents take. */
const DELETIONS_KEPT = 100;
const NOTICE_MS = 10_000;

/** Brings a deleted item back. It must reject rather than overwrite an item that has taken its place. */
type Restore = () => Promise<unknown>;

type DeletionRequest = {
  /** The item, as the user knows it: a key, or a name. */
  name: string;
  /** Set if the item is stored in the running cluster. It is then never restored into another. */
  isInCluster?: boolean;
  remove(): Promise<Restore>;
};

/** `run` is the cluster's run that held the item; undefined if Orrery itself held it. */
type Deletion = { name: string; run: string | null | undefined; restore: Restore };

const undoStore = createStore<{ deletions: readonly Deletion[] }>(() => ({ deletions: [] }));

const keepOnly = (isKept: (deletion: Deletion) => boolean): void =>
  undoStore.setState(({ deletions }) => ({ deletions: deletions.filter(isKept) }));

clusterStore.subscribe(({ snapshot }, before) => {
  if (snapshot.run !== before.snapshot.run) keepOnly(({ run }) => run === undefined || run === snapshot.run);
});

/** Deletes an item and offers to undo that. On failure, shows the error and resolves to false. */
export async function deleteWithUndo({ name, isInCluster = false, remove }: DeletionRequest): Promise<boolean> {
  const run = isInCluster ? clusterStore.getState().snapshot.run : undefined;
  const restore = await withErrorNotice(remove);
  if (restore === undefined) return false;
  const deletion = { name, run, restore };
  undoStore.setState(({ deletions }) => ({ deletions: [deletion, ...deletions].slice(0, DELETIONS_KEPT) }));
  const button = createElement(Button<'button'>, { onClick: () => fireAndForget(undo(deletion)) }, t('undo.do'));
  const text = createElement(Text<'span'>, { truncate: true, inherit: true, flex: 1 }, t('undo.deleted', { name }));
  notify({ message: createElement('div', { className: 'row between' }, text, button), autoClose: NOTICE_MS });
  return true;
}

async function undo(deletion: Deletion): Promise<void> {
  if (!undoStore.getState().deletions.includes(deletion)) return;
  keepOnly((other) => other !== deletion);
  notifications.clean();
  const isRestored = await withErrorNotice(() => deletion.restore().then(() => true));
  if (isRestored) notify({ color: 'teal', message: t('undo.restored', { name: deletion.name }) });
  // Keep it for another try, but last, so that an item that cannot be restored does not block the others.
  else undoStore.setState(({ deletions }) => ({ deletions: [...deletions, deletion] }));
}

export async function undoLastDeletion(): Promise<void> {
  const [last] = undoStore.getState().deletions;
  if (last !== undefined) await undo(last);
}

/** The name of the item that `undoLastDeletion` would restore. */
export const useLastDeleted = (): string | undefined => useStore(undoStore, ({ deletions }) => deletions[0]?.name);
