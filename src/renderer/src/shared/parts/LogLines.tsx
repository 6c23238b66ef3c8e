/** Filterable log view for one or several nodes, newest line last. */
import { ActionIcon, Tooltip } from '@mantine/core';
import { memo, useEffect, useMemo, useRef, useState, type CSSProperties, type ReactNode } from 'react';
import { IconCopy } from 'virtual:icons';
import { copyText } from '../actions.ts';
import { t } from '../messages/i18n.ts';
import { fireAndForget } from '../event-handlers.ts';
import { selectNodes } from '../stores/selection-store.ts';
import { TextBox, Toggle } from '../ui/fields.tsx';
import { formatClock } from '../ui/format-clock.ts';
import styles from './logs.module.css';
import { timestampPrefixLength, withoutPrefix } from './timestamp-prefix.ts';
import { terminalLine, type Piece } from './terminal-text.ts';
import type { LogLine } from './use-logs.ts';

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
          {lines.length > 0 && shown.every(({ restarted }) => restarted) && filter.trim() !== '' && (
            <div className="dim">{t('logs.no-match', { filter: filter.trim() })}</div>
          )}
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
