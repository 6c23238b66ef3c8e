/** Saves and deletes the user's own scenarios. Other windows and editors may change the same files. */
import { toOrreryError } from '#protocol/errors.ts';
import { callPanel, notify, withErrorNotice } from '../../actions.ts';
import { getClient } from '../../bridge.ts';
import { t } from '../../messages/i18n.ts';
import { clusterStore } from '../../stores/cluster-store.ts';
import { deleteWithUndo } from '../../undo.ts';
import {
  folderOf,
  followScenarios,
  forgetAnswers,
  pathIn,
  scenariosStore,
  show,
  showList,
  shownScenario,
  untilListed,
  type ShownScenario,
} from './scenarios-store.ts';

const STEM_LENGTH_MAX = 90;

let lastTurn: Promise<unknown> = Promise.resolve();

/** Each save names the text of the one before it, and a list must not be older than a save. */
function inTurn<Result>(work: () => Promise<Result>): Promise<Result> {
  const turn = lastTurn.then(work);
  lastTurn = turn.catch(() => undefined);
  return turn;
}

const listedAs = (id: string): ShownScenario | undefined =>
  scenariosStore.getState().listed.find((shown) => shown.id === id);

const update = (id: string, next: (shown: ShownScenario) => ShownScenario): void =>
  scenariosStore.setState(({ listed }) => ({ listed: listed.map((shown) => (shown.id === id ? next(shown) : shown)) }));

const stemOf = (id: string): string => id.replace(/(-\d+)?\.ya?ml$/, '');

const reloadList = async (): Promise<void> => showList(await getClient().call('scenarios.list', undefined));

/** Shows what other windows have saved. A failure leaves the list as it is. */
export const refreshScenarios = (): Promise<void> => inTurn(reloadList).catch(() => undefined);

/** Generates a scenario from the actions taken on the running system, and opens it in the editor. */
export async function recordScenario(): Promise<void> {
  const text = await callPanel('scenarios.record', undefined);
  if (text !== undefined) await saveNewScenario('recorded', text);
}

/**
 * Saves `text` as a new scenario and opens it in the editor. Its relative paths resolve against the open project's
 * folder.
 */
export async function saveNewScenario(stem: string, text: string): Promise<void> {
  followScenarios();
  // If the first list arrived after the save, it would overwrite the new entry.
  await untilListed();
  await withErrorNotice(() => saveAs(stem, text, clusterStore.getState().snapshot.project?.folder ?? null));
}

export const duplicate = (shown: ShownScenario): Promise<void> =>
  withErrorNotice(() => saveAs(stemOf(shown.id), shown.text, folderOf(shown)));

/** Saves `text` under an unused name and opens it in the editor. */
const saveAs = (stem: string, text: string, folder: string | null): Promise<void> =>
  inTurn(async () => {
    const id = await create(stem, text, folder);
    show(shownScenario({ id, text, origin: 'own', path: pathIn(folder, id) }), true);
  });

/** Returns the new file's name. `folder` is stored too, so that a relative project path still resolves after a reload. */
async function create(stem: string, text: string, folder: string | null): Promise<string> {
  const id = await freeId(stem);
  await getClient().call('scenarios.keep', { id, text, replaces: null, ...(folder !== null && { folder }) });
  return id;
}

/** Applies an edit, and saves it if the scenario is the user's own. */
export async function change({ id, origin }: ShownScenario, text: string): Promise<void> {
  forgetAnswers(id);
  update(id, (shown) => shownScenario({ ...shown, text }));
  // An invalid draft opens in the editor by itself, and must stay there once it is valid.
  scenariosStore.setState({ isEditing: true });
  if (origin === 'own') await withErrorNotice(() => inTurn(() => save(id)));
}

async function save(id: string): Promise<void> {
  const shown = listedAs(id);
  if (shown === undefined || shown.text === shown.saved) return;
  const { text, saved = null } = shown;
  try {
    await getClient().call('scenarios.keep', { id, text, replaces: saved });
    update(id, (latest) => ({ ...latest, saved: text }));
  } catch (error) {
    if (toOrreryError(error).code !== 'conflict') throw error;
    await saveBeside(shown);
  }
}

/** Keeps both versions: the file stays as it was saved elsewhere, and the editor continues in a new one. */
async function saveBeside(shown: ShownScenario): Promise<void> {
  const { id, text } = shown;
  const folder = folderOf(shown);
  const copy = await create(stemOf(id), text, folder);
  // The user may have typed meanwhile.
  update(id, (latest) => shownScenario({ ...latest, id: copy, path: pathIn(folder, copy), saved: text }));
  scenariosStore.setState(({ chosen }) => ({ chosen: chosen === id ? copy : chosen }));
  notify({ color: 'yellow', message: t('scenario.saved-beside', { id, copy }), autoClose: false });
  await save(copy);
  await reloadList();
}

/** Deletes one of the user's own scenarios. */
export async function remove(shown: ShownScenario): Promise<void> {
  const { id } = shown;
  const folder = folderOf(shown);
  const deleteFile = async () => {
    const text = (await inTurn(() => getClient().call('scenarios.remove', { id }))) ?? shown.text;
    // If a new scenario has taken the name meanwhile, this one comes back under another.
    return () => saveAs(id.replace(/\.ya?ml$/, ''), text, folder);
  };
  if (!(await deleteWithUndo({ name: id, remove: deleteFile }))) return;
  scenariosStore.setState(({ listed }) => {
    const remaining = listed.filter((entry) => entry.id !== id);
    return { listed: remaining, chosen: remaining[0]?.id ?? null, isEditing: false };
  });
}

/** Finds an unused ID, also among the scenarios that another window has just saved. */
async function freeId(name: string): Promise<string> {
  // An opened file may have any name, such as `Lesson (1)`, and an ID may not.
  const stem =
    name
      .match(/[\p{L}\p{N}][\p{L}\p{N}._-]*/gu)
      ?.join(' ')
      .slice(0, STEM_LENGTH_MAX) ?? 'scenario';
  const stored = await getClient().call('scenarios.list', undefined);
  const taken = new Set([...stored, ...scenariosStore.getState().listed].map(({ id }) => id));
  for (let number = 1; ; number += 1) {
    const id = `${stem}${number === 1 ? '' : `-${number}`}.yaml`;
    if (!taken.has(id)) return id;
  }
}
