/** Finds the writes that must not be repeated, and the call that makes each of them permanent. Pure. */
import { isSetupCommand } from '#protocol/setup-commands.ts';
import { median } from '../../statistics.ts';
import type { Call } from '../recording/events.ts';
import { nameOf } from './calls.ts';
import type { Usage } from './usage.ts';

const COMMIT = /^(?:COMMIT|END|EXEC)$/i;
const BOUNDARY = /^(?:COMMIT|END|EXEC|ROLLBACK|DISCARD|BEGIN|START|MULTI)\b/i;

/** For each write that changes its result when repeated, the COMMIT that follows it on its connection, or null. */
export function commitsOf(calls: readonly Call[]): Map<Call, Call | null> {
  const commits = new Map<Call, Call | null>();
  const nextBoundary = new Map<number, Call>();
  for (const call of calls.toReversed()) {
    const boundary = nextBoundary.get(call.callerPort);
    if (call.write === 'once') commits.set(call, boundary && COMMIT.test(nameOf(boundary)) ? boundary : null);
    if (BOUNDARY.test(nameOf(call))) nextBoundary.set(call.callerPort, call);
  }
  return new Map([...commits].reverse());
}

/** The number of the call, in a typical request that has such a write, whose loss leaves the caller unsure. */
export function decisiveCallNumber({ parents }: Usage): number {
  const numbers = [...parents.values()].flatMap(({ samples }) =>
    samples.flatMap((calls) => {
      const counted = calls.filter(({ protocol, command }) => !isSetupCommand(protocol, command));
      return [...commitsOf(calls)].slice(0, 1).map(([write, commit]) => counted.indexOf(commit ?? write) + 1);
    }),
  );
  return Math.max(1, Math.round(median(numbers) ?? 1));
}
