/**
 * Filterable list of incidents (related journal events, grouped by cause), newest first. Shows either the latest
 * incidents, with paging, or those around a timestamp.
 */
import { ActionIcon, Button } from '@mantine/core';
import { IconChevronDown, IconChevronRight } from 'virtual:icons';
import { Fragment, useCallback, useMemo, useState } from 'react';
import { callPanel } from '../../actions.ts';
import { getClient } from '../../bridge.ts';
import { formatMs } from '#core/shared/format.ts';
import type { JournalEvent } from '#core/shared/state/journal.ts';
import { incidentsOf, type Incident } from '#core/shared/state/incidents.ts';
import { t } from '../../messages/i18n.ts';
import { showEventsAt, useNavigation } from '../../stores/navigation-store.ts';
import { useCluster, useEvents } from '../../stores/cluster-store.ts';
import { selectNodes, selectRequest } from '../../stores/selection-store.ts';
import { TextBox } from '../../ui/fields.tsx';
import { formatTimestamp } from '../../ui/format-clock.ts';
import { useFetched } from '../../parts/use-fetched.ts';
import { RowButton, showTruncatedText } from '../../ui/Table.tsx';
import table from '../../ui/table.module.css';
import type { EventText } from '../../parts/describe-event.ts';
import { eventRowsOf, describeIncident, type Death, type EventRow } from '../../parts/describe-incident.ts';
import { showWhatHappened } from '../sequence/what-happened.ts';
import { mergeEvents } from './merge-events.ts';
import styles from './timeline.module.css';
import { fireAndForget } from '../../event-handlers.ts';

const SHOWN_MAX = 300;
const PAGE_SIZE = 1_000;
/** When the list is opened at a timestamp, it shows events up to this long before and after it. */
const AROUND_MS = 30_000;

const NO_EVENTS: readonly JournalEvent[] = [];

export function EventList() {
  const atMs = useNavigation(({ eventsAtMs }) => eventsAtMs);
  const [filter, setFilter] = useState('');
  return (
    <div className={styles['list']}>
      <div className="row between toolbar">
        <h2>{atMs === null ? t('timeline.events') : t('timeline.around', { at: formatTimestamp(atMs) })}</h2>
        <span className="row">
          {atMs !== null && (
            <Button variant="subtle" onClick={() => showEventsAt(null)}>
              {t('timeline.newest')}
            </Button>
          )}
          <TextBox inside={t('timeline.filter')} value={filter} onChange={setFilter} w={240} />
        </span>
      </div>
      {atMs === null ? <Newest filter={filter} /> : <Around atMs={atMs} filter={filter} />}
    </div>
  );
}

/** Returns up to `max` incident rows, newest first. A filter keeps only the incidents and events that match it. */
function useLines(events: readonly JournalEvent[], filter: string, max: number): EventRow[] {
  return useMemo(() => {
    const query = filter.trim().toLowerCase();
    const lines: EventRow[] = [];
    for (const incident of incidentsOf(events).toReversed()) {
      const line = describeIncident(incident);
      const match = line === null || query === '' ? line : filterRow(line, incident, query);
      if (match !== null) lines.push(match);
      if (lines.length >= max) break;
    }
    return lines;
  }, [events, filter, max]);
}

/**
 * Applies the filter to an incident's row. If the incident has several events and some match, returns the row with only
 * those events nested. Otherwise returns the row unchanged if its own text matches, or else null.
 */
function filterRow(line: EventRow, incident: Incident, query: string): EventRow | null {
  const matches = ({ description }: { description: EventText }): boolean =>
    description.text.toLowerCase().includes(query);
  const nested = eventRowsOf(incident.events).filter(matches);
  if (nested.length > 0 && incident.events.length > 1) return { ...line, nested: () => nested };
  return matches(line) ? line : null;
}

function Newest({ filter }: { filter: string }) {
  const recent = useEvents();
  /** All events from the oldest loaded page onward. Empty until the user loads older events. */
  const [history, setHistory] = useState<readonly JournalEvent[]>([]);
  const [max, setMax] = useState(SHOWN_MAX);
  const events = mergeEvents(history, recent);
  // The cluster store keeps only recent events. Copy new ones into `history`, so that no gap appears when the store
  // drops them.
  if (history.length > 0 && events !== history) setHistory(events);
  const lines = useLines(events, filter, max);
  const oldest = events[0];
  const hasHiddenRows = lines.length >= max;
  // Sequence numbers start at 1.
  const hasUnloadedEvents = oldest !== undefined && oldest.seq > 1;
  const showOlder = async (): Promise<void> => {
    setMax(max + PAGE_SIZE);
    // Fetch another page only when all loaded incidents are already listed.
    if (hasHiddenRows || !oldest) return;
    const page = await callPanel('journal.page', { beforeSeq: oldest.seq, limit: PAGE_SIZE });
    if (page) setHistory((previous) => [...page.toReversed(), ...(previous.length === 0 ? events : previous)]);
  };
  return (
    <Lines key={filter} lines={lines} atMs={null} startsExpanded={filter !== ''}>
      {lines.length === 0 && filter !== '' && <p className="pad dim">{t('palette.nothing')}</p>}
      {(hasHiddenRows || hasUnloadedEvents) && (
        <Button variant="subtle" m="sm" onClick={() => fireAndForget(showOlder())}>
          {t('timeline.older')}
        </Button>
      )}
    </Lines>
  );
}

