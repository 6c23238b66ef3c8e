/** Form that opens a Compose project by folder, or from the projects that already have containers. */
import { Autocomplete, Button } from '@mantine/core';
import { useHover } from '@mantine/hooks';
import { useState } from 'react';
import type { DiscoveredProject } from '#contract/contract.ts';
import { t } from '../messages/i18n.ts';
import { fireAndForget, onFormSubmit } from '../../shared/event-handlers.ts';
import { getClient, hasDesktop } from '../../shared/bridge.ts';
import { callPanel, openProject } from '../../shared/actions.ts';
import { failureText } from '../../shared/messages/describe-error.ts';
import { useFetched } from '../../shared/parts/use-fetched.ts';
import { useCluster, useHasCluster } from '../../shared/stores/cluster-store.ts';
import { TextBox } from '../../shared/ui/fields.tsx';
import { EXAMPLE_TESTS, openExampleTest, type ExampleTest } from '../resilience/setup/example.ts';

type OpenProjectProps = {
  /** Initial value of the path input. */
  path?: string;
  /** Called once the project has been found. Until then, the form shows a failure itself. */
  onOpen?: () => void;
  /** Called once the project runs. Until then, Topology shows its start. */
  onOpened?: () => void;
};

/** Props of a button that looks like a link. */
const LINK = { variant: 'subtle', px: 4 };

/** Reserves one row, so that a centred form stays in place when the first project starts. */
const RUNNING_ROW = { minHeight: 30 };
/** Projects start and stop outside Orrery, so no journal event announces them. */
const PROJECTS_POLL = { pollMs: () => 2_000, keepsPrevious: true };

const listExamples = () => getClient().call('projects.examples', undefined);
/** Without Docker there is no project to list, which is not an error. */
const listProjects = () =>
  getClient()
    .call('projects.list', undefined)
    .catch((): DiscoveredProject[] => []);

type ExamplesProps = { isDisabled: boolean; onChoose(folder: string): void; onTest(example: ExampleTest): void };

function Examples({ isDisabled, onChoose, onTest }: ExamplesProps) {
  const { value: names = [] } = useFetched(listExamples);
  const choose = (name: string): void =>
    fireAndForget(callPanel('projects.example-folder', { name }).then((folder) => folder && onChoose(folder)));
  if (names.length === 0) return null;
  return (
    <>
      {EXAMPLE_TESTS.filter(({ name }) => names.includes(name)).map((example) => (
        <div key={example.name} className="row">
          <Button disabled={isDisabled} onClick={() => onTest(example)}>
            {t(`resilience.example.${example.name}`)}
          </Button>
          <span className="dim">{t('resilience.example-hint', { name: example.name })}</span>
        </div>
      ))}
      <div className="row" role="group" aria-label={t('projects.examples')}>
        <span className="dim">{t('projects.examples')}</span>
        {names.map((name) => (
          <Button key={name} {...LINK} disabled={isDisabled} onClick={() => choose(name)}>
            {name}
          </Button>
        ))}
      </div>
    </>
  );
}

export function OpenProject({ path: initialPath = '', onOpen = () => undefined, onOpened }: OpenProjectProps) {
  const [path, setPath] = useState(initialPath);
  // The list is held under the pointer: a click must not open a project that has just moved there.
  const { ref: runningRef, hovered } = useHover<HTMLDivElement>();
  const { value: projects = [] } = useFetched(hovered ? null : listProjects, PROJECTS_POLL);
  const [profiles, setProfiles] = useState('');
  const [busy, setBusy] = useState(false);
  const [failure, setFailure] = useState<{ path: string; text: string } | null>(null);
  const begin = (opening: () => Promise<unknown>): void => {
    setBusy(true);
    setFailure(null);
    fireAndForget(opening().finally(() => setBusy(false)));
  };
  const onRejected = (error: unknown): void => setFailure({ path, text: failureText(error, 'Orrery') });
  const open = (request: Parameters<typeof openProject>[0]): void =>
    begin(async () => (await openProject(request, { onAccepted: onOpen, onRejected })) && onOpened?.());
  const test = (example: ExampleTest): void => {
    onOpen();
    begin(() => openExampleTest(example));
  };
  const folders = [...new Set(projects.map(({ folder }) => folder).filter((folder) => folder !== null))];
  return (
    <>
      <form
        className="stack"
        aria-label={t('projects.title')}
        onSubmit={onFormSubmit(() => open({ path: path.trim(), profiles: profiles.split(/[\s,]+/).filter(Boolean) }))}
      >
        <Autocomplete
          label={t('projects.path')}
          placeholder="compose.yaml"
          value={path}
          onChange={setPath}
          error={failure?.path === path && failure.text}
          errorProps={{ role: 'alert' }}
          data={folders}
          openOnFocus={false}
          spellCheck={false}
        />
        <TextBox label={t('projects.profiles')} value={profiles} onChange={setProfiles} />
        <div className="row">
          <Button type="submit" loading={busy} disabled={path.trim() === ''}>
            {t('projects.open')}
          </Button>
          {hasDesktop() && (
            <Button
              onClick={() =>
                fireAndForget(callPanel('host.choose-folder', undefined).then((folder) => folder && setPath(folder)))
              }
            >
              {t('projects.choose')}
            </Button>
          )}
        </div>
      </form>
      <Examples isDisabled={busy} onChoose={(folder) => open({ path: folder })} onTest={test} />
      <div ref={runningRef} style={RUNNING_ROW}>
        <RunningProjects projects={projects} isDisabled={busy} onChoose={(name) => open({ name })} />
      </div>
    </>
  );
}

/** Warns that opening a project stops the running cluster, if there is one. */
export function ClusterStopWarning() {
  const name = useCluster((snapshot) => snapshot.name);
  if (!useHasCluster()) return null;
  return <p>{t('projects.ends-cluster', { name: name ?? '', kept: name === null ? 'no' : 'yes' })}</p>;
}

type RunningProps = { projects: readonly DiscoveredProject[]; isDisabled: boolean; onChoose(name: string): void };

function RunningProjects({ projects, isDisabled, onChoose }: RunningProps) {
  const active = projects.filter(({ running }) => running > 0);
  if (active.length === 0) return null;
  return (
    <div className="row" role="group" aria-label={t('projects.running-now')}>
      <span className="dim">{t('projects.running-now')}</span>
      {active.map(({ name, running, containers }) => {
        const status = t('projects.running', { name, running, containers });
        return (
          <Button
            key={name}
            {...LINK}
            title={status}
            aria-label={status}
            disabled={isDisabled}
            onClick={() => onChoose(name)}
          >
            {name}
          </Button>
        );
      })}
    </div>
  );
}
