/**
 * Decides what happens to the cluster or open Compose project on quit. Does not prompt after a signal, or when nothing
 * would be lost.
 */
import type { InputOf } from '#contract/contract.ts';
import { type ClusterSnapshot, isDown } from '#core/shared/state/cluster-snapshot.ts';
import type { ProjectInfo } from '#core/shared/services/project.ts';
import type { DesktopTranslate } from './desktop-texts.ts';

/**
 * Why the application is quitting. `ask`: the user quit or closed the last window, and may be prompted. `signal`: the
 * process got a signal, so no prompt is possible. `remove`, `keep`: the user has already chosen.
 */
export type QuitIntent = 'ask' | 'signal' | 'remove' | 'keep';
/**
 * What to do on quit. `keepAs` is the name under which to keep the cluster's data: null deletes the data, and undefined
 * means that the user did not decide, so any data is kept. `project` says whether to `leave` a project running or
 * restore the state in which Orrery found it (`as-before`).
 */
export type QuitDisposition = { keepAs: string | null | undefined; project: InputOf<'projects.close'>['then'] };
/** What the quit dialog asks about: an unnamed cluster, or a project. The user replies with `keep` or `remove`. */
export type QuitQuestion = { keepAs: string; nodes: number } | { project: ProjectInfo };
export type QuitChoice = { do: 'ask'; question: QuitQuestion } | ({ do: 'close' } & QuitDisposition);

/** The quit dialog's buttons in order; null is Cancel. The first is the default, so it must not delete anything. */
export const QUIT_BUTTONS = ['keep', 'remove', null] as const;

/**
 * Decides whether to prompt the user and, if not, how to close. `suggested` is the name offered for keeping an unnamed
 * cluster.
 */
export function chooseQuit(intent: QuitIntent, snapshot: ClusterSnapshot, suggested: string): QuitChoice {
  const { phase, name, nodes, project } = snapshot;
  const close = (keepAs: QuitDisposition['keepAs']): QuitChoice => ({ do: 'close', keepAs, project: 'as-before' });
  // Without a choice by the user, any cluster data is kept, and a project returns to its earlier state.
  const closeByDefault = close(undefined);
  const isActive = phase === 'running' || phase === 'starting';
  if (!isActive) return closeByDefault;
  if (project !== null) {
    // Here `keep` means leaving the project running. A cluster may have been running before the project was opened. The
    // user has made no choice about that cluster's data, so `keepAs` stays undefined.
    if (intent === 'keep') return { do: 'close', keepAs: undefined, project: 'leave' };
    // `before` is the project's state before Orrery opened it.
    const wasStartedByOrrery = project.before !== 'running';
    return intent === 'ask' && wasStartedByOrrery ? { do: 'ask', question: { project } } : closeByDefault;
  }
  if (intent === 'remove') return close(null);
  // A named cluster keeps its data under its name, so there is nothing to ask.
  if (name !== null) return close(name);
  if (intent === 'ask')
    return { do: 'ask', question: { keepAs: suggested, nodes: nodes.filter((node) => !isDown(node)).length } };
  return intent === 'keep' ? close(suggested) : closeByDefault;
}

/** Labels of the `keep` and `remove` choices in the quit dialog and in the tray menu. */
export function quitLabels(
  about: { keepAs: string } | { project: ProjectInfo },
  t: DesktopTranslate,
): Record<'keep' | 'remove', string> {
  if ('keepAs' in about) return { keep: t('quitKeep', { name: about.keepAs }), remove: t('quitRemove') };
  const { name, before } = about.project;
  return { keep: t('quitLeave', { name }), remove: t(before === 'stopped' ? 'quitStop' : 'quitDown', { name }) };
}

type QuitPorts = {
  /** Asks a user who is clicking through a sandbox to close its tabs; false when they cancel. */
  mayReturnPorts(): Promise<boolean>;
  /** Applies `chooseQuit` to the current cluster snapshot. */
  choose(intent: QuitIntent): Promise<QuitChoice>;
  /** Asks the user; null when they cancel. */
  ask(question: QuitQuestion): Promise<'remove' | 'keep' | null>;
  /** Shuts down everything that must not outlive the panel; may reject. */
  close(disposition: QuitDisposition): Promise<void>;
  onFailure(error: unknown): void;
  exit(code: number): void;
};

/**
 * State machine for quitting: asks what to do with the cluster or project, then removes or keeps it.
 *
 *   running ─ quit asked → asking ─ cancelled → running
 *                            └ answered → closing ─ closed → (the process ends)
 *                                            └ quit asked again: ignored
 *
 * Once closed, quit events are no longer intercepted, so that an update installer can quit the application itself.
 */
export function createQuitSequence(ports: QuitPorts) {
  let state: 'running' | 'asking' | 'closing' | 'closed' = 'running';
  const decide = async (intent: QuitIntent): Promise<QuitDisposition | null> => {
    const choice = await ports.choose(intent);
    if (choice.do === 'close') return { keepAs: choice.keepAs, project: choice.project };
    const reply = await ports.ask(choice.question);
    return reply === null ? null : decide(reply);
  };
  const run = async (intent: QuitIntent): Promise<void> => {
    const disposition = intent === 'signal' || (await ports.mayReturnPorts()) ? await decide(intent) : null;
    // While the dialog was open, a signal may have started the shutdown already.
    if (state !== 'asking') return;
    state = disposition === null ? 'running' : 'closing';
    if (disposition === null) return;
    await ports.close(disposition);
    state = 'closed';
    ports.exit(0);
  };
  const quit = (intent: QuitIntent): void => {
    // While the dialog is open, ignore a second `ask`. A signal or an explicit choice overrides the dialog.
    const isRepeatedAsk = state === 'asking' && intent === 'ask';
    if (isRepeatedAsk || state === 'closing' || state === 'closed') return;
    state = 'asking';
    run(intent).catch((error: unknown) => {
      ports.onFailure(error);
      ports.exit(1);
    });
  };
  return {
    /** Starts quitting; prompts only for `ask`. */
    quit,
    /** A listener for `before-quit`: defers the quit until shutdown is complete, then exits. */
    beforeQuit(event: { preventDefault(): void }) {
      if (state === 'closed') return;
      event.preventDefault();
      quit('ask');
    },
  };
}
