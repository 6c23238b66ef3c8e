/**
 * Reports requests from students' programs to the panel's diagnostics: those of calculator clients and line-mode
 * clients, and requests to unknown paths. This is purely informational.
 */
import type { IncomingHttpHeaders } from 'node:http';
import type { CrossOriginRequest, Unrouted } from '../../kit/http/http-server.ts';
import type { HttpRequest } from '../../kit/http/http-types.ts';
import type { ExternalSteps } from '../../kit/external-steps.ts';
import type { Clock } from '../../kit/ports.ts';
import { toOrreryError } from '../../../shared/protocol/errors.ts';
import { PANEL_AGENT, type ExternalStep } from '../../../shared/protocol/external.ts';
import { LOAD_HEADER } from '../../../shared/protocol/balancing.ts';
import type { RowView } from '../decisions/core-types.ts';
import { isFinal } from '../queue/task-row.ts';
import { suggestCall } from './course-calls.ts';

type RequestOrigin = Pick<HttpRequest, 'headers' | 'peer'>;
type StepId = Pick<ExternalStep, 'external' | 'step' | 'task'>;
type StepResult = Pick<ExternalStep, 'ok' | 'code' | 'reason' | 'task' | 'astray'>;

export class ClientActivity {
  readonly #clock: Clock;
  readonly #steps: ExternalSteps;

  constructor(clock: Clock, steps: ExternalSteps) {
    this.#clock = clock;
    this.#steps = steps;
  }

  /**
   * Returns an observer that reports a calculator client's request to the diagnostics. Returns null for requests from
   * the panel or a load test, which are not reported.
   */
  calculator({ headers, peer }: RequestOrigin): CalculatorClient | null {
    if (headers[LOAD_HEADER] !== undefined || headers['user-agent'] === PANEL_AGENT) return null;
    const name = nameOf(headers, peer);
    return new CalculatorClient((step, result) => this.noteStep({ external: 'calculator', step }, name, result));
  }

  noteStep(stepId: StepId, peer: string, result: StepResult): void {
    this.#steps.noteCoalesced({ atMs: Math.round(this.#clock.nowMs()), node: null, peer, ...stepId, ...result });
  }

  /**
   * Runs `read`, which parses a request from a student's program. If it throws, reports the error to the diagnostics
   * and rethrows.
   */
  async read<T>({ headers, peer }: RequestOrigin, stepId: StepId, read: () => T | Promise<T>): Promise<T> {
    try {
      return await read();
    } catch (error) {
      this.noteStep(stepId, nameOf(headers, peer), failedStep(error));
      throw error;
    }
  }

  /** Reports a call from a web page of another origin. */
  page({ origin, method, path, error }: CrossOriginRequest): void {
    const reason = `${method} ${path.slice(0, 100)}`;
    const result = error === null ? { ok: true } : { ok: false, code: error.code, reason };
    this.noteStep({ external: 'page', step: 'page-call' }, origin, result);
  }

  /** Reports a request to an unknown path. Returns the course's endpoint that the client probably meant, or null. */
  unrouted({ method, path, headers, peer, error }: Unrouted): string | null {
    const intended = suggestCall(method, path);
    if (intended === null) return null;
    const { external, step, call } = intended;
    const called = `${method} ${path.slice(0, 100)}`;
    const reason = call === null ? `${called} does not exist; /docs lists the calls` : `${called} instead of ${call}`;
    this.noteStep({ external, step }, nameOf(headers, peer), { ok: false, code: error.code, reason, astray: true });
    return call;
  }
}

/** Observes one request of a calculator client. */
export class CalculatorClient {
  readonly #noteStep: (step: 'submit' | 'outcome', result: StepResult) => void;

  constructor(noteStep: (step: 'submit' | 'outcome', result: StepResult) => void) {
    this.#noteStep = noteStep;
  }

  submitted(): void {
    this.#noteStep('submit', { ok: true });
  }

  /** Reports the outcome of a task that the client has read. Does nothing if the task is unfinished. */
  readTask(row: RowView): void {
    if (!isFinal(row)) return;
    if (row.state === 'DONE') this.#noteStep('outcome', { ok: true });
    else this.#noteStep('outcome', { ok: false, task: row.id, reason: `the task failed: ${row.error ?? 'no reason'}` });
  }

  rejected(step: 'submit' | 'outcome', error: unknown): void {
    this.#noteStep(step, failedStep(error));
  }
}

function failedStep(error: unknown): StepResult {
  const { code, message } = toOrreryError(error);
  return { ok: false, code, reason: message };
}

/**
 * Names a client by address and user agent, such as `10.0.0.7 python-requests/2.28.1`, to tell apart programs on one
 * machine.
 */
function nameOf(headers: IncomingHttpHeaders, peer: string): string {
  const [product = ''] = (headers['user-agent'] ?? '').split(' ', 1);
  return product === '' ? peer : `${peer} ${product.slice(0, 60)}`;
}
