/** Logs in to a server and finds its role, whatever its system. */
import type { StoreInput, StoreServer } from '../../../shared/protocol/store-client.ts';
import type { ReadableSystem, ReadFailure, ServerProbe } from '../../../shared/protocol/store-reading.ts';
import { CONNECTION_LOST, explain, type StoreReader, type Unreadable } from './reader.ts';

const MODULES: Record<ReadableSystem, () => Promise<{ reader: StoreReader }>> = {
  postgres: () => import('./postgres.ts'),
  mysql: () => import('./mysql.ts'),
  mongodb: () => import('./mongodb.ts'),
  redis: () => import('./redis.ts'),
};

export const readerOf = async (system: ReadableSystem): Promise<StoreReader> => (await MODULES[system]()).reader;

const failureOf = ({ reach, message }: Unreadable): ReadFailure => ({
  status: reach === 'login' ? 'denied' : 'failed',
  cause: message,
});

export async function probeServer(
  reader: StoreReader,
  { address, port, logins }: StoreInput<'probe'>,
): Promise<ServerProbe> {
  const problems: Unreadable[] = [];
  for (const tls of [false, true]) {
    for (const [index, login] of logins.entries()) {
      const server = { node: address, addresses: [address], port, login, tls };
      try {
        const role = await reader.role(server);
        if (role.status === 'no-data') return role;
        return { ...role, login: index, tls, home: await homeOf(reader, server) };
      } catch (error) {
        const problem = explain(reader, error);
        problems.push(problem);
        if (problem.reach === 'server' || problem === CONNECTION_LOST) break;
      }
    }
    const mayNeedTls = ({ reach }: Unreadable) =>
      reach === 'transport' || (reach === 'login' && reader.hidesTlsRequirement === true);
    if (!problems.some(mayNeedTls)) break;
  }
  // An attempt with the wrong transport says the least.
  const telling =
    problems.find(({ reach }) => reach === 'login') ?? problems.find(({ reach }) => reach !== 'transport');
  return failureOf(telling ?? problems[0] ?? CONNECTION_LOST);
}

/** The login's own database, or else the only one. PostgreSQL's `postgres` is usually empty, and so comes last. */
async function homeOf(reader: StoreReader, server: StoreServer): Promise<string | null> {
  const databases = (await reader.databases?.(server)) ?? [];
  const { database } = server.login;
  if (database !== undefined && databases.includes(database)) return database;
  const candidates = databases.length === 1 ? databases : databases.filter((name) => name !== 'postgres');
  return candidates.length === 1 ? (candidates[0] ?? null) : null;
}
