/** Holds a user's JavaScript function or executable, and calls it for the worker (see protocol/runner-messages.ts). */
import { writeFileSync } from 'node:fs';
import { Socket } from 'node:net';
import { inspect } from 'node:util';
import { LineSplitter } from '../../shared/line-splitter.ts';
import { INPUT_SEPARATOR, REPLIES_FD, REPLY, REQUESTS_FD } from '../protocol/runner-messages.ts';
import { loadExecutable } from './executable.ts';
import { loadModule } from './module.ts';

const [language, file = '', entry = '', budgetMs, chunkLength, valueLength] = process.argv.splice(2);

const reply = (tag: string, text = ''): void => writeFileSync(REPLIES_FD, `${tag}${text}\n`);

/** The stack, causes and properties of an error, without the frames of this file and of Node. */
function describe(error: unknown): string {
  const text = typeof error === 'string' ? error : inspect(error, { depth: 5 });
  const isOwnFrame = (line: string): boolean =>
    /^\s+at /.test(line) && (/[ (]node:/.test(line) || line.includes(import.meta.url));
  const lines = text.split('\n').map((line) => (isOwnFrame(line) ? (/ \{$/.exec(line)?.[0] ?? '') : `\n${line}`));
  return JSON.stringify(lines.join('').trim());
}

/** Sends what the function prints along with its results, whose order tells which input printed it. */
function print(chunk: string | Uint8Array, ...rest: unknown[]): boolean {
  reply(REPLY.printed, JSON.stringify(Buffer.from(chunk).toString()));
  const onWritten = rest.at(-1);
  if (typeof onWritten === 'function') process.nextTick(onWritten);
  return true;
}

Error.stackTraceLimit = 100;
process.stdout.write = print;
process.stderr.write = print;
process.on('beforeExit', () => {
  writeFileSync(2, 'It awaits a promise that can never settle.\n');
  process.exit(1);
});

const call = await (language === 'executable' ? loadExecutable(file) : loadModule(file, entry)).catch((error) => {
  // Node shows the place of a syntax error in a module only if nothing catches it.
  if (error instanceof SyntaxError && error.stack?.startsWith('SyntaxError') === true) throw error;
  reply(REPLY.error, describe(error));
  process.exit(1);
});
reply(REPLY.end);

async function serve(request: string): Promise<void> {
  const untilMs = performance.now() + Number(budgetMs);
  let room = Number(chunkLength);
  for (const input of request.split(INPUT_SEPARATOR)) {
    const [tag, value] = await call(input).then(
      (result) => [REPLY.result, result.slice(0, Number(valueLength) + 1)] as const,
      (error: unknown) => [REPLY.error, describe(error)] as const,
    );
    reply(tag, value);
    room -= value.length;
    if (room <= 0 || performance.now() > untilMs) break;
  }
  reply(REPLY.end);
}

const requests = new Socket({ fd: REQUESTS_FD, writable: false });
const lines = new LineSplitter(Infinity);
for await (const bytes of requests as AsyncIterable<Buffer>) {
  // A promise that can never settle then ends the process, instead of the run waiting forever.
  requests.unref();
  for (const request of lines.push(bytes)) await serve(request);
  requests.ref();
}
process.exit(0);
