/** Shells in containers, and the consoles of their main processes. */
import type Docker from 'dockerode';
import { attach } from './docker-attach.ts';
import type { DockerClient } from './docker-engine-client.ts';
import { dockerStream } from './docker-engine-streams.ts';
import { DockerFrames } from './docker-logs.ts';

/** A terminal's size in characters. */
export type TerminalSize = { columns: number; rows: number };

export type Terminal = {
  /** Whether the terminal has a TTY. Without one there is no echo or line editing. */
  hasTty: boolean;
  /** Yields output until the shell exits or `signal` aborts. Can be read only once. */
  output(signal: AbortSignal): AsyncIterable<string>;
  /** Resolves when the text has been flushed to the engine. */
  write(text: string): Promise<void>;
  resize(size: TerminalSize): Promise<void>;
  /** Closes the terminal. This ends a shell, but leaves a container's main process running. */
  close(): Promise<void>;
};

/**
 * Command that starts bash, or sh if there is no bash. The engine does not end a shell when its terminal closes. The
 * command therefore prints its process id first, so that `close` can send it a signal.
 */
const SHELL = ['sh', '-c', 'echo $$; command -v bash >/dev/null && exec bash; exec sh'];
/**
 * Key sequence that detaches from a container. Docker's default, Ctrl+P Ctrl+Q, would make the engine hold back every
 * Ctrl+P until the next key arrives.
 */
const DETACH_KEYS = 'ctrl-],ctrl-]';

export class DockerTerminals {
  readonly #client: DockerClient;

  constructor(client: DockerClient) {
    this.#client = client;
  }

  /**
   * Opens a shell in a container, given its id or name. Throws `unknown-node`, `engine-failed`, `engine-unavailable`.
   */
  async shell(node: string, id: string, size: TerminalSize): Promise<Terminal> {
    const client = this.#client;
    const { docker, call } = client;
    const container = docker.getContainer(id);
    const exec = await call(
      container.exec({
        Cmd: SHELL,
        Env: ['TERM=xterm-256color'],
        AttachStdin: true,
        AttachStdout: true,
        AttachStderr: true,
        Tty: true,
        DetachKeys: DETACH_KEYS,
      }),
      { node },
    );
    const stream = await call(exec.start({ hijack: true, stdin: true, Tty: true }), { node });
    const resize = async ({ columns, rows }: TerminalSize) => {
      await call(exec.resize({ w: columns, h: rows }), { node });
    };
    // Resizing fails if the container has no shell. Ignore that: the terminal's output shows the reason.
    await resize(size).catch(() => undefined);
    const head = new ShellHead();
    const closing = new AbortController();
    const texts = read(stream, closing.signal, (text) => head.push(text));
    // Read the shell's process id now, because `close` needs it and may be called immediately.
    const first = await call(readPastProcessId(head, texts), { node });
    return {
      hasTty: true,
      async *output(signal) {
        signal.addEventListener('abort', () => closing.abort());
        if (signal.aborted) return;
        yield first;
        yield* texts;
      },
      write: (text) => write(stream, text),
      resize,
      async close() {
        closing.abort();
        stream.end();
        if (head.processId !== null) await hangUp(client, container, head.processId);
      },
    };
  }

  /**
   * Attaches to the console of a container's main process. Throws `unknown-node`, `engine-failed`,
   * `engine-unavailable`.
   */
  async console(node: string, id: string, size: TerminalSize): Promise<Terminal> {
    const { docker, call } = this.#client;
    const container = docker.getContainer(id);
    const { Config: config } = await call(container.inspect(), { node });
    const stream = await call(attach(this.#client, id, { detachKeys: DETACH_KEYS }), { node });
    const resize = async ({ columns, rows }: TerminalSize) => {
      if (config.Tty) await call(container.resize({ w: columns, h: rows }), { node });
    };
    await resize(size);
    const frames = new DockerFrames();
    return {
      hasTty: config.Tty,
      output: (signal) =>
        read(
          stream,
          signal,
          (text) => text,
          config.Tty ? undefined : (chunk) => frames.push(chunk).map(({ bytes }) => bytes),
        ),
      write: (text) => write(stream, text),
      resize,
      // Do nothing, because ending the stream would close the main process's stdin.
      close: () => Promise.resolve(),
    };
  }
}

/** Yields a stream's text. `unpack` extracts the payload from each chunk, and `transform` edits the decoded text. */
async function* read(
  stream: NodeJS.ReadWriteStream,
  signal: AbortSignal,
  transform: (text: string) => string,
  unpack: (chunk: Uint8Array) => Uint8Array[] = (chunk) => [chunk],
): AsyncGenerator<string> {
  const decoder = new TextDecoder();
  const open = () => Promise.resolve(stream);
  for await (const bytes of dockerStream(signal, open, unpack)) {
    yield transform(decoder.decode(bytes, { stream: true }));
  }
}

/**
 * Reads the shell's output until `head` has consumed the first line, which holds the process id. Returns the remaining
 * text.
 */
async function readPastProcessId(head: ShellHead, texts: AsyncGenerator<string>): Promise<string> {
  let all = '';
  while (!head.isRead) {
    const { done, value } = await texts.next();
    if (done === true) break;
    all += value;
  }
  return all;
}

/**
 * Writes text and resolves once it is flushed. Write errors are ignored, because the reader of the output sees the
 * stream close.
 */
const write = (stream: NodeJS.ReadWriteStream, text: string): Promise<void> =>
  new Promise((resolve) => void stream.write(text, () => resolve()));

/**
 * Sends SIGHUP to a shell, as closing a terminal does. The kernel then signals the shell's foreground process group.
 */
async function hangUp({ call }: DockerClient, container: Docker.Container, processId: number): Promise<void> {
  const exec = await call(container.exec({ Cmd: ['sh', '-c', `kill -HUP ${processId}`] }));
  await call(exec.start({ Detach: true }));
}

/**
 * Strips the first line from a shell's output and stores the process id that SHELL prints there. Other output passes
 * through unchanged.
 */
export class ShellHead {
  processId: number | null = null;
  /** The output so far while the first line is incomplete; null once that line has been handled. */
  #head: string | null = '';

  get isRead(): boolean {
    return this.#head === null;
  }

  push(text: string): string {
    if (this.#head === null) return text;
    this.#head += text;
    // Keep buffering while the output so far could be an incomplete process id. Any other output, such as an error, is
    // passed on.
    if (/^\d*\r?$/.test(this.#head)) return '';
    const [line, id] = /^(\d+)\r?\n/.exec(this.#head) ?? ['', null];
    const remainder = this.#head.slice(line.length);
    this.processId = id === null ? null : Number(id);
    this.#head = null;
    return remainder;
  }
}
