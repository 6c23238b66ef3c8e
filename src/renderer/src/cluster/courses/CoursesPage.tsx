/** Courses page: the five course systems, and how to connect a student's program. */
import { Button, SegmentedControl } from '@mantine/core';
import { useState } from 'react';
import { COURSE_LOG_FILE } from '#core/cluster/course/course-log.ts';
import { courseEndpoints } from '#core/cluster/course/course-ports.ts';
import {
  addressesWith,
  COURSES,
  curlsOf,
  portsWith,
  portsWithout,
  PRESETS,
  type Course,
} from '#core/cluster/course/courses.ts';
import type { ExportFormat } from '#core/cluster/export/exported-cluster.ts';
import { callPanel, withErrorNotice } from '../../shared/actions.ts';
import { getClient } from '../../shared/bridge.ts';
import { t } from '../messages/i18n.ts';
import { CopyCurl } from '../../shared/parts/buttons.tsx';
import { fireAndForget } from '../../shared/event-handlers.ts';
import { LastFailure } from '../parts/LastFailure.tsx';
import { useFetched } from '../../shared/parts/use-fetched.ts';
import { saveFile } from '../../shared/save-file.ts';
import { openPage } from '../../shared/stores/navigation-store.ts';
import { useHasCluster, useCluster } from '../../shared/stores/cluster-store.ts';
import { useSettings } from '../../shared/stores/settings-store.ts';
import { CommandText } from '../../shared/ui/CommandText.tsx';
import { Toggle } from '../../shared/ui/fields.tsx';
import { EmptyState, Page, Section } from '../../shared/ui/layout.tsx';
import { ConnectTab } from './ConnectTab.tsx';
import { startCourse } from './start-course.ts';
import { useAddresses } from './use-addresses.ts';

type Tab = 'systems' | 'connect';

export function CoursesPage() {
  const project = useCluster((snapshot) => snapshot.project?.name);
  const isRunning = useHasCluster();
  return (
    <Page title={t('page.courses')} text={t('courses.text')}>
      {isRunning && project !== undefined ? (
        <EmptyState title={t('courses.needs-cluster')} text={t('courses.close-project', { project })} />
      ) : (
        <Courses />
      )}
    </Page>
  );
}

function Courses() {
  const [tab, setTab] = useState<Tab>('systems');
  const hasCluster = useHasCluster();
  return (
    <>
      <div className="row wide-gap between">
        <SegmentedControl
          aria-label={t('courses.tabs')}
          value={tab}
          onChange={setTab}
          data={[
            { value: 'systems', label: t('courses.tab-systems') },
            { value: 'connect', label: t('courses.tab-connect') },
          ]}
        />
        <Exports />
      </div>
      {tab === 'connect' ? (
        <ConnectTab />
      ) : (
        <>
          <p className="dim">{t('courses.own-work')}</p>
          {!hasCluster && <LastFailure />}
          <div className="columns">
            {COURSES.map((course) => (
              <CourseCard key={course} course={course} />
            ))}
          </div>
        </>
      )}
    </>
  );
}

/** Export buttons for the cluster definition and the course log. */
function Exports() {
  const hasPrograms = useCluster((snapshot) => snapshot.programs.length > 0);
  return (
    <span className="row" role="group" aria-label={t('action.export')}>
      <span className="dim">{t('action.export')}</span>
      <Button onClick={() => fireAndForget(exportCluster('compose'))}>Compose</Button>
      <Button onClick={() => fireAndForget(exportCluster('kubernetes'))}>Kubernetes</Button>
      <Button disabled={!hasPrograms} onClick={() => fireAndForget(exportLog())}>
        {t('courses.log')}
      </Button>
    </span>
  );
}

async function exportLog(): Promise<void> {
  const chunks = await withErrorNotice(async () => {
    const received: string[] = [];
    for await (const text of getClient().stream('course.log', undefined, new AbortController().signal))
      received.push(text);
    return received;
  });
  if (chunks) saveFile(COURSE_LOG_FILE, new Blob(chunks));
}

async function exportCluster(format: ExportFormat): Promise<void> {
  const files = await callPanel('cluster.export', { format });
  for (const { name, text } of files ?? []) saveFile(name, new Blob([text]));
}

