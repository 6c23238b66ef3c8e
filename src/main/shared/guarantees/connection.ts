/** Sends the requests of a guarantee test to one server, either from the host or from inside a project's network. */
import { messageOf, toOrreryError } from '#protocol/errors.ts';
import type { CommandResult } from '#protocol/store-client.ts';
import type { Client } from '#contract/contract.ts';
import type { ContainerRoute } from '#core/shared/guarantees/container-route.ts';
import type { RequestDescription } from '#core/shared/guarantees/guarantee.ts';
import {
  type FilledRequest,
  type ParsedResponse,
  parseHttpResponse,
  type RequestRole,
} from '#core/shared/guarantees/request-text.ts';
import { parseCommandResult } from '#core/shared/guarantees/store-response.ts';
import { exchange, textOf } from '../system/node-http.ts';
import { sendRedisCommand } from './redis-client.ts';

/** A request ready to send. `description` and `role` tell the response parser how to interpret the response. */
export type OutgoingRequest = FilledRequest & { description: RequestDescription; role: RequestRole; timeoutMs: number };

export type Connection = {
  /**
   * Set if the target names a role in a replicated store, such as `leader`. Holds the node that had this role when the
   * connection was made.
   */
  roleHolder?: string;
  /**
   * Sends the request. Never rejects: the outcome is `refused` if nothing was sent, and `unknown` if no response
   * arrived.
   */
  send(request: OutgoingRequest): Promise<ParsedResponse>;
};

export const hostConnection = (base: string): Connection => ({
  async send({ command, description, role, timeoutMs }) {
    try {
      const url = new URL(base);
      if (command.system === 'redis') {
        const select = (value: unknown) => parseCommandResult(description, role, { status: 'ok', value });
        const hasSelection = description.value !== undefined || description.encoding !== undefined;
        return await sendRedisCommand(url, command.words, timeoutMs, hasSelection ? select : undefined);
      }
      if (command.system !== 'http') throw new Error(`${command.system} targets must be services of a project`);
      const { method, path, headers, body } = command;
      const call = { method, base, path: url.pathname.replace(/\/$/, '') + path, headers, timeoutMs };
      const response = await exchange(body === null ? call : { ...call, body });
      return parseHttpResponse(description, role, { status: response.status, text: textOf(response) });
    } catch (error) {
      const { code, message } = toOrreryError(error);
      // `starting` means that connecting failed, and `internal` that the request could not be built.
      const wasNotSent = code === 'starting' || code === 'internal';
      return wasNotSent
        ? { outcome: { kind: 'refused' }, note: `no connection: ${message}` }
        : { outcome: { kind: 'unknown' }, note: null };
    }
  },
});

export const containerConnection = (client: Client, route: ContainerRoute): Connection => ({
  ...(route.followsRole && { roleHolder: route.node }),
  async send({ command: unrouted, description, role, timeoutMs }) {
    const { node, port, login, basePath } = route;
    const command = unrouted.system === 'http' ? { ...unrouted, path: basePath + unrouted.path } : unrouted;
    const result = await client
      .call('stores.execute', { node, port, login, command, timeoutMs })
      .catch((error: unknown): CommandResult => ({ status: 'unknown', error: messageOf(error) }));
    return command.system === 'http' && result.status === 'ok'
      ? parseHttpResponse(description, role, result.value as { status: number; text: string })
      : parseCommandResult(description, role, result);
  },
});
