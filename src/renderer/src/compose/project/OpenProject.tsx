/** Form that opens a Compose project by folder, or from the projects that already have containers. */
import { Autocomplete, Button } from '@mantine/core';
import { useEffect, useState } from 'react';
import type { DiscoveredProject } from '#contract/contract.ts';
import { t } from '../messages/i18n.ts';
import { fireAndForget, onFormSubmit } from '../../shared/event-handlers.ts';
import { getClient, hasDesktop } from '../../shared/bridge.ts';
import { callPanel, openProject } from '../../shared/actions.ts';
import { useCluster, useHasCluster } from '../../shared/stores/cluster-store.ts';
import { TextBox } from '../../shared/ui/fields.tsx';
import { EXAMPLE_TESTS, openExampleTest, type ExampleTest } from '../resilience/setup/example.ts';

type OpenProjectProps = {
  /** Initial value of the path input. */
  path?: string;
  onOpen?: () => void;
  /** Called once the project runs. Until then, Topology shows its start. */
  onOpened?: () => void;
};

/** Props of a button that looks like a link. */
const LINK = { variant: 'subtle', px: 4 };

type ExamplesProps = { isDisabled: boolean; onChoose(folder: string): void; onTest(example: ExampleTest): void };

function Examples({ isDisabled, onChoose, onTest }: ExamplesProps) {
  const [names = [], setNames] = useState<string[]>();
  useEffect(() => fireAndForget(callPanel('projects.examples', undefined).then(setNames)), []);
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
  const phase = useCluster((snapshot) => snapshot.phase);
  const [path, setPath] = useState(initialPath);
  const [projects, setProjects] = useState<DiscoveredProject[]>([]);
  const [profiles, setProfiles] = useState('');
  const [busy, setBusy] = useState(false);
  useEffect(() => {
    // If the call fails, as when Docker is unavailable, show an empty list instead of an error.
    const none = (): DiscoveredProject[] => [];
    fireAndForget(getClient().call('projects.list', undefined).catch(none).then(setProjects));
  }, [phase]);
  const begin = (opening: () => Promise<unknown>): void => {
    setBusy(true);
    onOpen();
    fireAndForget(opening().finally(() => setBusy(false)));
  };
  const open = (request: Parameters<typeof openProject>[0]): void =>
    begin(async () => (await openProject(request)) && onOpened?.());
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
      <Examples
        isDisabled={busy}
        onChoose={(folder) => open({ path: folder })}
        onTest={(example) => begin(() => openExampleTest(example))}
      />
      <RunningProjects projects={projects} isDisabled={busy} onChoose={(name) => open({ name })} />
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
    <div className="row">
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
