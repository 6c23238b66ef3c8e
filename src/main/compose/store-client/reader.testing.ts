/** For tests: runs the store client's readers in this process, against a server on loopback. */
import { isAuxiliary } from '#protocol/number-fields.ts';
import { probeServer, readerOf, readServer } from '#containers/compose/store-client/readers/read-server.ts';
import type { Login, StoreResult } from '#protocol/store-client.ts';
import type { ReadableSystem, ServerReading, ServerScope } from '#protocol/store-reading.ts';
import { markOf } from '#core/compose/resilience/recording/reading.ts';

export const PREFIX = 'orq7x2';
export const mark = (serial: number): string => markOf(PREFIX, serial);

/** Logs in and reads, as the panel does. */
export async function tryReading(
  { system, port }: { system: ReadableSystem; port: number },
  login: Login,
  scope: ServerScope,
): Promise<StoreResult<'read'>> {
  const [reader, address] = [await readerOf(system), '127.0.0.1'];
  const probe = await probeServer(reader, { system, address, port, logins: [login] });
  if (probe.status === 'no-data') throw new Error('the server holds no data');
  if ('cause' in probe) return probe;
  const server = { node: 'store', addresses: [address], port, login, tls: probe.tls };
  return readServer(reader, { system, store: `store-${port}`, server, home: probe.home, prefix: PREFIX, scope });
}

export async function readOrThrow(...input: Parameters<typeof tryReading>): Promise<ServerReading> {
  const result = await tryReading(...input);
  if (result.status !== 'read') throw new Error(result.cause);
  return result;
}

export const serialsByName = ({ marks }: Pick<ServerReading, 'marks'>): Record<string, number[]> =>
  Object.fromEntries(marks.map(({ name, serials }) => [name, serials.toSorted((a, b) => a - b)]));

/** By `name` for a count, and by `name/field` for a sum. Checksums are left out. */
export const valuesByName = ({ numbers }: Pick<ServerReading, 'numbers'>): Record<string, number> =>
  Object.fromEntries(
    numbers
      .filter(({ field }) => !isAuxiliary(field))
      .map(({ name, field, value }) => [field === null ? name : `${name}/${field}`, value]),
  );
