/** Settings page: preferences, version, updates, Docker hosts, Kubernetes and the environment checks ("doctor"). */
import { Button, Group, SegmentedControl, Select, Switch } from '@mantine/core';
import { useEffect, useState } from 'react';
import { flushSync } from 'react-dom';
import { useStore } from 'zustand';
import { createStore } from 'zustand/vanilla';
import type { UpdateState } from '#contract/contract.ts';
import type { HostRequest, RemainingSwarmHost } from '#contract/inputs.ts';
import { CLUSTER_NAME } from '#contract/names.ts';
import type { MachineCheck } from '#core/shared/doctor/findings.ts';
import { LANGUAGES, type Language } from '#core/shared/texts.ts';
import { formatElapsed } from '#core/shared/format.ts';
import { callPanel, withErrorNotice } from '../../actions.ts';
import { getClient } from '../../bridge.ts';
import { LANGUAGE_NAMES, t } from '../../messages/i18n.ts';
import { hostName } from '../../parts/display-state.ts';
import { fireAndForget, onFormSubmit } from '../../event-handlers.ts';
import { usePlayback } from '../../player/playback.ts';
import { useNowMs, windowNowMs } from '../../stores/clock-store.ts';
import { MOTIONS, settingsStore, THEMES, useSettings } from '../../stores/settings-store.ts';
import { deleteWithUndo } from '../../undo.ts';
import { useFetched } from '../../parts/use-fetched.ts';
import { PropertyList } from '../../ui/PropertyList.tsx';
import { TextBox } from '../../ui/fields.tsx';
import { Page, Section } from '../../ui/layout.tsx';
import { CheckList } from './CheckList.tsx';
import { KubernetesSection } from './KubernetesSection.tsx';

export function SettingsPage() {
  const playback = usePlayback();
  return (
    <Page title={t('page.settings')} text={t('settings.text')}>
      <div className="columns">
        <div className="stack">
          <Preferences />
          <About />
          <Updates />
          <Hosts />
          {playback === null && <KubernetesSection />}
        </div>
        {playback === null && <DoctorSection />}
      </div>
    </Page>
  );
}

const LANGUAGE_FIELD = 'language';

/** Switches the language and refocuses the language selector, which loses focus because the switch remounts the app. */
function changeLanguage(language: Language): void {
  flushSync(() => settingsStore.setState({ language }));
  document.getElementById(LANGUAGE_FIELD)?.focus();
}

function Preferences() {
  const { language, theme, motion } = useSettings();
  return (
    <Section title={t('settings.window')}>
      <div className="stack pad">
        <div className="row between">
          <span id="settings-language">{t('settings.language')}</span>
          <Select
            id={LANGUAGE_FIELD}
            aria-labelledby="settings-language"
            data={LANGUAGES.map((value) => ({ value, label: LANGUAGE_NAMES[value] }))}
            value={language}
            onChange={(value) => value && changeLanguage(value)}
            w={180}
          />
        </div>
        <div className="row between">
          <span>{t('settings.theme')}</span>
          <SegmentedControl
            aria-label={t('settings.theme')}
            data={THEMES.map((value) => ({ value, label: t(`settings.theme.${value}`) }))}
            value={theme}
            onChange={(value) => settingsStore.setState({ theme: value })}
          />
        </div>
        <div className="row between">
          <span>{t('settings.motion')}</span>
          <SegmentedControl
            aria-label={t('settings.motion')}
            data={MOTIONS.map((value) => ({ value, label: t(`settings.motion.${value}`) }))}
            value={motion}
            onChange={(value) => settingsStore.setState({ motion: value })}
          />
        </div>
      </div>
    </Section>
  );
}

const readHostInfo = () => getClient().call('host.info', undefined);

function About() {
  const info = useFetched(readHostInfo).value;
  return (
    <Section title={t('settings.about')}>
      <PropertyList
        className="pad"
        properties={[
          [t('field.version'), info?.version ?? '–'],
          [t('settings.host'), info ? t(`host.${info.host}`) : '–'],
          [t('settings.platform'), info?.platform ?? '–'],
          [t('settings.data'), info?.dataFolder ?? '–'],
        ]}
      />
    </Section>
  );
}

function DoctorSection() {
  const { checks, isRunning, endedAtMs } = useDoctor();
  const nowMs = useNowMs(1_000);
  useEffect(() => fireAndForget(runChecksIfStale()), []);
  return (
    <Section
      title={t('doctor.title')}
      aside={
        <span className="row">
          {!isRunning && endedAtMs !== null && (
            <span className="dim">{t('age.checked', { age: formatElapsed(nowMs - endedAtMs) })}</span>
          )}
          <Button loading={isRunning} onClick={() => fireAndForget(runChecks())}>
            {t('doctor.again')}
          </Button>
        </span>
      }
    >
      <CheckList checks={checks} isRunning={isRunning} />
    </Section>
  );
}

