/** Shows a request's trace as a waterfall. */
import { Button } from '@mantine/core';
import { useCallback, useEffect, useMemo } from 'react';
import { IconCopy } from 'virtual:icons';
import { traceIdOf } from '#algorithms/trace-context.ts';
import type { TraceSpan, TracePart } from '#protocol/traces.ts';
import { OUTSIDE } from '#core/shared/services/traffic.ts';
import type { UserRequest } from '#core/shared/state/journal.ts';
import { formatMs } from '#core/shared/format.ts';
import { copyText } from '../../actions.ts';
import { getClient } from '../../bridge.ts';
import { requestFailureText } from '../../messages/describe-error.ts';
import { t } from '../../messages/i18n.ts';
import { NodeChip } from '../../parts/NodeChip.tsx';
import { useFetched } from '../../parts/use-fetched.ts';
import { fireAndForget } from '../../event-handlers.ts';
import { showEventsAt } from '../../stores/navigation-store.ts';
import { highlightHops } from '../../stores/highlight-store.ts';
import { CommandText } from '../../ui/CommandText.tsx';
import { formatClock } from '../../ui/format-clock.ts';
import { PropertyList } from '../../ui/PropertyList.tsx';
import styles from './inspector.module.css';
import waterfallStyles from './waterfall.module.css';
import { hopsOf, waterfallOf, type Waterfall } from './waterfall.ts';

/** A trace arrives in parts from several nodes. Polling stops once the newest part is this old. */
const SETTLED_MS = 3_000;

function useTrace(trace: string): TracePart[] | undefined {
  const fetchTrace = useCallback(() => getClient().call('traces.read', { trace }), [trace]);
  const isSettled = (parts: TracePart[]): boolean =>
    parts.length > 0 && parts.every(({ atMs }) => Date.now() - atMs >= SETTLED_MS);
  return useFetched(fetchTrace, { pollMs: (parts) => (isSettled(parts) ? null : 1_000) }).value;
}

/** Inspector view of a stored trace. */
export function TraceDetails({ trace }: { trace: string }) {
  const parts = useTrace(trace);
  if (parts === undefined) return null;
  const root = parts.find(({ spans }) => spans[0]?.name === 'request') ?? parts[0];
  if (root === undefined) return <p className="stack pad scroll">{t('trace.gone')}</p>;
  const { series, kind, subject, outcome, durationMs, because, atMs, spans, isDoubtful = false } = root;
  // All traces of a Compose project are in the `connection` series.
  const isProjectTrace = series === 'connection';
  const from = spans[0]?.call?.from ?? OUTSIDE;
  return (
    <div className="stack pad scroll" tabIndex={0} role="group" aria-label={t('trace.title')}>
      <PropertyList
        properties={[
          !isProjectTrace && [t('field.series'), t(`series.${series}`)],
          !isProjectTrace && kind !== undefined && [t('field.kind'), kind],
          [t('trace.subject'), subject],
          [t('field.outcome'), spans[0]?.note ?? t(`outcome.${outcome}`)],
          [t('field.took'), formatMs(durationMs)],
          isProjectTrace && [t('trace.called-by'), from === OUTSIDE ? t('projects.outside') : from],
          [t('trace.because'), t(`trace.because.${because}`)],
          !isProjectTrace && [t('trace.id'), trace],
        ]}
      />
      {isDoubtful && (
        <p className="alert" data-tone="retry">
          {t('trace.doubtful')}
        </p>
      )}
      <p>
        <Button onClick={() => showEventsAt(atMs)}>{t('trace.then', { at: formatClock(atMs, true) })}</Button>
      </p>
      <TraceWaterfall parts={parts} />
    </div>
  );
}

/** The trace of a request sent from this window. */
function RequestTrace({ request }: { request: string }) {
  const parts = useTrace(traceIdOf(request));
  return parts === undefined || parts.length === 0 ? null : <TraceWaterfall parts={parts} />;
}

function TraceWaterfall({ parts }: { parts: readonly TracePart[] }) {
  const waterfall = useMemo(() => waterfallOf(parts), [parts]);
  useEffect(() => (waterfall === null ? undefined : highlightHops(hopsOf(waterfall))), [waterfall]);
  if (waterfall === null) return null;
  // If `centred` is set, the span's start time is only an estimate.
  const estimatedSpan = waterfall.rows.find(({ span }) => span.centred === true)?.span;
  return (
    <>
      <h3>{t('trace.path')}</h3>
      <Bars waterfall={waterfall} />
      {estimatedSpan && <p className="dim">{t(estimatedSpan.name === 'call' ? 'trace.clocks' : 'trace.centred')}</p>}
    </>
  );
}

