/**
 * Common names of unfinished states. They are hints for work that is too quick to be seen in progress, or too slow to be
 * seen ending. None makes a state final. Pure.
 */
import type { RowState } from '#protocol/row-state.ts';

const RUNNING = new Set(['active', 'running', 'processing', 'executing', 'doing', 'started', 'in_progress']);
const WAITING = new Set(['created', 'queued', 'pending', 'waiting', 'available', 'todo', 'new', 'retry']);

export const soundsRunning = (label: string): boolean => RUNNING.has(label.toLowerCase());
export const soundsOpen = (label: string): boolean => soundsRunning(label) || WAITING.has(label.toLowerCase());
export const soundsFailed = (label: string): boolean => /fail|error/i.test(label);

/** Unlike `active` or `new`, these seldom last. */
export const soundsUnfinished = (row: RowState): boolean =>
  Object.values(row).some((label) => soundsOpen(label) && !/^(?:active|available|created|new)$/i.test(label));
