/** Forms for a user's function: choose its file, call it with one input, or run it over many. */
import { Button, FileButton } from '@mantine/core';
import { useRef, useState } from 'react';
import type { OutputOf } from '#contract/contract.ts';
import type { LoadedFunction } from '#contract/function-schema.ts';
import { formatMs } from '#core/shared/format.ts';
import { callPanel } from '../../shared/actions.ts';
import { fireAndForget, onFormSubmit } from '../../shared/event-handlers.ts';
import { describeFailure } from '../../shared/messages/describe-error.ts';
import { NodeChip } from '../../shared/parts/NodeChip.tsx';
import { useIsLive } from '../../shared/player/playback.ts';
import { useCluster } from '../../shared/stores/cluster-store.ts';
import { TextBox } from '../../shared/ui/fields.tsx';
import { Outcome } from '../../shared/ui/StateText.tsx';
import { t } from '../messages/i18n.ts';
import { takeFunction, takeInputs } from './dropped-files.ts';
import { functionStore, inputsAt, isPath, loadFunction, startRun, useFunctions } from './function-store.ts';
import styles from './functions.module.css';

export function NewFunction() {
  const [path, setPath] = useState('');
  const isLive = useIsLive();
  const onPick = (files: File[]): void => {
    if (files[0] !== undefined)
      fireAndForget(
        takeFunction(
          files[0],
          files.map((file) => ({ file })),
        ),
      );
  };
  return (
    <form
      className={`stack ${styles['drop']}`}
      aria-label={t('function.new')}
      onSubmit={onFormSubmit(() => fireAndForget(loadFunction(path.trim())))}
    >
      <strong>{t('function.drop')}</strong>
      <span className="dim">{t('function.drop-text')}</span>
      <div className="row">
        <PickFiles label={t('function.choose')} isDisabled={!isLive} onPick={onPick} />
        <TextBox inside={t('function.path')} value={path} onChange={setPath} w={300} mono />
        <Button type="submit" disabled={!isLive || !isPath(path)}>
          {t('function.load')}
        </Button>
      </div>
    </form>
  );
}

function PickFiles({ label, isDisabled, onPick }: { label: string; isDisabled: boolean; onPick(files: File[]): void }) {
  const reset = useRef<() => void>(null);
  const pick = (files: File[]): void => {
    if (files.length > 0) onPick(files);
    reset.current?.();
  };
  return (
    <FileButton multiple onChange={pick} resetRef={reset}>
      {(props) => (
        <Button {...props} disabled={isDisabled}>
          {label}
        </Button>
      )}
    </FileButton>
  );
}

export function UserFunction({ path, isRunning }: { path: string; isRunning: boolean }) {
  const loaded = useFunctions(({ functions }) => functions.find((candidate) => candidate.path === path));
  const failure = useFunctions(({ failures }) => failures.get(path));
  const isLoading = useFunctions(({ loading }) => loading.has(path));
  const error = loaded === undefined ? failure && describeFailure(failure).what : loaded.error;
  return (
    <div className="stack pad">
      <Status path={path} loaded={loaded} isLoading={isLoading} />
      {loaded?.error && <p>{t('function.stale')}</p>}
      {error && <Traceback text={error} />}
      <RunForm path={path} isRunning={isRunning} />
      <CallForm path={path} name={loaded?.name ?? null} />
    </div>
  );
}

export const Traceback = ({ text }: { text: string }) => (
  <pre className={styles['traceback']} tabIndex={0} role="group" aria-label={t('function.traceback')}>
    {text}
  </pre>
);

function Status({ path, loaded, isLoading }: { path: string; loaded: LoadedFunction | undefined; isLoading: boolean }) {
  const workers = useCluster(
    ({ nodes }) => nodes.filter((node) => node.function === loaded?.name && node.state === 'ready').length,
  );
  const phase = loaded?.phase ?? (isLoading ? 'loading' : 'unloaded');
  const unload = (name: string): Promise<unknown> => callPanel('functions.unload', { name });
  return (
    <div className="row">
      <span className={`mono ${styles['path']}`}>{path}</span>
      <Outcome role="status" status={phase === 'ready' ? 'ready' : 'starting'}>
        {t(`function.${phase}`, { workers, name: loaded?.name ?? '' })}
      </Outcome>
      {loaded?.isIsolated === false && <Outcome status="retry">{t('function.not-isolated')}</Outcome>}
      <Button
        className="push"
        variant="subtle"
        disabled={loaded === undefined && isLoading}
        onClick={() => fireAndForget(loaded ? unload(loaded.name) : loadFunction(path))}
      >
        {t(loaded ? 'function.unload' : 'function.load')}
      </Button>
    </div>
  );
}

function RunForm({ path, isRunning }: { path: string; isRunning: boolean }) {
  const [inputs, setInputs] = useState('');
  const outputFolder = useFunctions((state) => state.outputFolder);
  const isUploading = useFunctions((state) => state.isUploading);
  const [isStarting, setStarting] = useState(false);
  const isBlocked = isRunning || isUploading;
  const start = (): void => {
    setStarting(true);
    fireAndForget(startRun(path, inputsAt([inputs.trim()])).finally(() => setStarting(false)));
  };
  return (
    <form
      className="row bottom"
      aria-label={t('run.form')}
      onSubmit={onFormSubmit(() => !isBlocked && !isStarting && start())}
    >
      <TextBox
        label={t('run.inputs')}
        placeholder={t('run.inputs-hint')}
        value={inputs}
        onChange={setInputs}
        w={360}
        mono
      />
      <TextBox
        label={t('run.output-folder')}
        value={outputFolder}
        onChange={(text) => functionStore.setState({ outputFolder: text })}
        w={220}
        mono
      />
      <Button
        type="submit"
        variant="filled"
        disabled={isBlocked || !isPath(inputs)}
        loading={isStarting || isUploading}
      >
        {t('run.start')}
      </Button>
      <PickFiles
        label={t('run.choose')}
        isDisabled={isBlocked}
        onPick={(files) =>
          fireAndForget(
            takeInputs(
              path,
              files.map((file) => ({ file })),
            ),
          )
        }
      />
    </form>
  );
}

/** What is not JSON is sent as text. */
function asJson(text: string): string {
  try {
    JSON.parse(text);
    return text;
  } catch {
    return JSON.stringify(text);
  }
}

function CallForm({ path, name }: { path: string; name: string | null }) {
  const [input, setInput] = useState('');
  const [outcome, setOutcome] = useState<OutputOf<'functions.call'> | 'busy' | undefined>(undefined);
  const call = async (): Promise<void> => {
    setOutcome('busy');
    const loaded = name ?? (await loadFunction(path));
    setOutcome(loaded === null ? undefined : await callPanel('functions.call', { name: loaded, input: asJson(input) }));
  };
  const result = outcome === 'busy' ? undefined : outcome;
  return (
    <form
      className="stack"
      aria-label={t('call.form')}
      onSubmit={onFormSubmit(() => outcome !== 'busy' && fireAndForget(call()))}
    >
      <div className="row bottom">
        <TextBox
          label={t('call.input')}
          placeholder={t('call.input-hint')}
          value={input}
          onChange={setInput}
          w={360}
          mono
        />
        <Button type="submit" loading={outcome === 'busy'}>
          {t('call.send')}
        </Button>
        {result?.worker && <NodeChip node={result.worker} />}
        {result && <span className="num dim">{formatMs(result.tookMs)}</span>}
      </div>
      {result?.isOk === true && <output className={`mono ${styles['value']}`}>{result.value}</output>}
      {result?.isOk === false && <Traceback text={result.value} />}
    </form>
  );
}