/** Card for one course: description, start button, addresses and example requests. */
function CourseCard({ course }: { course: Course }) {
  const { language } = useSettings();
  const { ports, page } = PRESETS[course];
  const { has: hasCluster, addresses: current, published } = useAddresses();
  const isOpen = ports.every((port) => published.includes(port));
  const isReachable = hasCluster && isOpen;
  // While the course is not reachable, show the addresses that it would have.
  const addresses = isReachable ? current : addressesWith(ports, current.http);
  const courseAddresses = Object.values(courseEndpoints(ports));
  const portsAfterOpening = portsWith(published, course);
  // Some courses have conflicting ports. These are the courses that lose a port if this course's ports are opened.
  const displacedCourses = COURSES.filter((other) =>
    PRESETS[other].ports.some((port) => published.includes(port) && !portsAfterOpening.includes(port)),
  );
  return (
    <Section title={t(`course.${course}`)} aside={<PortsButton course={course} isOpen={isOpen} />}>
      <div className="stack pad">
        <p>{t(`course.${course}.text`)}</p>
        <p className="row" data-testid={`addresses-${course}`} data-open={isReachable}>
          {(courseAddresses.length > 0 ? courseAddresses : [addresses.http]).map((address) => (
            <span key={address} className="mono">
              {address}
            </span>
          ))}
          <span className="dim">{t(isReachable ? 'courses.listening' : 'courses.would-respond')}</span>
          {displacedCourses.map((other) => (
            <span key={other} className="dim">
              {t('courses.closes', { course: t(`course.${other}`) })}
            </span>
          ))}
        </p>
        {hasCluster && !isOpen && (
          <p className="dim">{t('courses.restarts', { node: course === 'sockets' ? 'headnode' : 'master' })}</p>
        )}
        <details>
          <summary>{t('courses.curls')}</summary>
          <ul className="stack">
            {curlsOf(course, addresses).map((curl) => (
              <li key={curl}>
                <code className="mono">
                  <CommandText text={curl} />
                </code>
                {/* Show the copy button only while the course's port is open. */}
                {isReachable && <CopyCurl curl={curl} />}
              </li>
            ))}
          </ul>
        </details>
        {course === 'salad' && hasCluster && <MasterSwitch setting="native" />}
        {course === 'elastic' && hasCluster && <MasterSwitch setting="quit-stops" />}
        <div className="row">
          <Button variant="subtle" onClick={() => openPage(page)}>
            {t('courses.open-page', { page: t(`page.${page}`) })}
          </Button>
          <Button component="a" variant="subtle" href={`guide/courses/${course}.${language}.html`} target="_blank">
            {t('courses.guide')}
          </Button>
        </div>
      </div>
    </Section>
  );
}

/** Starts the preset or, if a cluster is running, opens or closes the course's ports. */
function PortsButton({ course, isOpen }: { course: Course; isOpen: boolean }) {
  const phase = useCluster((snapshot) => snapshot.phase);
  const { published } = useAddresses();
  const { ports } = PRESETS[course];
  const name = t(`course.${course}`);
  if (phase === 'none' || phase === 'stopped') {
    return (
      <Button
        variant="filled"
        aria-label={t('courses.start-of', { course: name })}
        onClick={() => fireAndForget(startCourse(course))}
      >
        {t('courses.start')}
      </Button>
    );
  }
  if (ports.length === 0) return <span className="dim">{t('courses.no-port')}</span>;
  const desired = isOpen ? portsWithout(published, course) : portsWith(published, course);
  return (
    <Button
      disabled={phase !== 'running'}
      aria-label={t(isOpen ? 'courses.close-of' : 'courses.open-of', { course: name })}
      onClick={() => fireAndForget(callPanel('cluster.course-ports', { coursePorts: desired }))}
    >
      {t(isOpen ? 'courses.close-ports' : 'courses.open-ports')}
    </Button>
  );
}

type Setting = 'native' | 'quit-stops';

/**
 * Accessors for the master's boolean settings. Each sets the value if one is passed, and resolves to the current value.
 */
const SETTINGS: Record<Setting, (desired?: boolean) => Promise<boolean>> = {
  native: async (native) => (await getClient().call('orders.set', native === undefined ? {} : { native })).native,
  'quit-stops': async (quitStops) =>
    (await getClient().call('lines.set', quitStops === undefined ? {} : { quitStops })).quitStops,
};

/** Toggle for a boolean setting of the master. */
function MasterSwitch({ setting }: { setting: Setting }) {
  const connected = useCluster((snapshot) => snapshot.monitors.master);
  const { value: isOn, refresh } = useFetched(SETTINGS[setting]);
  const change = (desired: boolean): Promise<void> => withErrorNotice(() => SETTINGS[setting](desired)).then(refresh);
  return (
    <Toggle
      label={t(`courses.${setting}`)}
      checked={isOn ?? false}
      disabled={isOn === undefined || !connected}
      onChange={(checked) => fireAndForget(change(checked))}
    />
  );
}
