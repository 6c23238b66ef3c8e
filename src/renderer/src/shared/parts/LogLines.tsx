/** Filterable log view for one or several nodes, newest line last, and the `useLogs` hook that streams the lines. */
import { ActionIcon, Tooltip } from '@mantine/core';
import { memo, useEffect, useMemo, useRef, useState, type CSSProperties, type ReactNode } from 'react';
import { IconCopy } from 'virtual:icons';
import { toOrreryError } from '#protocol/errors.ts';
import type { LogPush } from '#contract/contract.ts';
import { copyText } from '../actions.ts';
import { getClient } from '../bridge.ts';
import { t } from '../messages/i18n.ts';
import { fireAndForget } from '../event-handlers.ts';
import { createFrameBatcher } from '../stores/frame-batcher.ts';
import { selectNodes } from '../stores/selection-store.ts';
import { TextBox, Toggle } from '../ui/fields.tsx';
import { formatClock } from '../ui/format-clock.ts';
import styles from './logs.module.css';
import { timestampPrefixLength, withoutPrefix } from './timestamp-prefix.ts';
import { terminalLine, type Piece } from './terminal-text.ts';

const LINES_SHOWN = 500;

/**
 * A parsed log line. `pieces` are its styled text runs, `untimed` is those runs without a leading timestamp, and
 * `plain` is the unstyled text.
 */
type ParsedLine = LogLine & { pieces: Piece[]; untimed: Piece[]; plain: string };
const parsedLines = new WeakMap<LogLine, ParsedLine>();

/** Parses a line's ANSI styles. The result is cached, because filtering scans every line. */
function parseLine(line: LogLine): ParsedLine {
  const existing = parsedLines.get(line);
  if (existing !== undefined) return existing;
  const pieces = terminalLine(line.text);
  const plain = pieces.map(({ text }) => text).join('');
  const parsed = { ...line, pieces, plain, untimed: withoutPrefix(pieces, timestampPrefixLength(plain, line.atMs)) };
  parsedLines.set(line, parsed);
  return parsed;
}

type Props = {
  label: string;
  lines: readonly LogLine[];
  withNodes?: boolean;
  controls?: ReactNode;
  children?: ReactNode;
};

/** Shows log lines with filter, follow and copy controls. `children` are rendered below the last line. */
export function LogLines({ label, lines, withNodes = false, controls, children }: Props) {
  const [filter, setFilter] = useState('');
  const [follow, setFollow] = useState(true);
  const [wraps, setWraps] = useState(!withNodes);
  const scroller = useRef<HTMLDivElement>(null);
  const shown = useMemo(() => {
    const query = filter.trim().toLowerCase();
    const all = lines.map(parseLine);
    // A line that marks a restart of its node passes every filter.
    const matching =
      query === '' ? all : all.filter(({ plain, restarted }) => restarted || plain.toLowerCase().includes(query));
    return matching.slice(-LINES_SHOWN);
  }, [lines, filter]);
  useEffect(() => {
    // The container is `column-reverse`, so offset 0 is at the newest line.
    if (follow) scroller.current?.scrollTo({ top: 0 });
  }, [shown, follow]);
  const copy = (): Promise<void> =>
    copyText(shown.map(({ node, plain }) => (withNodes ? `${node}  ${plain}` : plain)).join('\n'));
  return (
    <section className="stack" style={{ flex: 1, minHeight: 180 }} aria-label={t('page.logs')}>
      <div className="row">
        {controls}
        <TextBox inside={t('logs.filter')} value={filter} onChange={setFilter} style={{ flex: 1 }} />
        {withNodes && <Toggle label={t('logs.wrap')} checked={wraps} onChange={setWraps} />}
        <Toggle label={t('logs.follow')} checked={follow} onChange={setFollow} />
        <Tooltip label={t('logs.copy')}>
          <ActionIcon aria-label={t('logs.copy')} onClick={() => fireAndForget(copy())}>
            <IconCopy size={15} />
          </ActionIcon>
        </Tooltip>
      </div>
      <div
        className={styles['lines']}
        ref={scroller}
        role="log"
        aria-label={label}
        tabIndex={0}
        data-nodes={withNodes}
        data-wraps={wraps}
      >
        <div>
          {shown.map((line) => (
            <LogRow key={line.id} line={line} withNode={withNodes} />
          ))}
          {children}
        </div>
      </div>
    </section>
  );
}

