/** Turns what the sender sees into the events of a recording. */
import { hash } from 'node:crypto';
import type { RecordedEvent } from '#core/compose/resilience/recording/events.ts';
import { markOf } from '#core/compose/resilience/recording/marks.ts';
import { ReadRecorder } from '#core/compose/resilience/recording/read-recorder.ts';
import type { Recorder } from '#core/compose/resilience/recording/recorder.ts';
import type { Observer } from './synthetic-traffic-request.ts';

export function recordingObserver(
  recorder: Recorder,
  prefix: string,
  record: (...events: RecordedEvent[]) => void,
): Observer {
  const reads = new ReadRecorder((body) => hash('sha256', body, 'base64'));
  let lastSerial = 0;
  return {
    onUncaptured: (request) => record(...recorder.ownRequest(request, Date.now())),
    onPace: (pace) => record({ type: 'paced', atMs: Date.now(), ...pace }),
    onWrite({ target }) {
      const [serial, own] = [(lastSerial += 1), recorder.targets.indexOf(target)];
      return {
        mark: markOf(prefix, serial),
        end(status, location, { traceId, ...details }) {
          const trace = recorder.traceNumber(traceId);
          record({ type: 'write', atMs: Date.now(), serial, own, status, location, ...details, trace });
        },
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
