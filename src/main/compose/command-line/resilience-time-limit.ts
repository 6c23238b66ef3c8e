/** `--time`: stops the whole command as Ctrl-C does, early enough to delete the copy within the limit. */
import { parseDuration, throwUsageError } from '#core/shared/input/parse-values.ts';
import type { CommandPorts } from '../../shared/command-line/ports.ts';

const DAY_MS = 86_400_000;
/** The part of the limit that is kept for the report and the cleanup, and its maximum. */
const [RESERVE, RESERVE_MS_MAX] = [0.1, 15_000];

export type TimeLimit = { ports: CommandPorts; stopsAtMs: number; isReached(): boolean };

/** Throws `bad-usage`. */
export function limitTime(ports: CommandPorts, text: string | undefined): TimeLimit {
  if (text === undefined) return { ports, stopsAtMs: Infinity, isReached: () => false };
  const limitMs = parseDuration(text);
  if (limitMs < 1_000 || limitMs > DAY_MS) throwUsageError('--time must be between 1s and 24h');
  const workMs = Math.round(limitMs - Math.min(RESERVE_MS_MAX, RESERVE * limitMs));
  const reached = AbortSignal.timeout(workMs);
  const onSignal: CommandPorts['onSignal'] = (stop) => {
    ports.onSignal(stop);
    if (reached.aborted) stop('SIGINT');
    else reached.addEventListener('abort', () => stop('SIGINT'));
  };
  return { ports: { ...ports, onSignal }, stopsAtMs: Date.now() + workMs, isReached: () => reached.aborted };
}
