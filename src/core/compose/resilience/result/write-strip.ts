/** Under `cut`, writes are sent one at a time. This assigns the calls to them, and says what cutting each call did. Pure. */
import { OUTSIDE } from '../../../shared/services/traffic.ts';
import type { Proof, ProofWrite } from '../audit/proof.ts';
import { isHousekeeping, isLogin } from '../facts/calls.ts';
import type { EvidenceStep } from '../facts/evidence-step.ts';
import { mayWrite } from '../facts/writes.ts';
import type { LogLine, StripCall, WriteStrip } from '../logs/circumstances.ts';
import { blameCuts, positionsOf, usualPositions, wasCut, type Position } from '../logs/cut-points.ts';
import { startedIn, type TimeRange } from '../recording/timeline.ts';
import type { WeaknessKind } from '../weakness-kind.ts';
import type { CheckTraffic } from './check-traffic.ts';

/** The runtime timestamps a line up to this long after it was written. */
export const LOG_LAG_MS = 50;
/** A job that follows a write usually makes its calls within this time. */
const JOB_MS = 3_000;
const STRIP_CALLS_MAX = 200;
/** Slow requests overlap all the same. Among more than this many others, time does not tell whose a call is. */
export const OVERLAPS_MAX = 1;

/** One copy of a request: its calls, and the period in which log lines belong to it. */
export type Copy = { range: TimeRange; positions: Position[] };
type WriteCopy = Copy & { write: ProofWrite; isAlone: boolean };

/** How many of `all` were in flight together with this one of them. */
export const overlapsOf = ({ startMs, endMs }: TimeRange, all: readonly TimeRange[]): number =>
  all.filter((one) => one.startMs < endMs && one.endMs > startMs).length - 1;

/** `sent` has all writes, also those of other requests. */
export function copiesOf(
  { during, calls, worker }: CheckTraffic,
  proof: Proof,
  sent: readonly TimeRange[],
): WriteCopy[] {
  const places = proof.destinations.map(({ name }) => name);
  return proof.writes.map((write) => {
    // The proof's times are rounded.
    const [startMs, responseMs] = [during.startMs + write.atMs - 1, during.startMs + write.endMs + 1];
    const nextMs = sent.reduce(
      (least, one) => (one.startMs > startMs + 2 ? Math.min(least, one.startMs) : least),
      responseMs + JOB_MS,
    );
    const own = startedIn(calls, { startMs, endMs: Math.max(responseMs, nextMs) }).filter(
      // After the response, the reads of a service that serves requests belong to other requests.
      (call) => !isHousekeeping(call) && !isLogin(call) && (worker || call.startMs <= responseMs || mayWrite(call)),
    );
    const settledMs = worker ? Infinity : Math.max(responseMs, own.at(-1)?.startMs ?? 0) + LOG_LAG_MS;
    const endMs = Math.max(responseMs, Math.min(settledMs, nextMs));
    const overlaps = overlapsOf({ startMs: startMs + 2, endMs: responseMs - 2 }, sent);
    const positions = overlaps > OVERLAPS_MAX ? [] : positionsOf(own, places);
    return { write, isAlone: overlaps <= 0, range: { startMs, endMs }, positions };
  });
}

export function wrongAmong(copies: readonly WriteCopy[], { writes }: Proof): WriteCopy[] {
  const marks = new Set(writes.flatMap(({ mark, steps }) => (steps === undefined ? [] : [mark])));
  return copies.filter(({ write: { mark } }) => mark !== null && marks.has(mark));
}

/** `weaknesses` are those of one request. Null unless each of them shows in single writes, and a cut accounts for some. */
export function stripOf(
  check: CheckTraffic,
  weaknesses: readonly { kind: WeaknessKind; proof: Proof }[],
  sent: readonly TimeRange[],
  logOf: (copy: Copy) => LogLine[],
): WriteStrip | null {
  const proof = weaknesses[0]?.proof;
  if (proof === undefined) return null;
  const all = copiesOf(check, proof, sent);
  const shown = weaknesses.map((one) => ({ kind: one.kind, wrong: wrongAmong(all, one.proof) }));
  const blamed = shown.flatMap(({ kind, wrong }) => blameCuts(all, wrong).map((blame) => ({ kind, ...blame })));
  if (blamed.length === 0 || shown.some(({ wrong }) => wrong.length === 0)) return null;
  const right = all.filter((copy) => !shown.some(({ wrong }) => wrong.includes(copy)));
  const whole = all.filter(({ write, isAlone, positions }) => isAlone && write.isAcknowledged && positions.length > 0);
  const uncut = whole.filter(({ positions }) => !positions.some(wasCut));
  const intact = uncut.length > 0 ? uncut : whole;
  const required = blamed.map(({ position }) => position);
  const callOf = ({ key, name }: Position): StripCall => {
    const cut = all.filter(({ positions }) => positions.some((one) => one.key === key && wasCut(one)));
    const own = blamed.filter(({ position }) => position.key === key);
    const groups = [
      ['unsafe', cut.filter((copy) => own.some(({ copies }) => copies.includes(copy)))],
      ['fails', cut.filter((copy) => right.includes(copy) && !copy.write.isAcknowledged)],
      ['harmless', cut.filter((copy) => right.includes(copy))],
    ] as const;
    const [result, copies] = groups.find(([, { length }]) => length > 0) ?? ['uncut', []];
    const example = own[0]?.copies[0] ?? copies[0];
    return {
      name,
      result,
      ...(own[0] && { kind: own[0].kind }),
      count: copies.length,
      total: cut.length,
      steps: example ? stepsOf(check, proof, example, key) : [],
      log: example ? logOf(example) : [],
    };
  };
  const calls = usualPositions(all, intact, required).slice(0, STRIP_CALLS_MAX).map(callOf);
  return { request: proof.request, from: check.edge.from, to: check.edge.to, faultMs: proof.faultMs, calls };
}

/** The request, the last change that it made permanent, the call that was cut, and that call's repetition. */
function stepsOf(
  { during, edge }: CheckTraffic,
  proof: Proof,
  { write, positions }: WriteCopy,
  key: string,
): EvidenceStep[] {
  const since = (atMs: number): number => Math.round(atMs - during.startMs);
  const index = positions.findIndex((one) => one.key === key);
  const cut = positions[index];
  const before = positions.slice(0, index).findLast(({ name }) => name === cut?.after);
  const again = positions.slice(index + 1).find(({ name }) => name === cut?.name);
  const calls = [before ?? [], cut ?? [], again ?? []].flat().map(({ name, call }): EvidenceStep => {
    const { from, to, startMs, endMs, outcome, isCut } = call;
    return {
      type: 'call',
      from,
      to,
      name,
      atMs: since(startMs),
      endMs: endMs && since(endMs),
      outcome,
      ...(isCut && { isCut }),
    };
  });
  const { atMs, endMs, status } = write;
  const entry = proof.writes
    .flatMap(({ steps = [] }) => steps)
    .find((step) => step.type === 'call' && step.from === OUTSIDE);
  const to = entry?.type === 'call' ? entry.to : edge.from;
  const outcome = status === null ? 'reset' : status >= 500 ? 'error' : 'answered';
  return [
    { type: 'call', from: OUTSIDE, to, name: proof.request, atMs, endMs, outcome, ...(status && { status }) },
    ...calls,
  ];
}
