/** App-level dialogs: stop cluster, open project, keyboard shortcuts. */
import { Button, Group, Kbd, Text } from '@mantine/core';
import { useWindowEvent } from '@mantine/hooks';
import { CLUSTER_NAME } from '#contract/names.ts';
import type { ProjectInfo } from '#core/shared/services/project.ts';
import { closeProject, stopCluster } from '../../shared/actions.ts';
import { t, type MessageKey } from '../../shared/messages/i18n.ts';
import { isDialogOver } from '../../shared/parts/dialog-keys.ts';
import { ClusterStopWarning, OpenProject } from '../../compose/project/OpenProject.tsx';
import { onceTabsAreClosed } from '../../compose/resilience/copy/LentPorts.tsx';
import { useKeepName } from '../../shared/parts/use-keep-name.ts';
import { fireAndForget } from '../../shared/event-handlers.ts';
import { useRunningTest } from '../../shared/parts/RunningTest.tsx';
import { closeDialog, openKeysDialog, useNavigation, type ProjectOffer } from '../../shared/stores/navigation-store.ts';
import { useHasCluster, useCluster } from '../../shared/stores/cluster-store.ts';
import { PropertyList } from '../../shared/ui/PropertyList.tsx';
import { TextBox } from '../../shared/ui/fields.tsx';
import { Dialog } from '../../shared/ui/layout.tsx';

/** Confirms stopping the cluster or closing the open Compose project. */
export function StopDialog() {
  const opened = useNavigation(({ dialog }) => dialog === 'stop');
  const project = useCluster((snapshot) => snapshot.project);
  const title = project === null ? t('action.stop-cluster') : t('projects.close-title', { name: project.name });
  return (
    <Dialog opened={opened} onClose={closeDialog} title={title} size={project === null ? 460 : 'md'}>
      {project === null ? <StopCluster /> : <CloseProject project={project} />}
    </Dialog>
  );
}

/** Dialog body that lets the user delete the cluster's data or keep it under a name. */
function StopCluster() {
  const savedName = useCluster((snapshot) => snapshot.name);
  const [name, setName] = useKeepName();
  const valid = CLUSTER_NAME.test(name);
  const stop = (keepAs: string | null): void => {
    closeDialog();
    fireAndForget(stopCluster(keepAs));
  };
  return (
    <>
      <Text size="sm">{savedName ? t('stop.named', { name: savedName }) : t('stop.text')}</Text>
      <TextBox
        mt="md"
        label={t('stop.name')}
        description={t('stop.name-rule')}
        value={name}
        error={name !== '' && !valid}
        onChange={setName}
      />
      <Group mt="lg" gap="sm" justify="flex-end">
        <Button onClick={closeDialog}>{t('action.cancel')}</Button>
        <Button color="red" variant="outline" onClick={() => stop(null)}>
          {t('stop.all')}
        </Button>
        <Button variant="filled" data-autofocus disabled={!valid} onClick={() => stop(name)}>
          {t('stop.keep')}
        </Button>
      </Group>
    </>
  );
}

/** Props of the default button, which must be non-destructive because Enter triggers it. */
const DEFAULT_BUTTON = { variant: 'filled', 'data-autofocus': true };

/** Dialog body for closing a project. `before` is the state of the project's containers before Orrery opened it. */
function CloseProject({ project: { name, before, copy } }: { project: ProjectInfo }) {
  const isTesting = useRunningTest() !== undefined;
  const choose = (action: Parameters<typeof closeProject>[0]): void => {
    closeDialog();
    onceTabsAreClosed(() => closeProject(action));
  };
  return (
    <>
      <Text size="sm">
        {copy === undefined ? t(`projects.close-text.${before}`) : t('projects.close-text.copy', { name })}{' '}
        {before !== 'stopped' && t('projects.volumes-stay')} {isTesting && t('projects.stops-test')}
      </Text>
      <Group mt="lg" gap="sm" justify="flex-end">
        <Button onClick={closeDialog}>{t('action.cancel')}</Button>
        {before !== 'stopped' && (
          <Button color="red" variant="outline" onClick={() => choose('down')}>
            {t('projects.down')}
          </Button>
        )}
        <Button {...(before !== 'stopped' && DEFAULT_BUTTON)} onClick={() => choose('leave')}>
          {t('projects.leave')}
        </Button>
        {before === 'stopped' && (
          <Button {...DEFAULT_BUTTON} onClick={() => choose('as-before')}>
            {t('projects.stop')}
          </Button>
        )}
      </Group>
    </>
  );
}

/**
 * Dialog that opens a Compose project from a dropped folder, a deep link or a typed path. Opening the project stops any
 * running cluster.
 */
export function OpenProjectDialog() {
  const open = useNavigation(({ dialog }) => dialog === 'open-project');
  const offer = useNavigation((state) => state.offer);
  const hasCluster = useHasCluster();
  const project = useCluster((snapshot) => snapshot.project);
  // An open project must be closed before another can be opened.
  const openedProject = hasCluster ? project : null;
  return (
    <Dialog opened={open} onClose={closeDialog} title={t('projects.open-title')} size={560}>
      <div className="stack">
        {openedProject === null && <p className="dim">{t('projects.path-hint')}</p>}
        <Offer offer={offer} />
        {openedProject !== null && <p>{t('projects.close-first', { name: openedProject.name })}</p>}
        {openedProject === null && <ClusterStopWarning />}
        {openedProject === null && <OpenProject key={offer.path} path={offer.path} onOpen={closeDialog} />}
      </div>
    </Dialog>
  );
}

/**
 * Explains where the path came from. Warns about a deep link, which is untrusted. For a file dropped into a browser,
 * only the name is known.
 */
function Offer({ offer }: { offer: ProjectOffer }) {
  if (offer.from === 'person') return null;
  if (offer.from === 'browser') return <p>{t('projects.by-browser', { name: offer.name })}</p>;
  return (
    <div className="alert" role="alert" data-tone="retry">
      {t('projects.by-link', { folder: offer.path })}
    </div>
  );
}

const KEYS: readonly [keys: string, does: MessageKey][] = [
  ['Ctrl K / ⌘ K', 'keys.find'],
  ['← ↑ → ↓', 'keys.walk'],
  ['Enter', 'keys.select'],
  ['Shift Enter', 'keys.add'],
  ['E', 'keys.edge'],
  ['A', 'action.select-all.all'],
  ['K', 'keys.kill'],
  ['R', 'keys.respawn'],
  ['F', 'keys.break'],
  ['Ctrl Z / ⌘ Z', 'keys.undo'],
  ['Esc', 'keys.close'],
  ['?', 'keys.keys'],
];

function openByKey(event: KeyboardEvent): void {
  const isTyping = event.target instanceof Element && event.target.closest('input, textarea, .xterm') !== null;
  if (event.key === '?' && !isTyping && !event.ctrlKey && !event.metaKey && !isDialogOver(event.target))
    openKeysDialog();
}

/** Lists the keyboard shortcuts; opened with `?`. */
export function KeysDialog() {
  const opened = useNavigation(({ dialog }) => dialog === 'keys');
  useWindowEvent('keydown', openByKey);
  return (
    <Dialog opened={opened} onClose={closeDialog} title={t('keys.title')} size={420}>
      <PropertyList
        properties={KEYS.map(([keys, description]) => [
          t(description),
          <Kbd key={keys} size="xs">
            {keys}
          </Kbd>,
        ])}
      />
    </Dialog>
  );
}
