/** Calls webhook workers on this machine's loopback interface, on behalf of a master that runs in a container. */
import { WEBHOOK_AGENT, WEBHOOK_RESPONSE_BYTES_MAX, type HostCall, type WebhookResponse } from '#protocol/external.ts';
import { OrreryError } from '#protocol/errors.ts';
import { exchange, postJson, textOf, type ControlEndpoint } from '../../shared/system/node-http.ts';

const REPORT_TIMEOUT_MS = 5_000;

export async function handleHostCall(master: ControlEndpoint, call: HostCall): Promise<void> {
  await postJson(master, '/control/host-answer', { id: call.id, answer: await callProgram(call) }, REPORT_TIMEOUT_MS);
}

async function callProgram({ method, port, path, json, timeoutMs }: HostCall): Promise<WebhookResponse> {
  const headers = { Accept: 'application/json', 'User-Agent': WEBHOOK_AGENT };
  const allHeaders = json === undefined ? headers : { ...headers, 'Content-Type': 'application/json' };
  const body = json === undefined ? '' : JSON.stringify(json);
  try {
    // Use `localhost` instead of 127.0.0.1, because the program may listen on ::1 only.
    const base = `http://localhost:${port}`;
    const request = {
      method,
      base,
      path,
      headers: allHeaders,
      timeoutMs,
      responseBytesMax: WEBHOOK_RESPONSE_BYTES_MAX,
      ...(method === 'POST' && { body }),
    };
    const response = await exchange(request);
    return { reached: true, status: response.status, text: textOf(response) };
  } catch (error) {
    return { reached: false, reason: reasonOf(error) };
  }
}

function reasonOf(error: unknown): string {
  if (!(error instanceof OrreryError)) return String(error);
  if (error.code === 'deadline-exceeded') return `no answer within ${Number(error.details['ms']) / 1_000} s`;
  if (error.code === 'too-large') return `it answered more than ${WEBHOOK_RESPONSE_BYTES_MAX} bytes`;
  const { code, message } = (error.cause ?? error) as NodeJS.ErrnoException;
  return `it cannot be reached (${code ?? message})`;
}