function Around({ atMs, filter }: { atMs: number; filter: string }) {
  const read = useCallback(() => {
    const span = { fromMs: Math.floor(atMs - AROUND_MS), toMs: Math.ceil(atMs + AROUND_MS) };
    return getClient().call('journal.between', { ...span, limit: 1_000 });
  }, [atMs]);
  const events = useFetched(read).value;
  const lines = useLines(events ?? NO_EVENTS, filter, 1_000);
  return (
    <Lines key={filter} lines={lines} atMs={atMs} startsExpanded={filter !== ''}>
      {events !== undefined && lines.length === 0 && <p className="pad dim">{t('timeline.nothing')}</p>}
    </Lines>
  );
}

type LinesProps = {
  lines: readonly EventRow[];
  atMs: number | null;
  startsExpanded: boolean;
  children: React.ReactNode;
};

/** Table of expandable event rows. Highlights the row nearest to `atMs` and scrolls to it. */
function Lines({ lines, atMs, startsExpanded, children }: LinesProps) {
  // IDs of the rows that the user has toggled. These rows are in the opposite state to `startsExpanded`.
  const [toggled, setToggled] = useState<ReadonlySet<string>>(new Set());
  const isOwnCluster = useCluster(({ project }) => project === null);
  const toggle = (id: string): void => setToggled((ids) => ids.symmetricDifference(new Set([id])));
  const distance = (line: EventRow): number => (atMs === null ? Infinity : Math.abs(line.atMs - atMs));
  const nearest = atMs === null ? undefined : lines.toSorted((a, b) => distance(a) - distance(b))[0];
  const renderRow = (line: EventRow, depth: number): React.ReactNode => {
    const isOpen = toggled.has(line.id) ? !startsExpanded : startsExpanded;
    const isExpanded = line.nested !== null && isOpen;
    return (
      <Fragment key={line.id}>
        <tr
          data-selected={line === nearest}
          ref={line === nearest ? (element) => element?.scrollIntoView({ block: 'center' }) : undefined}
        >
          <td className="mono dim">{formatTimestamp(line.atMs, true)}</td>
          <td data-wide onMouseEnter={showTruncatedText} style={{ paddingLeft: 8 + depth * 22 }}>
            <ActionIcon
              size={20}
              mr={4}
              aria-expanded={isExpanded}
              aria-label={t('incident.show', { what: line.description.text })}
              style={{ verticalAlign: 'middle', visibility: line.nested === null ? 'hidden' : 'visible' }}
              onClick={() => toggle(line.id)}
            >
              {isExpanded ? <IconChevronDown size={14} /> : <IconChevronRight size={14} />}
            </ActionIcon>
            <span className="dotted" data-tone={line.description.tone} />
            <EventText description={line.description} />
            {line.endMs !== undefined && (
              <span
                className="dim"
                title={`${formatTimestamp(line.atMs, true)} – ${formatTimestamp(line.endMs, true)}`}
              >
                {` · ${t('incident.span', { took: formatMs(line.endMs - line.atMs) })}`}
              </span>
            )}
          </td>
          <td>{isOwnCluster && <WhatHappenedLinks deaths={line.deaths ?? []} />}</td>
        </tr>
        {isExpanded && line.nested?.().map((nested) => renderRow(nested, depth + 1))}
      </Fragment>
    );
  };
  return (
    <div className={table['scroll']} tabIndex={0} role="group" aria-label={t('timeline.events')}>
      <table className={table['table']} aria-label={t('timeline.events')}>
        <tbody>{lines.map((line) => renderRow(line, 0))}</tbody>
      </table>
      {children}
    </div>
  );
}

/**
 * Maximum number of "What happened?" links on an incident's row. If more nodes died, the links appear on the nested
 * "declared dead" rows instead.
 */
const LINKS_MAX = 2;

function WhatHappenedLinks({ deaths }: { deaths: readonly Death[] }) {
  return (
    <span className={styles['links']}>
      {deaths.slice(0, LINKS_MAX).map(({ node, atMs }) => (
        <Button key={node} variant="subtle" size="compact-xs" onClick={() => showWhatHappened(node, atMs)}>
          {t('outage.title', { node })}
        </Button>
      ))}
    </span>
  );
}

function EventText({ description: { node, request, text } }: { description: EventText }) {
  if (request) return <RowButton onClick={() => selectRequest(request)}>{text}</RowButton>;
  if (node) return <RowButton onClick={() => selectNodes([node])}>{text}</RowButton>;
  return <span>{text}</span>;
}
