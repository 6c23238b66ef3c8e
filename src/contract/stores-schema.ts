/** The RPC methods that access a Compose project's data stores. */
import { z } from 'zod';
import type { CommandResult } from '#protocol/store-client.ts';
import { call, nothing } from './methods.ts';

const command = z.discriminatedUnion('system', [
  z.strictObject({ system: z.literal('redis'), words: z.array(z.string()).min(1) }),
  z.strictObject({ system: z.literal('postgres'), text: z.string(), values: z.array(z.unknown()).exactOptional() }),
  z.strictObject({ system: z.literal('mongodb'), command: z.record(z.string(), z.unknown()) }),
  z.strictObject({
    system: z.literal('http'),
    method: z.string(),
    path: z.string(),
    headers: z.record(z.string(), z.string()),
    body: z.string().nullable(),
  }),
]);

const optionalText = z.string().exactOptional();

/**
 * One command to run on a store. `port` is a port inside the container, and need not be published. `login` defaults to
 * the credentials in the container's environment.
 */
const storeExecution = z.strictObject({
  node: z.string().min(1).max(200),
  port: z.int().min(1).max(65_535),
  login: z.strictObject({ user: optionalText, password: optionalText, database: optionalText }),
  command,
  timeoutMs: z.number().positive(),
});

export const storeMethods = {
  /** Returns the reason why the open project's replicated stores cannot fail over right now, or null if they can. */
  'stores.health': call<{ problem: string | null }>()(nothing),
  /** Runs one command on a port of a container, from inside the project's network. */
  'stores.execute': call<CommandResult>()(storeExecution),
};