const MODES = ['notify', 'off'] as const;

/**
 * Stored update settings, as read by src/main/shared/desktop/update-choice.ts. `line` is the minor version to stay on,
 * such as `1.2`, or null for any.
 */
type UpdateSettings = { mode: (typeof MODES)[number]; line: string | null };

const writeUpdateSetting = (name: string, value: string | null): void => {
  fireAndForget(callPanel('settings.write', { name: `updates.${name}`, value }));
};

/**
 * Update settings of the desktop app. The user can turn notifications off, stay on the current minor version, and skip
 * or install an update.
 */
function Updates() {
  const [version, setVersion] = useState('');
  const [updateSettings, setUpdateSettings] = useState<UpdateSettings>({ mode: 'notify', line: null });
  const [state, setState] = useState<UpdateState | null>(null);
  useEffect(() => {
    const load = async (): Promise<void> => {
      const info = await callPanel('host.info', undefined);
      // Only the desktop application can be updated.
      if (info?.host !== 'electron') return;
      const settings = await callPanel('settings.read', undefined);
      const line: unknown = settings?.['updates.line'];
      setUpdateSettings({
        mode: settings?.['updates.mode'] === 'off' ? 'off' : 'notify',
        line: typeof line === 'string' ? line : null,
      });
      setVersion(info.version);
    };
    fireAndForget(load());
  }, []);
  // Render nothing while the version is loading, or if this is not the desktop app.
  if (version === '') return null;
  const minorVersion = version.split('.').slice(0, 2).join('.');
  const check = async (): Promise<void> => {
    setState((await callPanel('updates.check', undefined)) ?? null);
  };
  const skip = (skipped: string): void => {
    writeUpdateSetting('skipped', skipped);
    setState(null);
  };
  return (
    <Section
      title={t('updates.title')}
      aside={<Button onClick={() => fireAndForget(check())}>{t('updates.check')}</Button>}
    >
      <div className="stack pad">
        <div className="row between">
          <span>{t('updates.mode')}</span>
          <SegmentedControl
            aria-label={t('updates.mode')}
            data={MODES.map((value) => ({ value, label: t(`updates.mode.${value}`) }))}
            value={updateSettings.mode}
            onChange={(mode) => {
              setUpdateSettings({ ...updateSettings, mode });
              writeUpdateSetting('mode', mode);
            }}
          />
        </div>
        <Switch
          label={t('updates.pin', { line: minorVersion })}
          checked={updateSettings.line !== null}
          onChange={({ currentTarget: { checked } }) => {
            setUpdateSettings({ ...updateSettings, line: checked ? minorVersion : null });
            writeUpdateSetting('line', checked ? minorVersion : null);
          }}
        />
        {state && <UpdateResult state={state} onSkip={skip} />}
      </div>
    </Section>
  );
}

function UpdateResult({
  state: { possible, available },
  onSkip,
}: {
  state: UpdateState;
  onSkip(version: string): void;
}) {
  const [isDownloading, setDownloading] = useState(false);
  const install = async (): Promise<void> => {
    setDownloading(true);
    await callPanel('updates.install', undefined);
    setDownloading(false);
  };
  if (!possible) return <p className="dim">{t('updates.impossible')}</p>;
  if (available === null) return <p>{t('updates.none')}</p>;
  return (
    <Group gap="sm">
      <span>{t('updates.available', { version: available })}</span>
      <Button variant="filled" loading={isDownloading} onClick={() => fireAndForget(install())}>
        {t('updates.install')}
      </Button>
      <Button onClick={() => onSkip(available)}>{t('updates.skip')}</Button>
    </Group>
  );
}

/**
 * `checks` are the results of the last host check. `stays` lists removed hosts that must remain in the Docker Swarm,
 * because leaving would disconnect containers that are not Orrery's.
 */
type HostReport = { checks: MachineCheck[]; stays: RemainingSwarmHost[] };

const NO_REPORT: HostReport = { checks: [], stays: [] };
const listHosts = () => getClient().call('hosts.list', undefined);

