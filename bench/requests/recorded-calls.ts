/** Reads recorded calls with known parents from a file, and shifts them in time to reach a given concurrency. */
import { readFileSync } from 'node:fs';
import type { Call } from '#core/compose/requests/call.ts';

/** A call and its true parent; null for a root call. */
export type KnownCall = Call & { parent: number | null; request: string };

const COLUMNS = [
  'request', 'call', 'parent', 'from', 'to', 'operation', 'sent_us', 'received_us', 'answered_us', 'answer_seen_us',
] as const; // prettier-ignore

/**
 * Reads a CSV file with one call per line. `request` and `call` are numbers, `parent` is a call of the same request or
 * 0, and times are in µs.
 */
export function readCalls(file: string): KnownCall[] {
  const [head = '', ...lines] = readFileSync(file, 'utf8').split(/\r?\n/).filter(Boolean);
  const names = head.split(',');
  const places = COLUMNS.map((name) => names.indexOf(name));
  if (places.includes(-1)) throw new Error(`${file} needs the columns ${COLUMNS.join(', ')}`);
  const ids = new Map<string, number>();
  const idOf = (request: string, call: string): number => {
    const key = `${request} ${call}`;
    const id = ids.get(key) ?? ids.size;
    ids.set(key, id);
    return id;
  };
  return lines.map((line) => {
    const values = line.split(',');
    const [request = '', call = '', parent = '', from = '', to = '', kind = '', ...times] = places.map(
      (place) => values[place] ?? '',
    );
    const [sentMs = NaN, receivedMs = NaN, repliedMs = NaN, returnedMs = NaN] = times.map((us) => Number(us) / 1_000);
    const seen = { protocol: 'http', trace: null, hasFailed: false, isWaiting: false } as const;
    return {
      id: idOf(request, call), parent: parent === '0' ? null : idOf(request, parent), request,
      from, to, kind, sentMs, receivedMs, repliedMs, returnedMs, readyMs: receivedMs, ...seen,
    }; // prettier-ignore
  });
}

/** Shifts whole requests in time until the average concurrency is `inFlight`. */
export function withInFlight(calls: readonly KnownCall[], inFlight: number): KnownCall[] {
  const requests = [...Map.groupBy(calls, ({ request }) => request).values()].map((own) => ({
    own,
    startMs: Math.min(...own.map(({ receivedMs, sentMs }) => Math.min(receivedMs, sentMs))),
    endMs: Math.max(...own.map(({ repliedMs, returnedMs }) => Math.max(repliedMs, returnedMs))),
  }));
  const firstMs = Math.min(...requests.map(({ startMs }) => startMs));
  const busyMs = requests.reduce((sum, { startMs, endMs }) => sum + endMs - startMs, 0);
  const spanMs = Math.max(...requests.map(({ startMs }) => startMs)) - firstMs;
  const factor = busyMs / inFlight / spanMs;
  return requests.flatMap(({ own, startMs }) => {
    const shiftMs = (startMs - firstMs) * (factor - 1);
    return own.map((call) => ({
      ...call,
      sentMs: call.sentMs + shiftMs,
      receivedMs: call.receivedMs + shiftMs,
      readyMs: call.readyMs + shiftMs,
      repliedMs: call.repliedMs + shiftMs,
      returnedMs: call.returnedMs + shiftMs,
    }));
  });
}
