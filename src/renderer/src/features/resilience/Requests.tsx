/**
 * Input for the requests that a resilience test repeats as its workload. A table shows each request's result before any
 * fault was injected.
 */
import { Button, FileButton, Textarea } from '@mantine/core';
import { useRef } from 'react';
import type { ResilienceMessage } from '#core/resilience/message.ts';
import { describeReach, describeSkipped, statusText, type RequestCheck } from '#core/resilience/facts/preflight.ts';
import { withErrorNotice } from '../../actions.ts';
import { fireAndForget } from '../../event-handlers.ts';
import { t } from '../../messages/i18n.ts';
import { Section } from '../../ui/layout.tsx';
import { Table } from '../../ui/Table.tsx';
import { checkRequests, closeHar, openHar, setRequests, useResilience } from './resilience-store.ts';
import { translate } from './resilience-view.ts';
import styles from './resilience.module.css';

type Props = { checks: readonly RequestCheck[]; warnings: readonly ResilienceMessage[]; isRunning: boolean };

export function Requests({ checks, warnings, isRunning }: Props) {
  if (isRunning && checks.length === 0) return null;
  return (
    <Section title={t('resilience.requests')} aside={!isRunning && <HarButton />}>
      {!isRunning && <RequestInput />}
      {checks.length > 0 && <Results checks={checks} />}
      {warnings.map((warning) => (
        <p key={translate(warning)} className={`dotted ${styles['note']}`} data-tone="retry">
          {translate(warning)}.
        </p>
      ))}
    </Section>
  );
}

function HarButton() {
  const reset = useRef<() => void>(null);
  const open = (file: File | null): void => {
    fireAndForget(withErrorNotice(() => openHar(file)));
    // Reset the file input, so that choosing the same file again reads its new content.
    reset.current?.();
  };
  return (
    <FileButton accept=".har,.json" resetRef={reset} onChange={open}>
      {(props) => (
        <Button {...props} variant="subtle" title={t('resilience.har-hint')}>
          {t('resilience.open-har')}
        </Button>
      )}
    </FileButton>
  );
}

function RequestInput() {
  const { requests, requestsError, har } = useResilience((resilience) => resilience);
  const skipped = har && describeSkipped(har.skipped, translate);
  return (
    <div className="pad">
      <Textarea
        classNames={{ input: styles['requests'] ?? '', error: styles['error'] ?? '' }}
        autosize
        maxRows={4}
        spellCheck={false}
        autoComplete="off"
        aria-label={t('resilience.requests')}
        placeholder={t('resilience.requests-hint')}
        value={requests}
        error={requestsError}
        onChange={(event) => setRequests(event.currentTarget.value)}
        onBlur={checkRequests}
      />
      {har !== null && (
        <div className={`row ${styles['har']}`}>
          <span>{t('resilience.har-file', { file: har.file, count: har.requests.length })}</span>
          {skipped !== null && <span className="dim">{skipped}.</span>}
          <Button variant="subtle" onClick={closeHar}>
            {t('resilience.close-har')}
          </Button>
        </div>
      )}
    </div>
  );
}

function Results({ checks }: Pick<Props, 'checks'>) {
  return (
    <Table
      label={t('resilience.preflight')}
      isPlain
      rows={checks.map((check, index) => ({ check, index }))}
      keyOf={({ index }) => index}
      columns={[
        { title: t('resilience.operation'), mono: true, cell: ({ check }) => check.request },
        {
          title: t('resilience.status'),
          mono: true,
          cell: ({ check }) => (
            <span className="dotted" data-tone={check.problem === null ? 'ok' : 'retry'}>
              {statusText(check)}
            </span>
          ),
        },
        {
          title: t('resilience.reaches'),
          wide: true,
          cell: ({ check }) => check.services?.join(', ') ?? translate(describeReach(check)),
        },
      ]}
    />
  );
}
