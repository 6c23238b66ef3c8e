/**
 * Detects whether a given database system listens on a port, by trying each login until one is accepted. The result's
 * `login` is the index of that login.
 */
import { connect } from 'node:tls';
import type { StoreInput, StoreResult } from '../../shared/protocol/store-client.ts';
import { CONNECT_TIMEOUT_MS, type StoreAdapter } from './adapter.ts';

export async function identify(
  adapter: Pick<StoreAdapter, 'identify'>,
  { system, address, port, otherPorts, logins }: StoreInput<'identify'>,
): Promise<StoreResult<'identify'>> {
  let isDenied = false;
  for (const [index, login] of logins.entries()) {
    const server = { node: address, addresses: [address], port, login };
    const result = await adapter.identify(server, otherPorts).catch(() => null);
    if (result?.status === 'denied') isDenied = true;
    else if (result !== null) return { ...result, login: index };
    // PostgreSQL negotiates TLS in its own protocol. A TLS port in its container is another program's, such as Patroni's.
    else if (system !== 'postgres' && (await speaksTls(address, port)))
      return { status: 'unsupported', reason: 'TLS', login: 0 };
    else return { status: 'unknown', login: 0 };
  }
  return { status: isDenied ? 'denied' : 'unknown', login: 0 };
}

/**
 * Whether the server speaks TLS: it completes a handshake or responds with a TLS alert. No application data is sent.
 */
function speaksTls(host: string, port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, rejectUnauthorized: false, timeout: CONNECT_TIMEOUT_MS });
    const finish = (isTls: boolean) => {
      socket.destroy();
      resolve(isTls);
    };
    socket.on('secureConnect', () => finish(true)).on('timeout', () => finish(false));
    socket.on('error', ({ code = '' }: NodeJS.ErrnoException) => finish(code.includes('ALERT')));
  });
}
