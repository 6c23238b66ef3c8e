/** Logs in to Redis and Valkey, and finds a server's role. */
import net from 'node:net';
import tls from 'node:tls';
import { messageOf } from '../../../shared/protocol/errors.ts';
import type { StoreServer } from '../../../shared/protocol/store-client.ts';
import { ConnectionPool, hostOf, TimedOut } from '../connections.ts';
import {
  explain,
  FORBIDDEN,
  GREETING_TIMEOUT_MS,
  IDLE_TIMEOUT_MS,
  LOGIN_REJECTED,
  NOT_READY,
  RESPONSE_TIMEOUT_MS,
  serverError,
  Unreadable,
  type StoreReader,
} from './reader.ts';
import { RedisConnection, ReplyError, type Send } from './redis-connection.ts';

function translate(error: unknown): Unreadable | null {
  if (!(error instanceof ReplyError)) return null;
  const message = messageOf(error);
  if (/^(NOAUTH|WRONGPASS)|invalid password|no password|without any password|'auth' command/i.test(message))
    return LOGIN_REJECTED;
  if (message.startsWith('NOPERM')) return FORBIDDEN;
  if (message.startsWith('LOADING')) return NOT_READY;
  if (message.startsWith('DENIED')) return new Unreadable('server', 'its protected mode admits no other container');
  return serverError(/^[A-Z]+/.exec(message)?.[0] ?? 'ERR');
}

export async function connect(
  server: StoreServer,
  onClosed: () => void,
  idleTimeoutMs = RESPONSE_TIMEOUT_MS,
): Promise<RedisConnection> {
  const target = { host: hostOf(server), port: server.port, timeout: GREETING_TIMEOUT_MS };
  // Unverified: the address comes from Docker, and no certificate is issued for it.
  const socket = server.tls === true ? tls.connect({ ...target, rejectUnauthorized: false }) : net.connect(target);
  const connection = new RedisConnection(socket.setNoDelay());
  socket.on('close', onClosed).on('timeout', () => connection.close(new TimedOut()));
  await greet(connection.send, server.login).catch((error: unknown) => {
    connection.close();
    throw error;
  });
  socket.setTimeout(idleTimeoutMs);
  return connection;
}

const pool = new ConnectionPool<RedisConnection>(
  {
    open: connect,
    close: (connection) => connection.close(),
    survives: (error) => error instanceof ReplyError,
  },
  IDLE_TIMEOUT_MS,
);

async function greet(send: Send, { user, password }: StoreServer['login']): Promise<void> {
  const words = [user, password].flatMap((word) => (word === undefined ? [] : Buffer.from(word).toString('latin1')));
  if (password !== undefined) await send('AUTH', ...words);
  // Since version 7.2, this keeps the reads from changing which keys are evicted.
  await send('CLIENT', 'NO-TOUCH', 'ON').catch((error: unknown) => {
    if (!['place', 'login'].includes(explain({ translate }, error).reach)) throw error;
  });
}

export async function info(send: Send, section: string): Promise<Record<string, string | undefined>> {
  const text = await send<string>('INFO', section);
  return Object.fromEntries([...text.matchAll(/^(\w+):(.*)$/gm)].map(([, name = '', value]) => [name, value]));
}

export const nameOf = (pattern: string, database: number): string =>
  database === 0 ? pattern : `${pattern} (db ${database})`;

const using = <Result>(server: StoreServer, timeoutMs: number, work: (send: Send) => Promise<Result>) =>
  pool.use(server, timeoutMs, ({ send }) => work(send));

export const reader: StoreReader = {
  async role(server) {
    const fields = await using(server, GREETING_TIMEOUT_MS, (send) => info(send, 'default')).catch((error: unknown) => {
      throw translate(error) === FORBIDDEN ? new Unreadable('login', 'the user may not run INFO') : error;
    });
    const mode = fields['server_mode'] ?? fields['redis_mode'];
    if (mode === 'sentinel') return { status: 'no-data' };
    if (mode === 'cluster') throw new Unreadable('server', 'cluster mode is not supported');
    if (fields['loading'] === '1') throw NOT_READY;
    return { status: fields['role'] === 'master' ? 'primary' : 'replica', cluster: fields['master_replid'] ?? null };
  },
  translate,
  closeIdle: () => pool.closeIdle(),
};
