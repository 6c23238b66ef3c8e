/** Redis writes its snapshot when it stops, but not when it is paused. A copy of its files would lack the latest keys. */
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';

const SAVE_TIMEOUT_MS = 120_000;

const encode = (words: readonly string[]): string =>
  `*${words.length}\r\n${words.map((word) => `$${Buffer.byteLength(word)}\r\n${word}\r\n`).join('')}`;

/** Resolves with the replies, or with nothing if the port does not respond. */
function send(port: number, commands: readonly string[][]): Promise<string> {
  const socket = connect({ host: '127.0.0.1', port, signal: AbortSignal.timeout(SAVE_TIMEOUT_MS) });
  socket.write([...commands, ['QUIT']].map(encode).join(''));
  return text(socket).catch(() => '');
}

/** Returns whether the server's files now have all its keys. One that keeps no snapshot must not get one: it would load it at its next start. */
export async function saveKeys(ports: readonly number[], passwords: readonly string[]): Promise<boolean> {
  const login = passwords.map((password) => ['AUTH', password]);
  const saveAt = async (port: number): Promise<boolean> => {
    const settings = await send(port, [...login, ['CONFIG', 'GET', 'appendonly'], ['CONFIG', 'GET', 'save']]);
    if (/appendonly\r\n\$3\r\nyes/.test(settings)) return true;
    return /save\r\n\$[1-9]/.test(settings) && (await send(port, [...login, ['SAVE']])).endsWith('+OK\r\n+OK\r\n');
  };
  return (await Promise.all(ports.map(saveAt))).includes(true);
}
