/**
 * Gives every position of a request or job its turn to be cut. Pure. A round has these stages:
 *
 * 1. `after`: each write is cut once after it was served, and then everything passes for a moment. Nothing else is cut,
 *    so later writes are reached, the cut meets a first attempt, and its retry gets through.
 * 2. `before`: each write is cut once before it is served.
 * 3. `sweep`: all positions are cut in rotation, which breaks enough connections to empty a pool that leaks.
 *
 * A write that is too rare to come during its stage is cut when it does come.
 */
import type { Position, Role } from './call-positions.ts';

export type ResponseCut = 'whole' | 'halfway';
type Stage = 'after' | 'before' | 'sweep';

/** Time in which everything passes after a served write was cut. */
const RETRY_MS = 500;
/** By round: the time without a cut that ends the `after` stage. A retry with a shorter backoff gets through. */
const SETTLE_MS = [1_200, 1_700, 3_200];
/** The `after` stage ends at this age even if new positions keep coming. The next round then continues it. */
const AFTER_MS_MAX = 8_000;
/** How long a stage waits for a position that has not had its turn. */
const WAIT_MS = 1_000;
/** After the first sweep, how long it waits for a write that has never had one. Slow requests come a second apart. */
const MISSED_WAIT_MS = 3_000;
const SWEEP_MS = 4_000;
/** Time between rounds, in which the retries of the sweep's calls pass. */
const PAUSE_MS = 400;
/** Minimum time between two cuts of a sweep, so that most calls of a busy caller pass. */
const SPACING_MS = 20;
/** Longer pauses in the traffic count as this long, so that a rare job advances the stages like a frequent one. */
const IDLE_MS_MAX = 300;
/** Calls that a write lets pass between its turns, so that even a rare job reaches its later writes. */
const PASSES_MIN = 3;
/** Cuts per rotation. A failed BEGIN leaks one connection, so it needs many. */
const CUTS: Record<Exclude<Role, 'login'>, number> = { begin: 3, read: 1, write: 1, setup: 1 };
/** Logins and setup precede the calls, so they get only one cut after this many others. */
const CUTS_PER_SETUP = 3;
const TURNS_MAX = 2_000;

/** One side of a write. `round` is that of its latest cut, and `passes` counts the calls since then. */
type WriteTurn = { side: Stage; round: number; passes: number; seenMs: number; isAnswered?: true };
/** A position's cuts in its latest rotation. The rotation waits for it if `isAwaited`. */
type SweepTurn = { rotation: number; left: number; cuts: number; seenMs: number; isAwaited: boolean };

const newTurn = (side: Stage): WriteTurn => ({ side, round: -1, passes: PASSES_MIN, seenMs: 0 });

export class CutTurns {
  readonly #writes = new Map<string, WriteTurn>();
  readonly #swept = new Map<string, SweepTurn>();
  /** The clock of all other times. It stops while the traffic is idle. */
  #nowMs = 0;
  #lastCallMs: number | null = null;
  #stage: Stage = 'after';
  #stageStartMs = 0;
  #lastCutMs = 0;
  #quietUntilMs = 0;
  #round = 0;
  /** Whether the `after` stage ended before all writes had their turn. */
  #isUnfinished = false;
  #hasSwept = false;
  #rotation = 0;
  #rotationStartMs = 0;
  #cutsSinceSetup = 0;
  /** False while the traffic consists of logins, setup and pings, as that of a health check does. */
  #hasCalls = false;