function Bars({ waterfall: { startMs, endMs, rows } }: { waterfall: Waterfall }) {
  const percentOf = (ms: number): string => `${((100 * ms) / Math.max(1e-6, endMs - startMs)).toFixed(2)}%`;
  // Every call delayed by a fault gets an amber bar. Only the first one on each connection also gets a label.
  const delayed = rows.map(({ span }) => span).filter(({ call }) => call?.injectedDelayMs !== undefined);
  const labelled = new Set(
    [...Map.groupBy(delayed, ({ call, node }) => `${call?.from} ${node}`).values()].map(([first]) => first),
  );
  return (
    <ol className={styles['waterfall']}>
      {rows.map(({ span, depth }) => (
        <li key={span.id} data-tone={toneOf(span)} data-name={span.name}>
          <SpanName span={span} depth={depth} />
          {span.node === 'client' ? <span className="mono">client</span> : <NodeChip node={span.node} />}
          <span className="num">{formatMs(span.call?.repeats?.durationMs ?? span.endMs - span.startMs)}</span>
          <i aria-hidden="true">
            {barsOf(span).map((bar, index) => (
              <i
                key={index}
                data-centred={span.centred === true}
                style={{ left: percentOf(bar.startMs - startMs), width: percentOf(bar.endMs - bar.startMs) }}
              />
            ))}
          </i>
          {span.call !== undefined && <CallNotes call={span.call} showsDelay={labelled.has(span)} />}
          {span.note !== undefined && <span className="small dim full">{span.note}</span>}
          {span.call?.gap && <span className="small dim full">{t(`gap.${span.call.gap}`)}</span>}
        </li>
      ))}
    </ol>
  );
}

function toneOf({ outcome, call }: TraceSpan): string | undefined {
  if (outcome !== 'ok') return outcome;
  return call?.injectedDelayMs === undefined ? undefined : 'retry';
}

/**
 * Returns the time intervals to draw as bars: one per call if the span combines repeated calls, and otherwise the span
 * itself.
 */
const barsOf = (span: TraceSpan): readonly Pick<TraceSpan, 'startMs' | 'endMs'>[] =>
  span.call?.repeats?.intervals.length ? span.call.repeats.intervals : [span];

/** Shows the notes on a call: whether it is the slowest hop, any injected delay, and its query text. */
function CallNotes({ call, showsDelay }: { call: NonNullable<TraceSpan['call']>; showsDelay: boolean }) {
  const { slowestPercent, statement } = call;
  const injectedDelayMs = showsDelay ? call.injectedDelayMs : undefined;
  return (
    <>
      {(slowestPercent !== undefined || injectedDelayMs !== undefined) && (
        <span className={`small full ${waterfallStyles['marks']}`}>
          {slowestPercent !== undefined && <strong>{t('trace.slowest', { percent: slowestPercent })}</strong>}
          {injectedDelayMs !== undefined && (
            <span className={waterfallStyles['injected']}>
              {t('trace.injected', { delay: formatMs(injectedDelayMs) })}
            </span>
          )}
        </span>
      )}
      {statement !== undefined && (
        <span className={`small dim mono full ${waterfallStyles['statement']}`} title={statement}>
          {statement}
        </span>
      )}
    </>
  );
}

/**
 * Shows a span's name. For a call between services, also shows how certain it is that the call belongs to its parent
 * request.
 */
function SpanName({ span: { name, call }, depth }: { span: TraceSpan; depth: number }) {
  const style = { paddingLeft: depth * 10 };
  if (name !== 'call' || call === undefined) return <span style={style}>{t(`span.${name}`)}</span>;
  return (
    <span style={style}>
      {call.repeats !== undefined && <strong className="mono">{call.repeats.count} × </strong>}
      <span className="mono">{call.title}</span>{' '}
      {depth > 0 && (
        <small className="dim" title={t(`certainty.${call.certainty}-text`)}>
          {t(`certainty.${call.certainty}`)}
        </small>
      )}
    </span>
  );
}

/** Details of a request sent from this window: outcome, nodes involved, trace and curl command. */
export function RequestDetails({ request }: { request: UserRequest }) {
  const { kind, outcome, answer, worker, replicas, tookMs, curl } = request;
  const first = kind === 'calculate' || kind === 'weather' ? 'master' : 'headnode';
  return (
    <div className="stack pad scroll" tabIndex={0} role="group" aria-label={t('request.title')}>
      <PropertyList
        properties={[
          [t('field.kind'), t(`request.${kind}`)],
          [t('field.outcome'), t(`outcome.${outcome}`)],
          [t('field.response'), outcome === 'ok' ? answer || '–' : requestFailureText(request)],
          [t('field.took'), formatMs(tookMs)],
        ]}
      />
      <h3>{t('request.hops')}</h3>
      <div className="row">
        <span className="mono">{t('topology.clients')}</span>
        <span aria-hidden="true">→</span>
        <NodeChip node={first} />
        {(worker !== null || replicas.length > 0) && <span aria-hidden="true">→</span>}
        {worker !== null && <NodeChip node={worker} />}
        {replicas.map((node) => (
          <NodeChip key={node} node={node} />
        ))}
      </div>
      <RequestTrace key={request.id} request={request.id} />
      <h3>{t('request.curl')}</h3>
      <pre className="code" tabIndex={0}>
        <CommandText text={curl} />
      </pre>
      <Button leftSection={<IconCopy size={14} />} onClick={() => fireAndForget(copyText(curl))}>
        {t('action.copy-curl')}
      </Button>
    </div>
  );
}
