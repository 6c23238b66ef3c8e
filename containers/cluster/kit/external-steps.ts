/**
 * Buffers the protocol steps of students' programs (such as connect, register or result) until the next telemetry
 * sample takes them for the diagnostics. On overflow, drops the oldest steps and counts them.
 */
import {
  CLIENT_STEPS_PER_SAMPLE,
  EXTERNAL_STEPS_PER_SAMPLE,
  type ExternalStep,
} from '../../shared/protocol/external.ts';
import { displayText } from '../../shared/protocol/untrusted-text.ts';
import type { MonitorSample } from '../../shared/protocol/stream.ts';

const PEER_LENGTH_MAX = 200;
const REASON_LENGTH_MAX = 300;

/** Sanitises and truncates names and reasons, which are untrusted. */
function sanitised(step: ExternalStep): ExternalStep {
  const peer = displayText(step.peer, PEER_LENGTH_MAX);
  return step.reason === undefined
    ? { ...step, peer }
    : { ...step, peer, reason: displayText(step.reason, REASON_LENGTH_MAX) };
}

function isSame(a: ExternalStep, b: ExternalStep): boolean {
  return a.step === b.step && a.ok === b.ok && a.code === b.code && a.peer === b.peer && a.external === b.external;
}

export class ExternalSteps {
  #steps: ExternalStep[] = [];
  /**
   * Protocol steps of client programs. These are frequent, so identical steps share one entry, and `times` counts them.
   * `place` is a sequence number that sorts the entries by their latest occurrence.
   */
  #clients: { step: ExternalStep; times: number; place: number }[] = [];
  #lastPlace = 0;
  #dropped = 0;

  note(step: ExternalStep): void {
    this.#steps.push(sanitised(step));
    if (this.#steps.length <= EXTERNAL_STEPS_PER_SAMPLE) return;
    this.#steps.shift();
    this.#dropped++;
  }

  /** Like `note`, but coalesces identical steps of one program into a single entry with a count. */
  noteCoalesced(step: ExternalStep): void {
    const existing = this.#clients.find((client) => isSame(client.step, step));
    if (existing === undefined && this.#clients.length >= CLIENT_STEPS_PER_SAMPLE) {
      this.#dropped++;
      return;
    }
    const place = ++this.#lastPlace;
    if (existing === undefined) this.#clients.push({ step, times: 1, place });
    else {
      existing.step = step;
      existing.times++;
      existing.place = place;
    }
  }

  /** Returns the buffered steps for a telemetry sample and clears the buffer. Returns `{}` if there are none. */
  take(): Pick<MonitorSample, 'externalSteps'> {
    if (this.#steps.length === 0 && this.#clients.length === 0) return {};
    const clients = this.#clients.sort((a, b) => a.place - b.place);
    const steps = [...this.#steps, ...clients.map(({ step, times }) => ({ ...sanitised(step), times }))];
    const externalSteps = { steps, dropped: this.#dropped };
    this.#steps = [];
    this.#clients = [];
    this.#dropped = 0;
    return { externalSteps };
  }
}
