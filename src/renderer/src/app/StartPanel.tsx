/** Start screen, shown when nothing is running: start a cluster, open a project or play a recording. */
import { Button, NumberInput, Progress, Select } from '@mantine/core';
import { IconMovie, IconTerminal2, IconTopologyStar3 } from 'virtual:icons';
import { useState, type ReactNode } from 'react';
import { CLUSTER_NAME, DATANODES_MAX, ENGINES, WORKERS_MAX } from '#contract/names.ts';
import { DEFAULT_NODES } from '#core/shared/doctor/preflight.ts';
import { formatBytes } from '#core/shared/format.ts';
import { COURSES, PRESETS, type Course } from '#core/cluster/course/courses.ts';
import { describeLeftovers, startCluster } from '../shared/actions.ts';
import { getClient } from '../shared/bridge.ts';
import { useFetched } from '../shared/parts/use-fetched.ts';
import { t } from '../cluster/messages/i18n.ts';
import { playBundled, playFile } from '../shared/player/playback.ts';
import { openPage, useNavigation } from '../shared/stores/navigation-store.ts';
import { useCluster, useProgress } from '../shared/stores/cluster-store.ts';
import type { Icon } from '../shared/ui/drawn-icon.tsx';
import { TextBox } from '../shared/ui/fields.tsx';
import { EmptyState } from '../shared/ui/layout.tsx';
import { KubernetesTarget } from '../shared/features/settings/KubernetesSection.tsx';
import { KeptClusters } from '../cluster/parts/KeptClusters.tsx';
import { OpenProject } from '../compose/project/OpenProject.tsx';
import { OpenFile } from '../shared/parts/buttons.tsx';
import { fireAndForget, onFormSubmit } from '../shared/event-handlers.ts';
import { startCourse } from '../cluster/courses/start-course.ts';
import { LastFailure } from '../cluster/parts/LastFailure.tsx';
import styles from './StartPanel.module.css';

type Engine = (typeof ENGINES)[number];

type Counts = { workers: number; datanodes: number };
const countsOf = ({ workers, datanodes }: Counts): Counts => ({ workers, datanodes });

export function StartPanel() {
  const progress = useProgress();
  const isOpening = progress?.step === 'opening';
  return (
    <>
      {isOpening && <Opening text={progress.text ?? ''} />}
      {/* Hidden rather than unmounted, so that the input survives a failed start. */}
      <div style={{ display: isOpening ? 'none' : 'contents' }}>
        <Start />
      </div>
    </>
  );
}

/** Progress screen shown while Compose builds and starts a project, which can take minutes. */
function Opening({ text }: { text: string }) {
  return (
    <EmptyState title={t('projects.starting')} text={t('projects.starting-text')}>
      <Progress value={100} animated w={320} aria-label={t('progress.label')} />
      <span className="mono dim">{text}</span>
    </EmptyState>
  );
}

function Start() {
  // `left` counts the resources that the last cluster left behind. Leftover volumes alone are not reported, because
  // they belong to the kept clusters listed below.
  const left = useCluster((snapshot) => snapshot.left);
  const offer = useNavigation((state) => state.offer);
  return (
    <div className={styles['start']}>
      <header>
        <h2>{t('start.title')}</h2>
        <p className="dim">
          {left !== null && left.nodes + left.networks > 0 ? describeLeftovers(left) : t('start.choose')}
        </p>
      </header>
      <LastFailure />
      <div className={styles['cards']}>
        <Card icon={IconTopologyStar3} title={t('start.cluster')} text={t('start.text')}>
          <NewCluster />
          <KeptClusters />
        </Card>
        <Card icon={IconTerminal2} title={t('projects.title')} text={t('start.project-text')}>
          <OpenProject path={offer.from === 'person' ? offer.path : ''} />
        </Card>
        <Card icon={IconMovie} title={t('start.recording')} text={t('start.recording-text')}>
          <div className="row">
            <Button onClick={() => fireAndForget(playBundled())}>{t('playback.first')}</Button>
            <OpenFile variant="subtle" accept=".orrery" onOpen={(file) => fireAndForget(playFile(file))}>
              {t('playback.open')}
            </OpenFile>
          </div>
        </Card>
      </div>
      <Courses />
    </div>
  );
}

type CardProps = { icon: Icon; title: string; text: string; children: ReactNode };

function Card({ icon: CardIcon, title, text, children }: CardProps) {
  return (
    <section className={styles['card']} aria-label={title}>
      <h3>
        <CardIcon size={22} stroke={1.6} />
        {title}
      </h3>
      <p className="dim">{text}</p>
      <div className="stack">{children}</div>
    </section>
  );
}

/** The host's memory and the suggested cluster size. */
const examineMachine = () => getClient().call('host.preflight', undefined);

function NewCluster() {
  const [engine, setEngine] = useState<Engine>('auto');
  const machine = useFetched(examineMachine).value;
  const [typedCounts, setCounts] = useState<Counts | null>(null);
  const counts = typedCounts ?? machine?.offer ?? DEFAULT_NODES;
  const [name, setName] = useState('');
  const nameValid = name === '' || CLUSTER_NAME.test(name);
  return (
    <form
      className="stack"
      aria-label={t('start.title')}
      onSubmit={onFormSubmit(() =>
        fireAndForget(startCluster({ engine, ...countsOf(counts), name: name === '' ? null : name })),
      )}
    >
      <Select
        label={t('start.engine')}
        data={ENGINES.map((value) => ({ value, label: t(`engine.${value}`) }))}
        value={engine}
        onChange={(value) => setEngine(value ?? 'auto')}
      />
      {engine === 'kubernetes' && <KubernetesTarget />}
      <div className={styles['size']}>
        {(['worker', 'datanode'] as const).map((role) => (
          <NumberInput
            key={role}
            label={t(`roles.${role}`)}
            value={counts[`${role}s`]}
            onChange={(value) => setCounts({ ...countsOf(counts), [`${role}s`]: Number(value) || 0 })}
            min={0}
            max={role === 'worker' ? WORKERS_MAX : DATANODES_MAX}
          />
        ))}
        <TextBox
          label={t('start.name')}
          value={name}
          error={nameValid ? null : t('stop.name-rule')}
          onChange={setName}
        />
      </div>
      {machine?.offer.small && <p className="hint">{t('start.small', { memory: formatBytes(machine.memoryBytes) })}</p>}
      <div className="row">
        <Button type="submit" variant="filled" disabled={!nameValid}>
          {t('action.start')}
        </Button>
      </div>
    </form>
  );
}

/** Start buttons for the five course presets. */
function Courses() {
  const start = (course: Course): void => {
    openPage(PRESETS[course].page);
    fireAndForget(startCourse(course));
  };
  return (
    <div className="row">
      <span className="dim">{t('start.courses')}</span>
      {COURSES.map((course) => (
        <Button key={course} title={t(`course.${course}.text`)} onClick={() => start(course)}>
          {t(`course.${course}`)}
        </Button>
      ))}
      <Button variant="subtle" onClick={() => openPage('courses')}>
        {t('start.courses-more')}
      </Button>
    </div>
  );
}
