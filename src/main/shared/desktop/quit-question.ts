/** Asks what to do with the cluster or project, in a native dialog that also works without a window. */
import { dialog, type MessageBoxOptions } from 'electron';
import type { ProjectInfo } from '#core/shared/services/project.ts';
import { panelWindows } from './guide-window.ts';
import { QUIT_BUTTONS, quitLabels, type QuitQuestion } from './quit-choice.ts';
import type { DesktopTranslate } from './desktop-texts.ts';

/** Shows the quit dialog and returns the user's choice, or null if the user cancels. */
export async function askQuit(question: QuitQuestion, t: DesktopTranslate): Promise<'remove' | 'keep' | null> {
  const labels = quitLabels(question, t);
  const options = {
    type: 'question' as const,
    ...('project' in question ? aboutProject(question.project, t) : aboutCluster(question, t)),
    buttons: QUIT_BUTTONS.map((button) => (button === null ? t('cancel') : labels[button])),
    defaultId: 0,
    cancelId: QUIT_BUTTONS.indexOf(null),
  };
  return QUIT_BUTTONS[await show(options)] ?? null;
}

/** Resolves with whether the user has closed their tabs of these addresses, if there are any. */
export async function askToCloseTabs(addresses: readonly string[], t: DesktopTranslate): Promise<boolean> {
  if (addresses.length === 0) return true;
  const texts = { message: t('quitTabsTitle'), detail: t('quitTabsText', { addresses: addresses.join(', ') }) };
  return (
    (await show({ type: 'warning', ...texts, buttons: [t('cancel'), t('quit')], defaultId: 0, cancelId: 0 })) === 1
  );
}

async function show(options: MessageBoxOptions): Promise<number> {
  const [window] = panelWindows();
  return (await (window ? dialog.showMessageBox(window, options) : dialog.showMessageBox(options))).response;
}

const aboutCluster = ({ keepAs, nodes }: { keepAs: string; nodes: number }, t: DesktopTranslate) => ({
  message: t('quitTitle'),
  detail: t('quitText', { nodes, name: keepAs }),
});

/** `before` is the project's state before Orrery started it: its containers were either stopped or absent. */
const aboutProject = ({ name, before }: ProjectInfo, t: DesktopTranslate) => ({
  message: t('quitProjectTitle', { name }),
  detail: t(before === 'stopped' ? 'quitStoppedText' : 'quitAbsentText', { name }),
});
