/** Renders a call tree for a terminal. Pure. */
import { collapseCalls, slowestRow, type CallRow } from './collapse-calls.ts';
import type { RequestTree } from './request-tree.ts';

/** Notes on how reliably a call was linked to its parent. `read` means that their trace ids match. */
const CERTAINTY_NOTES = { read: '', certain: '', likely: '  (likely)', doubtful: '  (doubtful)' } as const;
const GAP_NOTES = {
  encrypted: 'encrypted with TLS',
  untapped: 'this service is not observed, so its calls are missing',
  'left-out': 'too many requests to report all: calls may be missing',
} as const;
/** SQL is shortened to this length, to fit a terminal. `--json` has more of it. */
const STATEMENT_LENGTH_MAX = 110;

/**
 * One line of the output. `title` starts with the tree's branch characters (`├─`). `indent` is the prefix that
 * continues those branches on the lines below.
 */
type Line = { row: CallRow; title: string; indent: string };

export function requestText(tree: RequestTree): string {
  const root = collapseCalls(tree);
  const lines = linesOf(root, '', '');
  const slowest = slowestRow(root);
  const titleWidth = Math.max(...lines.map(({ title }) => title.length));
  const calleeWidth = Math.max(...lines.map(({ row }) => row.call.to.length));
  return lines
    .flatMap(({ row, title, indent }) => {
      const { call, durationMs } = row;
      const duration = `${durationMs.toFixed(durationMs < 10 ? 1 : 0).padStart(7)} ms`;
      const arrow = row === slowest?.row ? `   ← ${slowest.percent} % of the time` : '';
      const summary = `${title.padEnd(titleWidth)}  ${call.to.padEnd(calleeWidth)}  ${duration}${arrow}${notesOf(row)}`;
      return call.statement === undefined ? summary : [summary, `${indent}  ${shortened(call.statement)}`];
    })
    .join('\n');
}

function linesOf(row: CallRow, branch: string, indent: string): Line[] {
  const count = row.intervals.length > 1 ? `${row.intervals.length} × ` : '';
  const below = row.children.flatMap((child, index) => {
    const isLast = index === row.children.length - 1;
    return linesOf(child, `${indent}${isLast ? '└─' : '├─'} `, `${indent}${isLast ? '   ' : '│  '}`);
  });
  return [{ row, title: `${branch}${count}${row.call.kind}`, indent }, ...below];
}

function notesOf({ call, intervals, certainty, gap }: CallRow): string {
  const state = call.isWaiting ? '  in flight' : call.hasFailed ? '  failed' : '';
  const injected =
    call.injectedDelayMs === undefined
      ? ''
      : `  (+${call.injectedDelayMs} ms injected${intervals.length > 1 ? ' in each' : ''})`;
  return `${injected}${CERTAINTY_NOTES[certainty]}${state}${gap === null ? '' : `  (${GAP_NOTES[gap]})`}`;
}

const shortened = (text: string): string =>
  text.length > STATEMENT_LENGTH_MAX ? `${text.slice(0, STATEMENT_LENGTH_MAX)}…` : text;
