/** Coded errors, shared by all of Orrery's programs. */
import { ERRORS, type ErrorCode } from './error-table.ts';

export type { ErrorCode } from './error-table.ts';
export type ErrorDetails = Record<string, string | number | boolean>;

/** Body of every HTTP error response, and of every error sent from the main process to the window. */
export type ErrorBody = {
  error: string;
  code: ErrorCode;
  definite: boolean;
  todo: string;
  details?: ErrorDetails;
};

/** An operational error (not a bug), with a code, a description and a remedy. */
export class OrreryError extends Error {
  readonly code: ErrorCode;
  readonly details: ErrorDetails;

  constructor(code: ErrorCode, details: ErrorDetails = {}, options?: { cause?: unknown }) {
    super(describeError(code, details), options);
    this.name = 'OrreryError';
    this.code = code;
    this.details = details;
  }

  get status(): number {
    return ERRORS[this.code].status;
  }

  get definite(): boolean {
    return ERRORS[this.code].definite ?? true;
  }

  toBody(): ErrorBody {
    const { message: error, code, definite, details } = this;
    return { error, code, definite, todo: fill(ERRORS[code].todo, details), details };
  }
}

/** An error as another component reported it. Earlier releases reported no details. */
export class ReportedError extends OrreryError {
  constructor(code: string, message: string, details: ErrorDetails = { reason: message }) {
    super(isErrorCode(code) ? code : 'internal', details);
    this.message = message;
  }
}

/** The result for one node of a multi-node call, which can succeed for some nodes and fail for others. */
export type NodeOutcome = { node: string; ok: boolean; code?: string; error?: string; details?: ErrorDetails };

export function failedOutcome(node: string, { code, message, details }: OrreryError): NodeOutcome {
  return { node, ok: false, code, error: message, details };
}

/** Throws the error of the first node that failed. */
export function throwIfRefused(outcomes: readonly NodeOutcome[]): void {
  const failed = outcomes.find(({ ok }) => !ok);
  if (failed !== undefined)
    throw new ReportedError(failed.code ?? 'internal', failed.error ?? failed.node, failed.details);
}

/** Formats the message for a code with its details. */
export function describeError(code: ErrorCode, details: ErrorDetails = {}): string {
  return fill(ERRORS[code].what, details);
}

/**
 * Returns the message of a thrown value. For an AggregateError without a message, such as a failed connection to every
 * address of a host, the inner messages are joined.
 */
export function messageOf(error: unknown): string {
  if (error instanceof AggregateError && error.message === '') return error.errors.map(messageOf).join('; ');
  return error instanceof Error ? error.message : String(error);
}

/** The message without its full stop, for use inside another sentence. */
export const clauseOf = (error: unknown): string => messageOf(error).replace(/\.$/, '');

/** Converts any thrown value to an OrreryError. Errors of other types get the code `internal`. */
export function toOrreryError(error: unknown, node = 'this node'): OrreryError {
  if (error instanceof OrreryError) return error;
  return new OrreryError('internal', { reason: messageOf(error), node }, { cause: error });
}

export function isErrorCode(code: unknown): code is ErrorCode {
  return typeof code === 'string' && Object.hasOwn(ERRORS, code);
}

/** Fills the placeholders of a message or next step from the error table. */
export function fill(template: string, details: ErrorDetails): string {
  return template.replace(/\{(\w+)\}/g, (_, name: string) => String(details[name] ?? '?'));
}
