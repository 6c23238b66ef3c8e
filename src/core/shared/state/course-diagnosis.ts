/**
 * Live diagnosis of a student's program. Derives from the reports of the master and headnode which protocol steps have
 * succeeded, failed or are still pending.
 */
import type { ExternalStep } from '#protocol/external.ts';

/**
 * The checks for each kind of program, in protocol order. A socket program has the kind `unknown` until it sends a
 * keyword that identifies it as a `client` or a `datanode`. That keyword passes the `word` check.
 */
export const CHECKS = {
  webhook: ['health', 'give-id', 'register', 'task-sent', 'result'],
  pulling: ['ask', 'task-sent', 'result'],
  order: ['order', 'command'],
  unknown: ['connected', 'word'],
  client: ['connected', 'word', 'stored'],
  datanode: ['connected', 'word', 'heartbeat'],
  calculator: ['submit', 'outcome'],
  lines: ['connected', 'line', 'quit'],
  page: ['page-call'],
} as const;
export type ProgramKind = keyof typeof CHECKS;
export type CheckName = (typeof CHECKS)[ProgramKind][number];

/**
 * The state of one check. If it is `failed`, `reason` is the error from the node that received the request. `fixHint` says
 * what the student should fix: the request's path, the shape of its body, or a registered worker that has `stopped`.
 */
export type ProtocolCheck = {
  check: CheckName;
  state: 'waiting' | 'done' | 'failed';
  times: number;
  atMs: number | null;
  code: string | null;
  reason: string | null;
  fixHint: 'path' | 'shape' | 'stopped' | null;
};

/**
 * A student's program. `peer` is its webhook URL, name or address. All programs that place or fetch orders share one
 * entry, with the kind `order` and an empty `peer`. `ended` is true once the program has disconnected.
 */
export type ObservedProgram = {
  id: string;
  kind: ProgramKind;
  peer: string;
  node: string | null;
  atMs: number;
  ended: boolean;
  /** The task that a worker was sent last. */
  task?: string;
  /** Set if this entry holds only a result, which one of several workers sent. */
  isAnonymous?: true;
  checks: ProtocolCheck[];
};

export const PROGRAMS_KEPT = 20;

/**
 * Applies one protocol step to its program, and moves that program to the front of the list. If the list grows beyond
 * `PROGRAMS_KEPT`, one program is removed, preferably a disconnected one.
 */
export function programsAfter(programs: readonly ObservedProgram[], step: ExternalStep): ObservedProgram[] {
  const current = programOf(programs, step);
  const { id } = current;
  const after = programAfter(current, step);
  const all = [after, ...programs.filter((program) => program.id !== id)];
  if (all.length <= PROGRAMS_KEPT) return all;
  const oldestGone = all.findLastIndex(({ ended }) => ended);
  // Remove the oldest disconnected program, or else the oldest program. Never remove index 0, which was just updated.
  return all.toSpliced(oldestGone > 0 ? oldestGone : -1, 1);
}

function programOf(programs: readonly ObservedProgram[], step: ExternalStep): ObservedProgram {
  const id = idOf(step);
  const workers = programs.filter(({ kind, node }) => kind === step.external && node !== null);
  const own = programs.find((program) => program.id === id);
  if (!isAnonymousResult(step) || workers.length === 0) return own ?? newProgram(id, step);
  const alive = workers.filter(({ ended }) => !ended);
  const suspects = [
    workers.filter(({ task }) => task !== undefined && task === step.task),
    alive.filter(owesResult),
    alive,
  ];
  const [sender, another] = suspects.find(({ length }) => length > 0) ?? [];
  if (sender !== undefined && another === undefined) return sender;
  return own ?? { ...newProgram(id, step), isAnonymous: true, checks: [waitingCheck('result')] };
}

/** A webhook worker's result never names its sender. A pull worker's does, unless its path or body is wrong. */
const isAnonymousResult = (step: ExternalStep): boolean =>
  step.step === 'result' && step.node === null && (step.external === 'webhook' || fixHintOf(step) !== null);

function owesResult({ checks }: ObservedProgram): boolean {
  const [sent, result] = [carriedOver(checks, 'task-sent'), carriedOver(checks, 'result')];
  return sent.atMs !== null && (result.state !== 'done' || (result.atMs ?? 0) < sent.atMs);
}

function idOf({ external, peer, step }: ExternalStep): string {
  // One program may place an order and another may fetch it, so all order steps share one entry.
  if (external === 'pulling' && isOrderStep(step)) return 'order';
  return `${external} ${peer}`;
}

const isOrderStep = (step: ExternalStep['step']): boolean =>
  step === 'order' || step === 'command' || step === 'handed-over';

