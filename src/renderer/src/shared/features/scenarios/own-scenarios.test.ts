import { afterEach, expect, test, vi } from 'vitest';
import { OrreryError } from '#protocol/errors.ts';
import type { Client } from '#contract/contract.ts';
import { replaceClient } from '../../bridge.ts';
import { undoLastDeletion } from '../../undo.ts';
import { change, duplicate, refreshScenarios, remove } from './own-scenarios.ts';
import { predict, scenariosStore, shownScenario } from './scenarios-store.ts';

const before = scenariosStore.getState();
afterEach(() => scenariosStore.setState(before, true));

function storeFiles(files: Map<string, string>): Map<string, string> {
  const call = vi.fn(async (method: string, input?: { id: string; text: string; replaces: string | null }) => {
    const { id = '', text = '', replaces } = input ?? {};
    const stored = files.get(id);
    if (method === 'scenarios.keep' && stored !== undefined && stored !== replaces) throw new OrreryError('conflict');
    if (method === 'scenarios.keep') files.set(id, text);
    if (method === 'scenarios.remove' && files.delete(id)) return stored;
    return method === 'scenarios.list' ? [...files].map(([id, text]) => ({ id, text, isOwn: true })) : null;
  });
  replaceClient({ call } as unknown as Client);
  return files;
}

const draft = shownScenario({ id: 'mine.yaml', text: 'rate: ', origin: 'own', path: null });

test('a duplicate does not overwrite a scenario that another window has just saved', async () => {
  const files = storeFiles(new Map([['split-2.yaml', 'what somebody wrote in the other window']]));
  const ready = shownScenario({ id: 'split.yaml', text: 'scenario: 1', origin: 'ready', path: null });
  scenariosStore.setState({ listed: [ready] });
  await duplicate(ready);
  expect([...files.keys()]).toEqual(['split-2.yaml', 'split-3.yaml']);
  expect(files.get('split-2.yaml')).toMatch('other window');
});

test('a deleted scenario is restored, without overwriting one that has taken its name', async () => {
  const files = storeFiles(new Map([[draft.id, draft.text]]));
  scenariosStore.setState({ listed: [draft] });
  await remove(draft);
  expect(files.size).toBe(0);
  files.set(draft.id, 'newer');
  await undoLastDeletion();
  expect(Object.fromEntries(files)).toEqual({ 'mine.yaml': 'newer', 'mine-2.yaml': draft.text });
});

test('an edit keeps the editor open, and drops the prediction for the old text', async () => {
  storeFiles(new Map());
  scenariosStore.setState({ listed: [draft] });
  predict(draft.id, 1);
  await change(draft, 'rate: 1');
  const { isEditing, predictions } = scenariosStore.getState();
  expect({ isEditing, predictions }).toEqual({ isEditing: true, predictions: {} });
});

test('edits of a scenario that was changed elsewhere go into one new file', async () => {
  const files = storeFiles(new Map([[draft.id, 'from the other window']]));
  scenariosStore.setState({ listed: [draft], chosen: draft.id });
  await Promise.all(['rate: 1', 'rate: 12', 'rate: 123'].map((text) => change(draft, text)));
  expect(Object.fromEntries(files)).toEqual({ 'mine.yaml': 'from the other window', 'mine-2.yaml': 'rate: 123' });
  const { listed, chosen } = scenariosStore.getState();
  expect([chosen, listed.map(({ text }) => text)]).toEqual(['mine-2.yaml', ['from the other window', 'rate: 123']]);
});

test('a refresh shows what another window has saved, and the next edit builds on it', async () => {
  const files = storeFiles(new Map([[draft.id, 'rate: 5']]));
  scenariosStore.setState({ listed: [draft] });
  await refreshScenarios();
  expect(scenariosStore.getState().listed).toMatchObject([{ text: 'rate: 5' }]);
  await change(draft, 'rate: 50');
  expect(Object.fromEntries(files)).toEqual({ 'mine.yaml': 'rate: 50' });
});

test('undoing a deletion brings back what the file had, not what this window showed', async () => {
  const files = storeFiles(new Map([[draft.id, 'from the other window']]));
  scenariosStore.setState({ listed: [draft] });
  await remove(draft);
  await undoLastDeletion();
  expect(Object.fromEntries(files)).toEqual({ 'mine.yaml': 'from the other window' });
});
