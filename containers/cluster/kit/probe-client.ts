/**
 * Client for a node's probe (liveness) port. Fault commands go to the same port, where injected faults cannot block
 * them.
 */
import { once } from 'node:events';
import { request, type IncomingMessage, type RequestOptions } from 'node:http';
import { json } from 'node:stream/consumers';
import { OrreryError } from '../../shared/protocol/errors.ts';
import {
  faultResponse,
  faultCommandMs,
  type FaultResponse,
  type NodeFaultCommand,
} from '../../shared/protocol/faults.ts';
import type { FaultShim } from './fault-shim.ts';
import type { Clock } from './ports.ts';
import { FAULTS_PATH } from './probe-server.ts';

/** Timeout margin on top of a command's own duration. */
const TIMEOUT_MARGIN_MS = 3_000;

/**
 * Whether the expected node and incarnation respond at `address`. False if another process responds, the request times
 * out or the connection fails.
 */
export async function probeNode(options: ProbeOptions): Promise<boolean> {
  const { address, node, incarnation, shim, clock, timeoutMs } = options;
  const isAlive = async (withinMs: number): Promise<boolean> => {
    const result = (await requestJson(address, withinMs)) as { node?: unknown; incarnation?: unknown } | null;
    return result?.node === node && result.incarnation === incarnation;
  };
  // `shim` is this process's fault injector. It is idle while no fault affects the network.
  if (shim.idle) return isAlive(timeoutMs);
  // Faults injected into the link to this node also apply to probes, in both directions.
  const outbound = shim.admit(node, 'out');
  const inbound = shim.admit(node, 'in');
  const isLost = outbound.copies === 0 || inbound.copies === 0;
  const delayMs = isLost ? timeoutMs : Math.min(timeoutMs, outbound.delayMs + inbound.delayMs);
  await new Promise<void>((resolve) => clock.after(delayMs, resolve));
  return delayMs < timeoutMs && isAlive(timeoutMs - delayMs);
}

export type ProbeOptions = {
  address: string;
  node: string;
  incarnation: number;
  timeoutMs: number;
  shim: FaultShim;
  clock: Clock;
};

/** Sends a fault command to the process at `address`. Rejects with `unreachable`. */
export async function sendFaultCommand(options: {
  node: string;
  address: string;
  secret: string;
  order: NodeFaultCommand;
}): Promise<FaultResponse> {
  const { node, address, secret, order: command } = options;
  const body = JSON.stringify(command);
  const headers = { Authorization: `Bearer ${secret}`, 'Content-Length': Buffer.byteLength(body) };
  const requestOptions = { method: 'POST', path: FAULTS_PATH, headers };
  const result = faultResponse.safeParse(
    await requestJson(address, TIMEOUT_MARGIN_MS + faultCommandMs(command), requestOptions, body),
  );
  if (!result.success) throw new OrreryError('unreachable', { peer: node });
  return result.data;
}

/** Returns the JSON response, or null on error or timeout. Avoids `fetch`, which blocks ports that a node may use. */
async function requestJson(
  address: string,
  timeoutMs: number,
  options: RequestOptions = {},
  body?: string,
): Promise<unknown> {
  const colon = address.lastIndexOf(':');
  const [host, port] = [address.slice(0, colon), address.slice(colon + 1)];
  const signal = AbortSignal.timeout(Math.ceil(timeoutMs));
  const clientRequest = request({ host, port, agent: false, signal, ...options });
  // Add a no-op `error` listener, because an unhandled `error` event would crash the process. The `try` below still
  // sees the failure, since either `once` or `json` rejects.
  clientRequest.on('error', () => undefined);
  try {
    const [response] = (await once(clientRequest.end(body), 'response')) as [IncomingMessage];
    return await json(response);
  } catch {
    return null;
  }
}
