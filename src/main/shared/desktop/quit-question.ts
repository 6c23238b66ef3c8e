/** Asks what to do with the cluster or project, in a native dialog that also works without a window. */
import { dialog } from 'electron';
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
  const [window] = panelWindows();
  const { response } = await (window ? dialog.showMessageBox(window, options) : dialog.showMessageBox(options));
  return QUIT_BUTTONS[response] ?? null;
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
