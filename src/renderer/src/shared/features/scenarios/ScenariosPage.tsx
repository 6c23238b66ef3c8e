/** Scenarios page: the list is on the left, and the selected lesson or the editor is on the right. */
import { Button, Group, Text } from '@mantine/core';
import { ensureString } from 'ensure-string';
import { useEffect, useState } from 'react';
import { CLUSTER_NAME } from '#contract/names.ts';
import { lessonTextIn } from '#core/shared/scenario/lesson-result.ts';
import type { Reach } from '#core/shared/scenario/reach.ts';
import { SCENARIO_BYTES_MAX } from '#core/shared/scenario/read-scenario.ts';
import { lengthMs } from '#core/shared/scenario/schedule.ts';
import { formatElapsed } from '#core/shared/format.ts';
import { useRunningTest } from '../../parts/RunningTest.tsx';
import { pathOf } from '../../bridge.ts';
import { t } from '../../messages/i18n.ts';
import { OpenFile } from '../../parts/buttons.tsx';
import { useKeepName } from '../../parts/use-keep-name.ts';
import { fireAndForget } from '../../event-handlers.ts';
import { useIsLive } from '../../player/playback.ts';
import { startRecording, useRecorder } from '../../player/recorder.ts';
import { useCluster } from '../../stores/cluster-store.ts';
import { useSettings } from '../../stores/settings-store.ts';
import { TextBox } from '../../ui/fields.tsx';
import { Dialog, EmptyState, Page } from '../../ui/layout.tsx';
import { Editor } from './Editor.tsx';
import { Lesson, Presentation } from './Lesson.tsx';
import { LESSON_TEMPLATE } from './lesson-template.ts';
import { recordScenario, refreshScenarios, saveNewScenario } from './own-scenarios.ts';
import { ScenarioRun } from './ScenarioRun.tsx';
import {
  cancelStart,
  choose,
  confirmStart,
  followScenarios,
  nameIn,
  show,
  shownScenario,
  tooLargeScenario,
  useScenarios,
  useStateOf,
  type ShownScenario,
} from './scenarios-store.ts';

export function ScenariosPage() {
  const isLive = useIsLive();
  useEffect(() => {
    if (!isLive) return;
    followScenarios();
    const refresh = (): void => fireAndForget(refreshScenarios());
    refresh();
    window.addEventListener('focus', refresh);
    return () => window.removeEventListener('focus', refresh);
  }, [isLive]);
  const chosen = useScenarios(({ listed, chosen: id }) => listed.find((entry) => entry.id === id) ?? null);
  const isEditing = useScenarios((scenarios) => scenarios.isEditing);
  const state = useStateOf(chosen?.id ?? null);
  if (!isLive)
    return (
      <Page title={t('page.scenarios')} text={t('scenario.text')}>
        <EmptyState title={t('playback.title')} text={t('scenario.in-recording')} />
      </Page>
    );
  return (
    <Page title={t('page.scenarios')} text={t('scenario.text')} aside={<FileActions />}>
      <div className="sided">
        <ScenarioList />
        <div tabIndex={0} role="group" aria-label={t('page.scenarios')}>
          {chosen !== null &&
            (isEditing || chosen.scenario === null ? (
              <Editor shown={chosen} />
            ) : (
              <Lesson key={chosen.id} shown={chosen} />
            ))}
          {!isEditing && state !== null && <ScenarioRun state={state} />}
        </div>
      </div>
      <Presentation />
      <StartDialog />
    </Page>
  );
}

function FileActions() {
  const isRunning = useCluster(({ phase }) => phase === 'running');
  const isRecording = useRecorder() !== null;
  return (
    <div className="row push">
      <Button variant="default" onClick={() => fireAndForget(saveNewScenario('scenario', LESSON_TEMPLATE))}>
        {t('scenario.create')}
      </Button>
      <OpenFile variant="default" accept=".yaml,.yml" onOpen={(file) => fireAndForget(openFile(file))}>
        {t('scenario.open-file')}
      </OpenFile>
      <Button
        variant="default"
        disabled={!isRunning}
        title={t('scenario.record-hint')}
        onClick={() => fireAndForget(recordScenario())}
      >
        {t('scenario.record')}
      </Button>
      <Button
        variant="default"
        disabled={!isRunning || isRecording}
        title={t('recorder.start-hint')}
        onClick={() => fireAndForget(startRecording())}
      >
        {t('recorder.start')}
      </Button>
    </div>
  );
}

async function openFile(file: File): Promise<void> {
  if (file.size > SCENARIO_BYTES_MAX) return show(tooLargeScenario(file.name));
  const text = ensureString(await file.arrayBuffer());
  show(shownScenario({ id: file.name, text, origin: 'file', path: pathOf(file) || null }));
}

