/** Builds the journey of a smoke test by hand. */
import type { HttpResponse } from '../../resilience/recording/response-classifier.ts';
import type { Captured, StoredRecords } from '../../workload/learned-requests.ts';
import { writesOf } from './learned-writes.ts';
import { EVERY_WRITE } from './write-choice.ts';

type Exchange = { target: string; body?: object; headers?: Record<string, string>; response: HttpResponse };

/** A request without a body is a GET. */
export function capturedOf({ target, body, headers = {}, response }: Exchange, startUs = 0): Captured {
  const [method, text] = body ? ['POST', JSON.stringify(body)] : ['GET', ''];
  const lines = Object.entries({ 'content-type': 'application/json', ...headers });
  const place = { node: 'web', port: 80, contentType: '', location: '', startUs, endUs: startUs };
  return { ...place, method, target, body: text, headers: lines, response, status: response.status } as Captured;
}

export function lastWriteOf(exchanges: (Exchange & { records?: StoredRecords })[]) {
  const all = exchanges.map((exchange, state) => {
    const { target, records } = exchange;
    return {
      name: target,
      state,
      ...(records && { records }),
      captured: capturedOf(exchange, state),
      changed: [target],
      appended: [target],
    };
  });
  const { POST: steps = [], GET: reads = [] } = Object.groupBy(all, ({ captured }) => captured.method);
  const write = writesOf(
    { steps, reads: new Map(reads.map((read) => [String(read.state), read])) },
    EVERY_WRITE,
    [],
  ).at(-1);
  if (!write?.template) throw new Error('no write');
  return { ...write, template: write.template };
}
