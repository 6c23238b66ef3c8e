/** Baseline for durable tasks: BullMQ on a dedicated Redis that syncs every write before it responds. */
import { once } from 'node:events';
import { mkdir } from 'node:fs/promises';
import path from 'node:path';
import { freePort } from '#containers/shared/free-port.testing.ts';
import { PEERS_FOLDER } from './peer-versions.ts';
import type { Child, Stage } from './processes.ts';

const EXPECTED = '20';

export const REDIS_SETTINGS =
  'appendonly yes, appendfsync always, save "", no rewrites of the file, data on the same disk';
const REDIS_FLAGS =
  '--bind 127.0.0.1 --appendonly yes --appendfsync always --save  --auto-aof-rewrite-percentage 0 --maxmemory-policy noeviction';

type Message = { kind: string; [field: string]: unknown };
type Run = { tasks: number; batch: number; inFlight: number; payload: string };

/** Resolves with its port. */
export async function startRedis(stage: Stage): Promise<number> {
  const port = await freePort();
  const folder = path.join(stage.folder, 'redis');
  await mkdir(folder, { recursive: true });
  stage.start('redis', 'redis-server', ['--port', `${port}`, '--dir', folder, ...REDIS_FLAGS.split(' ')]);
  await stage.listening(port);
  return port;
}

export class BullMq {
  readonly #stage: Stage;
  readonly #client: Child;
  /** Completed tasks per worker, since it started. */
  readonly #completed: number[];

  static async start(stage: Stage, workers: number, concurrency: number): Promise<BullMq> {
    const port = await startRedis(stage);
    const client = await fork(stage, 'client', `${port}`);
    const started = Array.from({ length: workers }, () => fork(stage, 'worker', `${port}`, `${concurrency}`));
    return new BullMq(stage, client, await Promise.all(started));
  }

  private constructor(stage: Stage, client: Child, workers: readonly Child[]) {
    this.#stage = stage;
    this.#client = client;
    this.#completed = workers.map(() => 0);
    workers.forEach((worker, at) => {
      worker.process.on(
        'message',
        (message: Message) => (this.#completed[at] = Number(accepted(message)['completed'])),
      );
    });
  }

  /** Seconds from the first enqueue until all results are stored. Verifies and deletes the results afterwards. */
  async enqueueAndFinish(run: Run): Promise<number> {
    const { tasks } = run;
    const total = () => this.#completed.reduce((sum, count) => sum + count, 0);
    const before = total();
    const startedMs = performance.now();
    await this.#ask({ kind: 'enqueue', ...run });
    await this.#stage.until('all results are stored', () => total() - before >= tasks, 60_000);
    const tookS = (performance.now() - startedMs) / 1_000;
    const { counts, results } = await this.#ask({ kind: 'inspect' });
    const { completed, ...others } = counts as Record<string, number>;
    if (completed !== tasks || Object.values(others).some((count) => count !== 0)) {
      throw new Error(`BullMQ ended with ${JSON.stringify(counts)} for ${tasks} tasks`);
    }
    if ((results as string[]).some((result) => result !== EXPECTED)) throw new Error('BullMQ stored a wrong result');
    await this.#ask({ kind: 'clear' });
    return tookS;
  }

  /** Latencies in ms from enqueue until the client has the result, one task at a time. */
  async roundTrips(seconds: number, payload: string): Promise<number[]> {
    const { timesMs } = await this.#ask({ kind: 'roundTrips', seconds, payload, expected: EXPECTED });
    await this.#ask({ kind: 'clear' });
    return timesMs as number[];
  }

  async #ask(message: Message): Promise<Message> {
    this.#stage.check();
    const answered = nextMessage(this.#client);
    this.#client.process.send(message);
    return answered;
  }
}

/** Starts a BullMQ child process and resolves when it is ready. */
async function fork(stage: Stage, name: string, ...args: string[]): Promise<Child> {
  const program = path.join(PEERS_FOLDER, `bullmq-${name}.mjs`);
  const child = stage.start(`bullmq ${name}`, process.execPath, [program, ...args], { NODE_ENV: 'production' }, true);
  await nextMessage(child);
  return child;
}

async function nextMessage({ name, process: child }: Child): Promise<Message> {
  const over = new AbortController();
  const ended = once(child, 'exit', over).then(() => [{ kind: 'failed', reason: `${name} ended` }]);
  // Prevents an unhandled rejection when the child responds first and the wait for its exit is aborted.
  ended.catch(() => undefined);
  const [message] = (await Promise.race([once(child, 'message', over), ended])) as [Message];
  over.abort();
  return accepted(message);
}

function accepted(message: Message): Message {
  if (message.kind === 'failed') throw new Error(`BullMQ: ${String(message['reason'])}`);
  return message;
}
