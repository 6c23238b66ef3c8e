/** Formats the protocol steps of students' programs as the log file that the courses require. */
import type { ExternalStep } from '#protocol/external.ts';

export const COURSE_LOG_FILE = 'course.log';

/** The timestamp format that the courses require: dd/mm/yyyy, HH:MM:SS. */
const FORMAT = {
  day: '2-digit',
  month: '2-digit',
  year: 'numeric',
  hour: '2-digit',
  minute: '2-digit',
  second: '2-digit',
  hourCycle: 'h23',
} as const;

/** A batch of steps from the journal. `dropped` is the number of steps that were lost before this batch. */
type Steps = { steps: readonly ExternalStep[]; dropped: number };

/**
 * Formats the log with one line per step, oldest first. Heartbeats use the course's format, `[dd/mm/yyyy, HH:MM:SS]
 * Alive <port>` or `Dead <port>`. Connections, registrations, stored messages, tasks, orders and request lines are
 * logged too, and dropped steps appear as a count. Timestamps come from the master and headnode, and are shown in
 * `timeZone` (an IANA name; default: this machine's).
 */
export function courseLog(all: readonly Steps[], timeZone?: string): string {
  const format = new Intl.DateTimeFormat('en-GB', { ...FORMAT, timeZone });
  const line = (atMs: number, message: string): string => `[${format.format(atMs)}] ${message}\n`;
  return all
    .flatMap(({ steps, dropped }) => [
      ...(dropped > 0 && steps[0] !== undefined ? [line(steps[0].atMs, `Missing ${dropped}`)] : []),
      ...steps.map((step) => {
        const message = messageOf(step);
        return message === null ? '' : line(step.atMs, message);
      }),
    ])
    .join('');
}

function messageOf(step: ExternalStep): string | null {
  const message = step.external === 'socket' ? socketMessage(step) : httpMessage(step);
  if (message === null) return null;
  return step.times === undefined ? message : `${message} (${step.times} times)`;
}

/** The log message for a step of an HTTP program or a line-mode client; null if the step is not logged. */
function httpMessage({ external, step, ok, peer, node, task = '', reason = '' }: ExternalStep): string | null {
  const byOutcome = (message: string, failed: string): string => (ok ? message : `${failed}: ${reason}`);
  const program = [node, peer].filter((name) => name !== null && name !== '').join(' ') || 'a program';
  switch (step) {
    case 'register':
      return ok ? `Registered ${program}` : null;
    case 'forgotten':
      return `Forgotten ${program}`;
    case 'task-sent':
      return byOutcome(`Task ${task} sent to ${program}`, `Task ${task} refused by ${program}`);
    case 'result':
      return byOutcome(`Task ${task} finished by ${program}`, `Result of task ${task} refused`);
    case 'submit':
      return byOutcome(`Task submitted by ${program}`, `Task of ${program} refused`);
    case 'outcome':
      return byOutcome(`Result read by ${program}`, `No result for ${program}`);
    case 'order':
      return byOutcome('Order placed', 'Order refused');
    case 'command':
      return byOutcome('Order served', 'Order not served');
    case 'handed-over':
      return 'Order handed over';
    case 'line':
      return byOutcome(`Line of ${program} answered`, `Line of ${program} refused`);
    case 'connected':
      return external === 'lines' && ok ? `Connected ${program}` : null;
    case 'quit':
      return `Quit ${program}`;
    default:
      return null;
  }
}

function socketMessage({ step, ok, peer, record, storedAt, replicas = [] }: ExternalStep): string | null {
  const port = peer.slice(peer.lastIndexOf(':') + 1);
  switch (step) {
    case 'heartbeat':
      return `${ok ? 'Alive' : 'Dead'} ${port}`;
    case 'left':
      return `Dead ${port}`;
    case 'connected':
      return ok ? `Connected ${peer}` : null;
    case 'joined':
      return `Registered ${peer}`;
    case 'closed':
      return `Disconnected ${peer}`;
    case 'stored':
      return ok ? `Stored ${record} of ${peer} at ${storedAt} (${replicas.join(', ')})` : null;
    default:
      return null;
  }
}