/** Additional Docker hosts: their status, and controls to check, add and remove them. */
function Hosts() {
  const { value: hosts, refresh } = useFetched(listHosts);
  const [view, setView] = useState(NO_REPORT);
  const [isBusy, setBusy] = useState(false);
  // Without Docker there are no hosts, and the section stays hidden.
  if (hosts === undefined) return null;
  /**
   * Runs a host operation, then reloads the list. The buttons are disabled meanwhile, because adding a host is slow:
   * the host must first get the node image.
   */
  const run = async (work: () => Promise<Partial<HostReport>>): Promise<void> => {
    setBusy(true);
    try {
      setView({ ...NO_REPORT, ...(await work()) });
    } finally {
      refresh();
      setBusy(false);
    }
  };
  const add = (request: HostRequest) => run(async () => ({ checks: await getClient().call('hosts.add', request) }));
  const checkHost = (name: string) =>
    withErrorNotice(() => run(async () => ({ checks: await getClient().call('hosts.examine', { name }) })));
  const remove = ({ name, docker, address }: HostRequest) =>
    deleteWithUndo({
      name,
      async remove() {
        await run(async () => ({ stays: await getClient().call('hosts.remove', { name, isForced: false }) }));
        return () => add({ name, docker, address });
      },
    });
  return (
    <Section title={t('hosts.title')}>
      <div className="pad stack">
        <p className="dim">{t('hosts.text')}</p>
        {hosts.map(({ name, docker, address, trouble }) => (
          <div key={name} className="row between">
            <div>
              <span className="mono">{name}</span> <span className="dim">{docker}</span>
              <div className="dim">{trouble ?? t('hosts.reachable')}</div>
            </div>
            <div className="row">
              <Button disabled={isBusy} onClick={() => fireAndForget(checkHost(name))}>
                {t('hosts.examine')}
              </Button>
              <Button disabled={isBusy} onClick={() => fireAndForget(remove({ name, docker, address }))}>
                {t('hosts.remove')}
              </Button>
            </div>
          </div>
        ))}
        <AddHost isBusy={isBusy} onAdd={(request) => fireAndForget(withErrorNotice(() => add(request)))} />
        {view.stays.map(({ host, containers }) => (
          <p key={host}>{t('hosts.stays', { host: hostName(host), containers: containers.join(', ') })}</p>
        ))}
      </div>
      {view.checks.length > 0 && <CheckList checks={view.checks} />}
    </Section>
  );
}

function AddHost({ isBusy, onAdd }: { isBusy: boolean; onAdd(request: { name: string; docker: string }): void }) {
  const [name, setName] = useState('');
  const [docker, setDocker] = useState('');
  const isNameValid = CLUSTER_NAME.test(name.trim());
  const isBadName = name.trim() !== '' && !isNameValid;
  return (
    <form className="row bottom" onSubmit={onFormSubmit(() => onAdd({ name: name.trim(), docker: docker.trim() }))}>
      <TextBox label={t('field.name')} value={name} placeholder="lab2" error={isBadName} onChange={setName} w={110} />
      <TextBox label={t('hosts.docker')} value={docker} placeholder="ssh://ada@lab2" onChange={setDocker} flex={1} />
      <Button type="submit" variant="filled" loading={isBusy} disabled={!isNameValid || docker.trim() === ''}>
        {t('hosts.add')}
      </Button>
      {isBadName && <p className="hint">{t('stop.name-rule')}</p>}
    </form>
  );
}

const STALE_AFTER_MS = 300_000;

type DoctorState = { checks: readonly MachineCheck[]; isRunning: boolean; endedAtMs: number | null };

const doctorStore = createStore<DoctorState>(() => ({ checks: [], isRunning: false, endedAtMs: null }));
const useDoctor = (): DoctorState => useStore(doctorStore);

/** Runs the environment checks and stores each result as it arrives. They continue if the user leaves the page. */
async function runChecks(): Promise<void> {
  if (doctorStore.getState().isRunning) return;
  doctorStore.setState({ isRunning: true });
  const isComplete = await withErrorNotice(async () => {
    for await (const check of getClient().stream('host.doctor', undefined, new AbortController().signal))
      doctorStore.setState(({ checks }) => ({ checks: withCheck(checks, check) }));
    doctorStore.setState({ endedAtMs: windowNowMs() });
    return true;
  });
  // If the checks were interrupted, discard the results. They would be a mix of new and stale ones.
  doctorStore.setState({ isRunning: false, ...(isComplete !== true && { checks: [], endedAtMs: null }) });
}

/** Reruns the checks if their results are stale. */
async function runChecksIfStale(): Promise<void> {
  const { endedAtMs } = doctorStore.getState();
  if (endedAtMs === null || windowNowMs() - endedAtMs > STALE_AFTER_MS) await runChecks();
}

/** Returns the list with `check` replacing the entry of the same ID, or appended if it is new. */
const withCheck = (existing: readonly MachineCheck[], check: MachineCheck): MachineCheck[] =>
  existing.some(({ id }) => id === check.id)
    ? existing.map((other) => (other.id === check.id ? check : other))
    : [...existing, check];
