/** Connects to a Docker engine through one child process per connection, as the docker CLI does over SSH. */
import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import http from 'node:http';
import { Duplex } from 'node:stream';

/**
 * Builds the `ssh` command that tunnels to a host's Docker engine. It runs the user's own ssh, so that their keys,
 * known hosts and aliases apply.
 */
export function sshCommand({ user, host, port }: { user?: string; host: string; port?: string }): string[] {
  return [
    'ssh',
    '-T',
    '-oBatchMode=yes',
    '-oConnectTimeout=5',
    ...(user === undefined ? [] : ['-l', user]),
    ...(port === undefined ? [] : ['-p', port]),
    '--',
    host,
    'docker',
    'system',
    'dial-stdio',
  ];
}

export class TunnelAgent extends http.Agent {
  readonly #command: readonly string[];

  constructor(command: readonly string[], options: http.AgentOptions) {
    super(options);
    this.#command = command;
  }

  override createConnection(): Duplex {
    const [program = '', ...args] = this.#command;
    return new Connection(spawn(program, args, { stdio: 'pipe', windowsHide: true }));
  }
}

/** A socket-like stream over a child process's stdin and stdout. */
class Connection extends Duplex {
  readonly #child: ChildProcessWithoutNullStreams;

  constructor(child: ChildProcessWithoutNullStreams) {
    super();
    this.#child = child;
    let stderrTail = '';
    child.stderr.setEncoding('utf8').on('data', (text: string) => (stderrTail = (stderrTail + text).slice(-1_000)));
    child.stdout.on('data', (chunk: Uint8Array) => {
      if (!this.push(chunk)) child.stdout.pause();
    });
    // Ignore the error from writing to a program that has exited. The `close` handler below reports why it exited.
    child.stdin.on('error', () => undefined);
    child.on('error', (error) => this.destroy(error));
    // Wait for `close` rather than the end of stdout, because only then is the exit code known.
    child.on('close', (code) => {
      if (code === 0) this.push(null);
      else this.destroy(new Error(stderrTail.trim() || `${child.spawnfile} ended with code ${code}`));
    });
  }

  override _read(): void {
    this.#child.stdout.resume();
  }
  override _write(chunk: Uint8Array, _: BufferEncoding, done: (error?: Error | null) => void): void {
    this.#child.stdin.write(chunk, done);
  }
  override _final(done: () => void): void {
    this.#child.stdin.end(done);
  }
  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#child.kill();
    done(error);
  }

  // The HTTP agent expects these methods on a socket.
  setKeepAlive = () => this;
  setNoDelay = () => this;
  setTimeout = () => this;
  ref = () => this.#child.ref();
  unref = () => this.#child.unref();
}