  cutsBefore(position: Position, nowMs: number): boolean {
    this.#advance(nowMs);
    this.#hasCalls ||= position.role !== 'login' && position.role !== 'setup';
    const isTurn = position.role === 'write' && this.#takeWriteTurn(position.name, 'before');
    const maySweep = position.isCutAfter !== true && !this.#awaitsFirstResponse(position);
    return isTurn || (maySweep && this.#takeSweepTurn(position) !== null);
  }

  cutsAfter(position: Position, responseBytes: number, nowMs: number): ResponseCut | null {
    this.#advance(nowMs);
    if (position.role !== 'write') return position.isCutAfter === true ? this.#takeSweepTurn(position) : null;
    remember(this.#writes, `before ${position.name}`, newTurn('before')).isAnswered = true;
    // The response's size tells a poll that took a job from one that found none.
    if (!this.#takeWriteTurn(`${position.name} ${Math.round(Math.log2(responseBytes))}`, 'after')) return null;
    this.#quietUntilMs = this.#nowMs + RETRY_MS;
    // A caller may take half a response for a success, so the first rounds drop all of it.
    return this.#round % SETTLE_MS.length === SETTLE_MS.length - 1 ? 'halfway' : 'whole';
  }

  /**
   * A response may be recognized only on a new connection, as the confirm of an AMQP message is. So a write that has shown
   * none passes once after its cut, or a sweep would keep it from ever being cut on that side.
   */
  #awaitsFirstResponse({ name, role }: Position): boolean {
    const turn = role === 'write' ? this.#writes.get(`before ${name}`) : undefined;
    return turn !== undefined && !turn.isAnswered && turn.passes === 1;
  }

  #advance(realMs: number): void {
    this.#nowMs += Math.min(IDLE_MS_MAX, realMs - (this.#lastCallMs ?? realMs));
    this.#lastCallMs = realMs;
    const ageMs = this.#nowMs - this.#stageStartMs;
    const idleMs = Math.min(ageMs, this.#nowMs - this.#lastCutMs);
    if (this.#hasSwept && idleMs < MISSED_WAIT_MS && ageMs < AFTER_MS_MAX && this.#hasMissedWrite()) return;
    if (this.#stage === 'after') {
      this.#isUnfinished = idleMs < (SETTLE_MS[this.#round % SETTLE_MS.length] ?? 0);
      if (!this.#isUnfinished || ageMs >= AFTER_MS_MAX) this.#enter('before');
    } else if (this.#stage === 'before') {
      const isAwaited = (turn: WriteTurn) =>
        turn.side === 'before' && this.#isDue(turn) && turn.seenMs >= this.#stageStartMs - WAIT_MS;
      if (idleMs >= WAIT_MS || ageMs >= SWEEP_MS || ![...this.#writes.values()].some(isAwaited)) this.#enter('sweep');
    } else if (ageMs >= SWEEP_MS) {
      this.#hasSwept = true;
      this.#round += Number(!this.#isUnfinished);
      this.#quietUntilMs = Math.max(this.#quietUntilMs, this.#nowMs + PAUSE_MS);
      this.#enter('after');
    }
  }

  /** Whether a recurring write has never been cut on this stage's side. */
  #hasMissedWrite(): boolean {
    const isMissed = ({ side, round, passes }: WriteTurn) =>
      side === this.#stage && round < 0 && passes > PASSES_MIN + 1;
    return [...this.#writes.values()].some(isMissed);
  }

  #enter(stage: Stage): void {
    this.#stage = stage;
    this.#stageStartMs = this.#nowMs;
  }

  #isDue({ round, passes }: WriteTurn): boolean {
    return round < this.#round && passes >= PASSES_MIN;
  }

  #takeWriteTurn(name: string, side: 'before' | 'after'): boolean {
    const turn = remember(this.#writes, `${side} ${name}`, newTurn(side));
    turn.seenMs = this.#nowMs;
    const isInStage = this.#stage === 'after' ? side === 'after' : side === 'before' || !this.#isUnfinished;
    if (!isInStage || this.#nowMs < this.#quietUntilMs || !this.#isDue(turn)) {
      turn.passes += 1;
      return false;
    }
    Object.assign(turn, { round: this.#round, passes: 0 });
    this.#lastCutMs = this.#nowMs;
    return true;
  }

  #takeSweepTurn({ name, role, isBlocking }: Position): ResponseCut | null {
    const isAwaited = (role === 'read' || role === 'begin') && isBlocking !== true;
    const turn = remember(this.#swept, `${role} ${name}`, { rotation: -1, left: 0, cuts: 0, seenMs: 0, isAwaited });
    turn.seenMs = this.#nowMs;
    if (this.#stage !== 'sweep' || this.#nowMs < Math.max(this.#quietUntilMs, this.#lastCutMs + SPACING_MS))
      return null;
    const isSetup = role === 'login' || role === 'setup';
    const isAlone = role === 'setup' && !this.#hasCalls;
    if (isSetup && !isAlone && this.#cutsSinceSetup < CUTS_PER_SETUP) return null;
    // A login that was just cut yields once, to the setup that follows it. So does a ping, to the next.
    if (role === 'login' || isAlone ? turn.left++ % 2 === 1 : !this.#rotate(turn, CUTS[role], isSetup)) return null;
    this.#cutsSinceSetup = isSetup ? 0 : this.#cutsSinceSetup + 1;
    this.#lastCutMs = this.#nowMs;
    turn.cuts += 1;
    return role === 'read' && turn.cuts % 2 === 0 ? 'halfway' : 'whole';
  }

  /** Takes one of the position's cuts. If it has none left, starts the next rotation, unless others still wait. */
  #rotate(turn: SweepTurn, cuts: number, isSetup: boolean): boolean {
    const isSpent = ({ rotation, left }: SweepTurn) => rotation === this.#rotation && left === 0;
    if (isSpent(turn)) {
      // Later calls of a request are not seen while its earlier ones are cut.
      const sinceMs = Math.max(this.#stageStartMs, this.#rotationStartMs) - WAIT_MS;
      const isWaiting = (other: SweepTurn) => other.isAwaited && !isSpent(other) && other.seenMs > sinceMs;
      const mayWait = this.#nowMs - Math.max(this.#stageStartMs, this.#lastCutMs) < WAIT_MS;
      if (isSetup || (mayWait && [...this.#swept.values()].some(isWaiting))) return false;
      this.#rotation += 1;
      this.#rotationStartMs = this.#nowMs;
    }
    if (turn.rotation < this.#rotation) Object.assign(turn, { rotation: this.#rotation, left: cuts });
    turn.left -= 1;
    return true;
  }
}

/** Returns the entry, or adds `initial` in place of the oldest one if the map is full. */
function remember<Turn>(turns: Map<string, Turn>, key: string, initial: NoInfer<Turn>): Turn {
  const known = turns.get(key);
  if (known !== undefined) return known;
  if (turns.size >= TURNS_MAX) turns.delete(turns.keys().next().value ?? '');
  turns.set(key, initial);
  return initial;
}
