// The least of PostgreSQL's protocol that this example needs, so that it runs without `npm install`.
// It has no query parameters: never pass it text from a request.
import { on } from 'node:events';
import net from 'node:net';

const TIMEOUT_MS = 10_000;

function frame(type, text) {
  const length = Buffer.alloc(4);
  length.writeInt32BE(4 + Buffer.byteLength(text));
  return Buffer.concat([Buffer.from(type), length, Buffer.from(text)]);
}

async function* messagesOf(socket) {
  let unread = Buffer.alloc(0);
  for await (const [chunk] of on(socket, 'data', { close: ['close'] })) {
    unread = Buffer.concat([unread, chunk]);
    while (unread.length >= 5 && unread.length > unread.readInt32BE(1)) {
      const end = 1 + unread.readInt32BE(1);
      yield { type: String.fromCharCode(unread[0]), body: unread.subarray(5, end) };
      unread = unread.subarray(end);
    }
  }
}

function columnsOf(row) {
  let offset = 2;
  return Array.from({ length: row.readInt16BE(0) }, () => {
    const start = offset + 4;
    offset = start + Math.max(0, row.readInt32BE(offset));
    return row.toString('utf8', start, offset);
  });
}

/** Calls `work` with a function that runs a statement, and resolves with its rows as arrays of text. */
export async function connection(work) {
  const socket = net.connect({ host: 'db', port: 5432, noDelay: true });
  socket.setTimeout(TIMEOUT_MS, () => socket.destroy(new Error('the database timed out')));
  socket.on('error', () => undefined);
  const messages = messagesOf(socket);
  async function exchange(request) {
    socket.write(request);
    const rows = [];
    for (;;) {
      const { value: message } = await messages.next();
      if (message === undefined) throw new Error('the database closed the connection');
      if (message.type === 'E') throw new Error(/\0M([^\0]*)/.exec(message.body)?.[1]);
      if (message.type === 'D') rows.push(columnsOf(message.body));
      if (message.type === 'Z') return rows;
    }
  }
  try {
    await exchange(frame('', '\0\x03\0\0user\0shop\0\0'));
    return await work((statement) => exchange(frame('Q', `${statement}\0`)));
  } finally {
    socket.end(frame('X', ''));
  }
}

/** The end of the connection rolls back what was not committed. */
export const transaction = (work) =>
  connection(async (sql) => {
    await sql('begin');
    const result = await work(sql);
    await sql('commit');
    return result;
  });