function newProgram(id: string, { external, peer, atMs }: ExternalStep): ObservedProgram {
  const kindByProtocol = external === 'socket' ? 'unknown' : external;
  const kind = id === 'order' ? 'order' : kindByProtocol;
  return {
    id,
    kind,
    peer: kind === 'order' ? '' : peer,
    node: null,
    atMs,
    ended: false,
    checks: CHECKS[kind].map(waitingCheck),
  };
}

const waitingCheck = (check: CheckName): ProtocolCheck => ({
  check,
  state: 'waiting',
  times: 0,
  atMs: null,
  code: null,
  reason: null,
  fixHint: null,
});

/**
 * Applies a protocol step to its program. The checks that belong to the step pass or fail with it. A successful step
 * also marks earlier checks that are still waiting as passed, because the program could not have come this far
 * otherwise.
 */
function programAfter(before: ObservedProgram, step: ExternalStep): ObservedProgram {
  const kind = kindOf(step) ?? before.kind;
  const checks = kind === before.kind ? before.checks : CHECKS[kind].map((name) => carriedOver(before.checks, name));
  const namesToUpdate = checksOf(step);
  const provedCount = step.ok ? provedBy(step, checks) : 0;
  // Only a successful step shows that a disconnected program is back.
  const isStillDisconnected = before.ended && !step.ok;
  return {
    ...before,
    kind,
    atMs: step.atMs,
    node: step.node ?? before.node,
    ...(step.step === 'task-sent' && step.task !== undefined && { task: step.task }),
    ended: isEnd(step) || isStillDisconnected,
    checks: checks.map((check, index) => {
      if (namesToUpdate.includes(check.check)) return checkAfter(check, step);
      const isImplied = index < provedCount && check.state === 'waiting';
      return isImplied ? { ...check, state: 'done' } : check;
    }),
  };
}

/** Infers from a step whether a socket program is a client or a datanode; null if the step does not reveal that. */
function kindOf({ step }: ExternalStep): ProgramKind | null {
  if (step === 'is-client' || step === 'stored') return 'client';
  return step === 'is-datanode' || step === 'joined' || step === 'heartbeat' ? 'datanode' : null;
}

/** Returns how many of the program's first checks this step proves to have passed, even if they were not observed. */
function provedBy({ external, step, node }: ExternalStep, checks: readonly ProtocolCheck[]): number {
  // Health checks continue after registration. If the worker already has a node name, it must have registered.
  if (external === 'webhook' && step === 'health' && node !== null) return CHECKS.webhook.indexOf('task-sent');
  // A client may quit without sending a request line. So `quit` implies only the checks before `line`.
  return step === 'quit' ? CHECKS.lines.indexOf('line') : checks.findLastIndex(({ check }) => check === step);
}

/**
 * Returns the existing check with this name, or a new waiting one. This preserves progress when a program's kind
 * changes.
 */
const carriedOver = (checks: readonly ProtocolCheck[], name: CheckName): ProtocolCheck =>
  checks.find(({ check }) => check === name) ?? waitingCheck(name);

const isEnd = ({ step }: ExternalStep): boolean =>
  step === 'closed' || step === 'left' || step === 'forgotten' || step === 'silent';

/** Applies a step's outcome to a check. A failure overrides an earlier success, because it is what needs fixing now. */
function checkAfter(check: ProtocolCheck, step: ExternalStep): ProtocolCheck {
  const { ok, atMs, code = null, reason = null, times = 1 } = step;
  if (!ok) return { ...check, state: 'failed', atMs, code, reason, fixHint: fixHintOf(step) };
  return { ...check, state: 'done', times: check.times + times, atMs, code: null, reason: null, fixHint: null };
}

function fixHintOf({ astray, code, external }: ExternalStep): ProtocolCheck['fixHint'] {
  if (astray === true) return 'path';
  // Only calls to a registered worker fail with these codes.
  if (external === 'webhook' && (code === 'silent' || code === 'other-id')) return 'stopped';
  return code === 'unprocessable' || code === 'bad-json' ? 'shape' : null;
}

/** Maps each step to the check that it updates, where their names differ. */
const CHECK_OF: Partial<Record<ExternalStep['step'], CheckName>> = {
  'nothing-to-do': 'ask',
  silent: 'ask',
  'is-client': 'word',
  'is-datanode': 'word',
  'strange-word': 'word',
  'handed-over': 'command',
};

/**
 * Returns the names of the checks that a step updates. For a step without a check, it returns the step's own name,
 * which updates nothing.
 */
function checksOf({ external, step, ok, code }: ExternalStep): readonly string[] {
  // Registration first calls the worker's health endpoint and then gives the worker its id. The error code tells which
  // of those checks failed.
  if (step === 'register' && code === 'external-unhealthy') return ['health'];
  if (step === 'register' && code === 'external-refused') return ['give-id'];
  if (step === 'task-sent' && external === 'pulling') return ['ask', step];
  if (step === 'closed' && !ok) return ['connected'];
  return [CHECK_OF[step] ?? step];
}
