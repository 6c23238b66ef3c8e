/** Turns what the sender sees into the events of a recording. */
import { hash } from 'node:crypto';
import type { RecordedEvent } from '#core/compose/resilience/recording/events.ts';
import { ReadRecorder } from '#core/compose/resilience/recording/read-recorder.ts';
import type { Recorder } from '#core/compose/resilience/recording/recorder.ts';
import type { AuditCounter } from './audit-counter.ts';
import type { Observer } from './synthetic-traffic-request.ts';

export function recordingObserver(
  recorder: Recorder,
  counter: Pick<AuditCounter, 'prefix' | 'beginWrite'>,
  record: (...events: RecordedEvent[]) => void,
): Observer {
  const reads = new ReadRecorder(counter.prefix, (body) => hash('sha256', body, 'base64'));
  return {
    onUncaptured: (request) => record(...recorder.ownRequest(request, Date.now())),
    onPace: (pace) => record({ type: 'paced', atMs: Date.now(), ...pace }),
    onWrite({ target }) {
      const own = recorder.targets.indexOf(target);
      const { mark, end } = counter.beginWrite(own);
      reads.writers.set(Number(mark.slice(counter.prefix.length)), own);
      return {
        mark,
        end: (status, location, { traceId, ...details }) =>
          record({ ...end(status, location), ...details, trace: recorder.traceNumber(traceId) }),
      };
    },
    onRead: ({ target }, { status, body }, { traceId, ...details }) =>
      record({
        type: 'read',
        atMs: Date.now(),
        own: recorder.targets.indexOf(target),
        status,
        ...details,
        trace: recorder.traceNumber(traceId),
        ...(body !== null && status < 300 && reads.describe(body)),
      }),
  };
}
