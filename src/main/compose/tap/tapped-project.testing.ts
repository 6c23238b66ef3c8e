/** For tests: a service and its callers in containers without Orrery's labels, as in a user's project. */
import { execFile, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';

const execute = promisify(execFile);

/** Echoes the request path. Timeouts are off, because on a busy machine they would cause failures. */
const SERVICE = `
const server = require('http').createServer((request, response) => {
  request.resume().on('end', () => response.end(request.url));
});
server.keepAliveTimeout = server.headersTimeout = server.requestTimeout = 0;
server.listen(8080, () => console.log('listening'));`;

/**
 * Arguments: URL, requests per second, keep-alive connections (0: one per request). Every 50 ms it prints the send
 * time, duration and failure of each finished request.
 */
const CALLER = `
const http = require('http');
const [url, perSecond, kept] = process.argv.slice(1);
const agent = Number(kept) > 0 ? new http.Agent({ keepAlive: true, maxSockets: Number(kept) }) : false;
const beganMs = performance.now();
let sent = 0;
let waiting = 0;
let answers = [];
const send = () => {
  // More requests to a slowed service would only form a queue, which would outlast the fault.
  if (waiting >= 20) return;
  waiting += 1;
  const startedMs = performance.now();
  const sentAtMs = Date.now();
  const done = (failure) => {
    waiting -= 1;
    answers.push({ sentAtMs, ms: performance.now() - startedMs, failure });
  };
  let hasResponse = false;
  http.get(url, { agent }, (response) => {
    hasResponse = true;
    response.on('error', () => done('truncated'));
    response.resume().on('end', () => done(response.statusCode === 200 ? null : 'status ' + response.statusCode));
  }).on('error', (error) => hasResponse || done(error.message));
};
setInterval(() => {
  // Requests that become due meanwhile wait, or a slow machine would do nothing but send.
  for (const due = ((performance.now() - beganMs) * perSecond) / 1000; sent < due; sent += 1) send();
}, 2);
setInterval(() => { if (answers.length > 0) console.log(JSON.stringify(answers)); answers = []; }, 50);`;

/** The result of one request. `sentAtMs` is comparable with the test's clock, which containers share. */
export type CallerResult = { sentAtMs: number; ms: number; failure: string | null };

export class TestCaller {
  readonly container: string;
  readonly address: string;
  /** All responses since the start. */
  readonly answers: CallerResult[] = [];
  #arrived = Promise.withResolvers<void>();

  constructor(container: string, address: string, lines: AsyncIterable<string>) {
    this.container = container;
    this.address = address;
    void this.#read(lines).catch(() => undefined);
  }

  get failures(): string[] {
    return this.answers.flatMap(({ failure }) => failure ?? []);
  }

  /** The first `count` responses to requests sent from now on. */
  async next(count: number): Promise<CallerResult[]> {
    const from = this.answers.length;
    const nowMs = Date.now();
    for (;;) {
      const fresh = this.answers.slice(from).filter(({ sentAtMs }) => sentAtMs > nowMs);
      if (fresh.length >= count) return fresh.slice(0, count);
      await this.#arrived.promise;
    }
  }

  async #read(lines: AsyncIterable<string>): Promise<void> {
    for await (const line of lines) {
      this.answers.push(...(JSON.parse(line) as CallerResult[]));
      this.#arrived.resolve();
      this.#arrived = Promise.withResolvers();
    }
  }
}

export async function docker(...args: string[]): Promise<string> {
  return (await execute('docker', args, { maxBuffer: 16 * 1024 * 1024 })).stdout.trim();
}

export class TappedProject {
  readonly #image: string;
  readonly #name: string;
  #containers: string[] = [];

  /** @param image an image whose entry point is Node */
  constructor(image: string, unique: string) {
    this.#image = image;
    this.#name = `tapped-${unique}`;
  }

  async start(): Promise<void> {
    await docker('network', 'create', this.#name);
  }

  /** Starts a service; resolves to its container. */
  async service(): Promise<string> {
    const name = await this.run([], ['-e', SERVICE]);
    await this.firstLine(name);
    return name;
  }

  async caller(url: string, perSecond: number, kept: number): Promise<TestCaller> {
    const name = await this.run([], ['-e', CALLER, url, `${perSecond}`, `${kept}`]);
    const logs = spawn('docker', ['logs', '--follow', name], { stdio: ['ignore', 'pipe', 'ignore'] });
    return new TestCaller(name, await this.addressOf(name), createInterface({ input: logs.stdout }));
  }

  /** Starts a container in the project's network; resolves to its name. */
  async run(options: readonly string[], command: readonly string[]): Promise<string> {
    const name = `${this.#name}-${this.#containers.length}`;
    this.#containers.push(name);
    const network = options.includes('--network') ? [] : ['--network', this.#name];
    await docker('run', '--detach', '--name', name, ...network, ...options, this.#image, ...command);
    return name;
  }

  addressOf(container: string): Promise<string> {
    return docker('inspect', '--format', '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}', container);
  }

  async stop(callers: readonly TestCaller[]): Promise<void> {
    await docker('kill', ...callers.map(({ container }) => container));
  }

  async end(): Promise<void> {
    if (this.#containers.length > 0) await docker('rm', '--force', '--volumes', ...this.#containers);
    this.#containers = [];
    await docker('network', 'rm', this.#name);
  }

  /** Resolves when the container has written to stdout. */
  async firstLine(name: string): Promise<void> {
    const logs = spawn('docker', ['logs', '--follow', name], { stdio: ['ignore', 'pipe', 'ignore'] });
    for await (const _ of logs.stdout) break;
    logs.kill();
  }
}
