/**
 * Input for the requests that a resilience test repeats as its workload. A table shows each request's result before any
 * fault was injected.
 */
import { Button, Checkbox, FileButton, Textarea } from '@mantine/core';
import { useEffect, useRef, useState } from 'react';
import {
  describeReach,
  describeSkipped,
  statusText,
  type RequestCheck,
} from '#core/compose/resilience/facts/preflight.ts';
import type { ResilienceMessage } from '#core/compose/resilience/message.ts';
import { withErrorNotice } from '../../shared/actions.ts';
import { getClient } from '../../shared/bridge.ts';
import { fireAndForget } from '../../shared/event-handlers.ts';
import { t } from '../messages/i18n.ts';
import { clusterStore } from '../../shared/stores/cluster-store.ts';
import { keepReading } from '../../shared/stores/feeds.ts';
import { Section } from '../../shared/ui/layout.tsx';
import { Table, type Column } from '../../shared/ui/Table.tsx';
import { scopeOf } from './audit-view.ts';
import { AuditOptions } from './AuditOptions.tsx';
import {
  checkRequests,
  closeHar,
  linesOf,
  openHar,
  requestsText,
  setRequests,
  toggleRequest,
  useProjectState,
  useResilience,
} from './resilience-store.ts';
import { repeatableIn, translate } from './resilience-view.ts';
import styles from './resilience.module.css';

const SEEN_MAX = 20;

type Props = { checks: readonly RequestCheck[]; notes: readonly ResilienceMessage[]; isRunning: boolean };

export function Requests({ checks, notes, isRunning }: Props) {
  if (isRunning && checks.length === 0) return null;
  return (
    <Section title={t('resilience.requests')} aside={!isRunning && <HarButton />}>
      {!isRunning && <RequestInput />}
      {checks.length > 0 && <Results checks={checks} notes={notes} />}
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
  const { requestsError, har } = useResilience((resilience) => resilience);
  const requests = useResilience(requestsText);
  const input = useRef<HTMLTextAreaElement>(null);
  // The button that caused the error may be far above.
  useEffect(() => {
    if (requestsError !== null) input.current?.scrollIntoView({ block: 'center' });
  }, [requestsError]);
  const skipped = har && describeSkipped(har.skipped, translate);
  return (
    <div className="pad">
      <Textarea
        ref={input}
        classNames={{ input: styles['requests'] ?? '', error: styles['error'] ?? '' }}
        autosize
        maxRows={4}
        spellCheck={false}
        autoComplete="off"
        aria-label={t('resilience.requests')}
        placeholder={t('resilience.requests-hint', { mark: '{value}' })}
        value={requests}
        error={requestsError}
        onChange={(event) => setRequests(event.currentTarget.value)}
        onBlur={checkRequests}
      />
      <OfferedLinks text={requests} />
      <SeenRequests text={requests} />
      {har !== null && (
        <div className={`row ${styles['har']}`}>
          <span>{t('resilience.har-file', { file: har.file, count: har.requests.length })}</span>
          {skipped !== null && <span className="dim">{skipped}.</span>}
          <Button variant="subtle" onClick={closeHar}>
            {t('resilience.close-har')}
          </Button>
        </div>
      )}
      <AuditOptions requests={requests} />
    </div>
  );
}

/** The links of the project's home pages. A checked one is a line of the requests input. */
function OfferedLinks({ text }: { text: string }) {
  const links = useProjectState()?.offer?.links ?? [];
  if (links.length === 0) return null;
  const lines = linesOf(text);
  return (
    <div className={styles['links']} role="group" aria-label={t('resilience.links')}>
      <p>
        <strong>{t('resilience.links')}</strong> <span className="dim">{t('resilience.links-hint')}</span>
      </p>
      {links.map(({ request, text: label }) => (
        <Checkbox
          key={request}
          checked={lines.includes(request)}
          onChange={() => toggleRequest(request)}
          label={
            <>
              <bdi>{label}</bdi> <span className="mono dim">{request}</span>
            </>
          }
        />
      ))}
    </div>
  );
}

/** Offers the GET requests that reach the project while this is shown. Capturing them has a cost, so it stops then. */
function SeenRequests({ text }: { text: string }) {
  const [seen, setSeen] = useState<readonly string[]>([]);
  useEffect(() => {
    const stop = new AbortController();
    const add = (found: string[]): void => {
      if (found.length > 0) setSeen((known) => [...new Set([...known, ...found])].slice(0, SEEN_MAX));
    };
    fireAndForget(
      keepReading(
        getClient(),
        'projects.requests',
        () => undefined,
        (requests) => add(repeatableIn(requests, clusterStore.getState().snapshot.nodes)),
        stop.signal,
      ),
    );
    return () => stop.abort();
  }, []);
  const lines = linesOf(text);
  return (
    <div className={`row ${styles['har']}`}>
      <span className="dim">{t(seen.length === 0 ? 'resilience.seen-none' : 'resilience.seen')}</span>
      {seen.map((request) => (
        <Button
          key={request}
          variant="subtle"
          disabled={lines.includes(request)}
          onClick={() => toggleRequest(request)}
        >
          <span className="mono">{request}</span>
        </Button>
      ))}
    </div>
  );
}

function Results({ checks, notes }: Omit<Props, 'isRunning'>) {
  const rows = checks.map((check, index) => ({ check, index, ...scopeOf(check, notes) }));
  const hasAudit = rows.some(({ places, leftOut }) => places !== '' || leftOut.length > 0);
  const audited: Column<(typeof rows)[number]> = {
    title: t('resilience.audited-in'),
    wide: true,
    cell: ({ places, leftOut }) => (
      <>
        <span className="mono">{places}</span>
        {leftOut.map((sentence) => (
          <div key={sentence} className="dim">
            {sentence}
          </div>
        ))}
      </>
    ),
  };
  return (
    <Table
      label={t('resilience.preflight')}
      isPlain
      rows={rows}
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
          ...(!hasAudit && { wide: true }),
          cell: ({ check }) => check.services?.join(', ') ?? translate(describeReach(check)),
        },
        ...(hasAudit ? [audited] : []),
      ]}
    />
  );
}
