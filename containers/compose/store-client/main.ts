/**
 * Entry point of the container that accesses a Compose project's databases. Serves the calls in
 * protocol/store-client.ts until stdin closes.
 */
import { createInterface } from 'node:readline';
import { messageOf } from '../../shared/protocol/errors.ts';
import type {
  StoreCall,
  StoreInput,
  StoreMessage,
  StoreRequest,
  StoreResult,
} from '../../shared/protocol/store-client.ts';
import { adapterOf } from './adapters.ts';
import { leaderOf } from './addresses.ts';
import { NotSent } from './connections.ts';
import { requestText } from './http.ts';
import { identify } from './identify.ts';
import { probeServer, readerOf } from './readers/read-server.ts';
import { statusOf, watchRoles } from './role-watch.ts';
import { startWriteLoop, storedValue } from './write-loop.ts';

const send = (message: StoreMessage): void => void process.stdout.write(`${JSON.stringify(message)}\n`);

/** The function that stops each role watch, by watch id. */
const watches = new Map<number, () => void>();
let stopWrites: (() => Promise<void>) | null = null;

const calls: { [Call in StoreCall]: (input: StoreInput<Call>) => Promise<StoreResult<Call> | void> } = {
  identify: async (input) => identify(await adapterOf(input.system), input),
  probe: async (input) => probeServer(await readerOf(input.system), input),
  async track(input) {
    return (await import('./trackers/track-server.ts')).trackServer(input);
  },
  now: async () => Date.now(),
  async roles({ target }) {
    const adapter = await adapterOf(target.system);
    return Promise.all(target.members.map((member) => statusOf(adapter, member, target)));
  },
  async watch({ watch, target, intervalMs }) {
    const adapter = target && (await adapterOf(target.system));
    watches.get(watch)?.();
    watches.delete(watch);
    // A null target stops the watch without starting a new one.
    if (adapter === null || target === null) return;
    watches.set(
      watch,
      watchRoles(adapter, target, intervalMs, (members) => send({ type: 'roles', watch, members })),
    );
  },
  obstacle: async (input) => (await adapterOf(input.target.system)).obstacle(input),
  settings: async (input) => (await adapterOf(input.target.system)).settings(input),
  checkOptions: async (input) => (await adapterOf(input.target.system)).checkOptions(input),
  userData: async (input) => (await adapterOf(input.target.system)).userData(leaderOf(input)),
  async prepare(input) {
    await (await adapterOf(input.target.system)).prepare?.(leaderOf(input));
  },
  async startWrites(spec) {
    await stopWrites?.();
    stopWrites = startWriteLoop(await adapterOf(spec.target.system), spec, (writes) =>
      send({ type: 'writes', writes }),
    );
  },
  async stopWrites() {
    await stopWrites?.();
    stopWrites = null;
  },
  async readAll(input) {
    const prefix = storedValue(input.key, '');
    const values = await (await adapterOf(input.target.system)).readAll(leaderOf(input));
    return values.flatMap((value) => (value.startsWith(prefix) ? value.slice(prefix.length) : []));
  },
  async cleanUp(input) {
    await (await adapterOf(input.target.system)).cleanUp(leaderOf(input));
  },
  async forceFailover({ target }) {
    await (await adapterOf(target.system)).forceFailover?.(target);
  },
  async execute({ server, command, timeoutMs }) {
    const adapter = command.system === 'http' ? null : await adapterOf(command.system);
    try {
      const executing =
        command.system === 'http'
          ? requestText(server, command, timeoutMs, false)
          : adapter?.execute?.(server, command, timeoutMs);
      return { status: 'ok', value: await executing };
    } catch (error) {
      const status = error instanceof NotSent ? 'not-sent' : adapter?.isRejection(error) ? 'rejected' : 'unknown';
      return { status, error: messageOf(error) };
    }
  },
};

// Log unhandled rejections instead of exiting. The database libraries cause them when a connection is abandoned.
process.on('unhandledRejection', (error) => process.stderr.write(`${messageOf(error)}\n`));

createInterface({ input: process.stdin })
  .on('line', (line) => {
    const { id, call, input } = JSON.parse(line) as StoreRequest;
    calls[call](input as never).then(
      (result) => send({ type: 'result', id, result: result ?? null }),
      (error: unknown) => send({ type: 'error', id, error: messageOf(error) }),
    );
  })
  .once('close', () => process.exit(0));