function ScenarioList() {
  const { language } = useSettings();
  const listed = useScenarios((state) => state.listed);
  const groups = Map.groupBy(listed, ({ origin, scenario }) => {
    // `ready` scenarios are built in, and are grouped by their lesson's topic.
    if (origin !== 'ready') return t('scenario.own');
    return (scenario?.lesson && lessonTextIn(scenario.lesson, language).topic) ?? t('scenario.ready');
  });
  return (
    <nav className="section pad scroll choices" aria-label={t('scenario.list')}>
      {[...groups].map(([title, scenarios]) => (
        <section key={title}>
          <h2 className="hint">{title}</h2>
          <ul>
            {scenarios.map((shown) => (
              <ListedScenario key={shown.id} shown={shown} />
            ))}
          </ul>
        </section>
      ))}
    </nav>
  );
}

function ListedScenario({ shown: { id, scenario } }: { shown: ShownScenario }) {
  const { language } = useSettings();
  const isChosen = useScenarios((state) => state.chosen === id);
  return (
    <li>
      <button type="button" aria-pressed={isChosen} onClick={() => choose(id)}>
        <span>{scenario === null ? id : nameIn(scenario, language)}</span>
        {scenario !== null && (
          <span className="small dim" title={t('scenario.length')}>
            {formatElapsed(lengthMs(scenario))}
          </span>
        )}
      </button>
    </li>
  );
}

/** Consent dialog: lists what a scenario will open, contact and close before it runs. */
function StartDialog() {
  const { language } = useSettings();
  const pending = useScenarios(({ awaitingConsent }) => awaitingConsent);
  const scenario = pending?.shown.scenario ?? null;
  return (
    <Dialog
      opened={pending !== null}
      onClose={cancelStart}
      title={t('scenario.ask', { name: scenario === null ? '' : nameIn(scenario, language) })}
      size={520}
    >
      {pending !== null && <ConsentForm reach={pending.reach} />}
    </Dialog>
  );
}

/** `reach` is what the scenario touches: its Compose project, and the local and remote hosts that it calls. */
function ConsentForm({ reach }: { reach: Reach }) {
  const current = useCluster((snapshot) => snapshot);
  const isRunning = current.phase !== 'none' && current.phase !== 'stopped';
  const isOwnCluster = isRunning && current.project === null;
  const [name, setName] = useKeepName();
  const [typedHosts, setTypedHosts] = useState('');
  const hosts = reach.remote.map(({ hostname }) => hostname);
  const areHostsTyped = hosts.every((host) => typedHosts.split(/[\s,]+/).includes(host));
  const isValid = CLUSTER_NAME.test(name);
  // `keepAs` is the name under which to save the running cluster's data. Null deletes the data.
  const run = (keepAs: string | null) => () =>
    fireAndForget(
      confirmStart({
        closes: isRunning && current.cluster !== null ? { cluster: current.cluster, keepAs } : null,
        allowRemote: hosts,
      }),
    );
  return (
    <>
      <ScenarioEffects reach={reach} />
      {hosts.length > 0 && (
        <TextBox
          label={t('load.remote-type', { host: hosts.join(', ') })}
          value={typedHosts}
          onChange={setTypedHosts}
        />
      )}
      {isOwnCluster && (
        <TextBox
          mt="md"
          label={t('stop.name')}
          description={t('stop.name-rule')}
          value={name}
          error={!isValid}
          onChange={setName}
        />
      )}
      <Group mt="lg" gap="sm" justify="flex-end">
        <Button onClick={cancelStart}>{t('action.cancel')}</Button>
        {isOwnCluster && (
          <Button color="red" variant="outline" disabled={!areHostsTyped} onClick={run(null)}>
            {t('scenario.run-delete')}
          </Button>
        )}
        <Button
          variant="filled"
          data-autofocus
          disabled={!areHostsTyped || (isOwnCluster && !isValid)}
          onClick={run(isOwnCluster ? name : null)}
        >
          {t(isOwnCluster ? 'scenario.run-keep' : 'scenario.run')}
        </Button>
      </Group>
      {reach.project !== null && (
        <Text size="xs" c="dimmed" mt="sm">
          {t('scenario.trust')}
        </Text>
      )}
    </>
  );
}

/** Lists what the scenario will start, contact and close. */
function ScenarioEffects({ reach }: { reach: Reach }) {
  const current = useCluster((snapshot) => snapshot);
  const isTesting = useRunningTest() !== undefined;
  const isRunning = current.phase !== 'none' && current.phase !== 'stopped';
  return (
    <ul className="bullets">
      {reach.project !== null && <li>{t('scenario.opens-project', { project: reach.project })}</li>}
      {reach.local.map(({ host, requests }) => (
        <li key={host}>{t('scenario.reaches', { host, requests: requests.join(', ') })}</li>
      ))}
      {reach.remote.map(({ host, requests }) => (
        <li key={host}>{t('scenario.reaches-remote', { host, requests: requests.join(', ') })}</li>
      ))}
      {current.project !== null && isRunning && (
        <li>{t(`scenario.closes-project.${current.project.before}`, { name: current.project.name })}</li>
      )}
      {current.project?.copy !== undefined && <li>{t('scenario.closes-sandbox')}</li>}
      {current.project === null && isRunning && (
        <li>{t('scenario.closes-cluster', { nodes: current.nodes.length })}</li>
      )}
      {isRunning && isTesting && <li>{t('projects.stops-test')}</li>}
    </ul>
  );
}