/**
 * Hues that distinguish nodes, in degrees. Consecutive entries are far apart. Red is omitted, because it indicates an
 * error.
 */
const HUES = [255, 150, 320, 75, 200, 290, 115, 350, 225, 175];
const hues = new Map<string, number>();

/**
 * Returns the hue for a node's name. Hues are assigned in order of first appearance and kept for the window's lifetime.
 */
function hueOf(node: string): number {
  const hue = hues.get(node) ?? HUES[hues.size % HUES.length] ?? 0;
  hues.set(node, hue);
  return hue;
}

const LogRow = memo(function OneLine({ line, withNode }: { line: ParsedLine; withNode: boolean }) {
  const { atMs, node, stream, untimed, pieces } = line;
  return (
    <div title={`${atMs === null ? '' : formatClock(atMs, true)} ${stream}`}>
      {withNode && (
        <>
          <time>{atMs === null ? '' : formatClock(atMs, true)}</time>
          <button type="button" style={{ '--hue': hueOf(node) } as CSSProperties} onClick={() => selectNodes([node])}>
            {node}
          </button>
        </>
      )}
      {line.restarted && <span className="dim">{t('logs.restarted', { time: formatClock(atMs ?? 0) })}</span>}
      <span>
        {(withNode ? untimed : pieces).map(({ text, colour, isBold }, at) => (
          <span key={at} style={{ ...(colour && { color: `var(--${colour})` }), ...(isBold && { fontWeight: 600 }) }}>
            {text}
          </span>
        ))}
      </span>
    </div>
  );
});

const LINES_KEPT = 2_000;
const TAIL_LINES = 200;

type LogLine = LogPush & { id: number; node: string };
/**
 * The log lines received so far. `ended` has an entry for each node whose log stream has closed: the error message, or
 * '' after a normal end.
 */
type Logs = { lines: readonly LogLine[]; ended: Readonly<Record<string, string>> };

const NONE: Logs = { lines: [], ended: {} };
let lastId = 0;

/** Merges a batch in timestamp order. Lines without a timestamp sort last, in arrival order. */
function withLines(existing: readonly LogLine[], batch: readonly LogLine[]): LogLine[] {
  const lines = [...existing, ...batch];
  const timeOf = (line: LogLine | undefined): number => line?.atMs ?? Infinity;
  const isUnordered = timeOf(existing.at(-1)) > timeOf(batch[0]);
  if (isUnordered || batch.length > 1) lines.sort((a, b) => timeOf(a) - timeOf(b) || a.id - b.id);
  return lines.slice(-LINES_KEPT);
}

/** Follows the logs of `nodes`, a space-separated list. */
export function useLogs(nodes: string): Logs {
  // `of` records which nodes these lines came from, so that stale lines are not returned after `nodes` changes.
  const [state, setState] = useState<Logs & { of: string }>({ ...NONE, of: nodes });
  useEffect(() => {
    const controller = new AbortController();
    const updateLogs = (next: (prev: Logs) => Logs): void => {
      if (!controller.signal.aborted) setState((prev) => ({ ...next(prev.of === nodes ? prev : NONE), of: nodes }));
    };
    const add = createFrameBatcher<LogLine>((batch) =>
      updateLogs((prev) => ({ ...prev, lines: withLines(prev.lines, batch) })),
    );
    const read = async (node: string): Promise<void> => {
      const input = { node, tailLines: TAIL_LINES, follow: true };
      let errorText = '';
      try {
        for await (const line of getClient().stream('nodes.logs', input, controller.signal))
          add([{ ...line, node, id: (lastId += 1) }]);
      } catch (error) {
        errorText = toOrreryError(error).message;
      }
      updateLogs((prev) => ({ ...prev, ended: { ...prev.ended, [node]: errorText } }));
    };
    for (const node of nodes.split(' ').filter(Boolean)) read(node).catch(reportError);
    return () => controller.abort();
  }, [nodes]);
  return state.of === nodes ? state : NONE;
}
