/** Expresses the guarantees of the built-in record store and task queue as generic service guarantees. */
import type { Guarantee } from './guarantee.ts';

/**
 * A guarantee together with the requests that test it. `evictsOldKeys` means that the service drops old data by design,
 * so the final read skips keys that the test has stopped using.
 */
export type ServiceGuarantee = Exclude<Guarantee, { kind: `orrery-${string}` }> & { evictsOldKeys?: boolean };

/** Maximum time for a task to finish. It allows for a task that has to wait while its worker is replaced. */
const TASK_WITHIN_MS = 60_000;

export function withRequests(guarantee: Guarantee): ServiceGuarantee {
  switch (guarantee.kind) {
    case 'orrery-store': {
      const path = '/records/{key}';
      const write = { request: `PUT ${path}`, headers: { 'Content-Type': 'text/plain' }, body: '{value}' };
      return { ...guarantee, kind: 'register', write, read: { request: `GET ${path}` } };
    }
    case 'orrery-queue': {
      // Every accepted task must finish exactly once, so the finished tasks are checked as a set.
      const body = '{"kind":"echo","task_id":"{key}.{value}","payload":"{value}"}';
      const read = { request: 'GET /tasks?status=done&limit=1000&search={key}.', value: '*.payload' };
      const add = { request: 'POST /submit-task', body };
      // The master lists only a limited number of finished tasks, so old keys cannot be read again. `evictsOldKeys`
      // makes the final read skip them. This is safe, because the test uses a key until it has seen all of that key's
      // tasks finish.
      return { ...guarantee, kind: 'set', within: TASK_WITHIN_MS, add, read, evictsOldKeys: true };
    }
    default:
      return guarantee;
  }
}
