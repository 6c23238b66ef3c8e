/** Builds captured requests for tests. */
import { kindOf, type Captured, type Noted } from './learned-requests.ts';

export const FORM = 'application/x-www-form-urlencoded';

/** `reply` and `replyHeaders` belong to the response. */
type Change = Partial<Captured> & { type?: string; reply?: unknown; replyHeaders?: Captured['response']['headers'] };

export function responseOf({ status = 200, reply = '', location, replyHeaders }: Change): Captured['response'] {
  const body = typeof reply === 'string' ? reply : JSON.stringify(reply);
  return { status, headers: { location, ...replyHeaders }, body };
}

export function captured(line: string, change: Change = {}): Captured {
  const [method = '', target = ''] = line.split(' ');
  const response = { status: 200, contentType: 'text/html', location: '', response: responseOf(change) };
  const headers: Captured['headers'] = [['Content-Type', change.type ?? FORM]];
  return { node: 'web', port: 80, method, target, headers, body: '', startUs: 0, endUs: 0, ...response, ...change };
}

export function noted(line: string, change: Change = {}): Noted {
  const request = captured(line, change);
  return { label: line, kind: kindOf(request), captured: request };
}
