/**
 * The sandbox's trackers on two real servers with 200 tables each. The written table has 1,000 rows on one, and a million on
 * the other. Servers are started from the PATH, and arguments choose among them.
 */
import assert from 'node:assert/strict';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { system as mongodb } from '#containers/compose/store-client/trackers/mongodb.ts';
import { trackServer } from '#containers/compose/store-client/trackers/track-server.ts';
import type { RowChange, TrackingAction } from '#protocol/store-changes.ts';
import { describe, interleaved, logMachine, median, type Figures, type Options } from './measure.ts';
import { fill, LARGE, withServer } from './trackers/servers.ts';
import { HOST, STORES, type Store, type Writer } from './trackers/stores.ts';

const SMALL_ROWS = 1_000;
const ROUNDS = 15;

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc') as () => void;

function heapMiB(): number {
  collectGarbage();
  const { heapUsed, external } = process.memoryUsage();
  return (heapUsed + external) / 2 ** 20;
}

async function timed<Result>(work: () => Promise<Result>): Promise<[ms: number, result: Result]> {
  const startMs = performance.now();
  const result = await work();
  return [performance.now() - startMs, result];
}

async function prepare({ system, login }: Store, port: number, writer: Writer, rows: number) {
  await fill(writer, rows);
  const server = { node: `${port}`, addresses: [HOST], port, login };
  const send = async (action: TrackingAction): Promise<RowChange[]> => {
    const result = await trackServer({ system, store: server.node, server, home: null, action });
    assert(result.status === 'done', JSON.stringify(result));
    return result.changes;
  };
  const beforeMiB = heapMiB();
  const [startMs] = await timed(() => send({ type: 'start', data: 'disposable', logins: [] }));
  await send({ type: 'save', state: 1 });
  const pollsMs: number[] = [];
  /** Returns the tracker's part of an experiment: one look at the changes, and the restore. */
  const experiment = async (): Promise<number> => {
    await writer.insert(LARGE, rows, ['new']);
    await writer.update(LARGE);
    const [pollMs, changes] = await timed(() => send({ type: 'changes' }));
    assert.equal(changes.filter(({ before, after }) => before && after).length, 1);
    const [restoreMs] = await timed(() => send({ type: 'restore', state: 1 }));
    assert.deepEqual(await send({ type: 'changes' }), []);
    pollsMs.push(pollMs);
    return pollMs + restoreMs;
  };
  await experiment();
  return { experiment, pollsMs, startMs, memoryMiB: heapMiB() - beforeMiB };
}

export async function run(options: Options): Promise<Figures> {
  const figures: Figures = {};
  for (const name of options.files?.length ? options.files : Object.keys(STORES)) {
    const store = STORES[name] ?? assert.fail(`the servers are ${Object.keys(STORES).join(', ')}`);
    await withServer(store, (...first) =>
      withServer(store, async (...second) => {
        const small = await prepare(store, ...first, SMALL_ROWS);
        const large = await prepare(store, ...second, options.quick ? store.rows / 10 : store.rows);
        logMachine(options.say);
        const { a, b } = await interleaved(ROUNDS, small.experiment, large.experiment);
        options.say(`${name}: ${describe(a)} ms on the small table, ${describe(b)} ms on the large one`);
        Object.assign(figures, {
          [`${name}_large_vs_small`]: median(b) / median(a),
          [`${name}_experiment_ms`]: median(b),
          [`${name}_changes_ms`]: median(large.pollsMs),
          [`${name}_start_ms`]: large.startMs,
          [`${name}_memory_mib`]: large.memoryMiB,
        });
      }),
    );
  }
  // Its connections would keep this process alive.
  mongodb.closeIdle();
  return figures;
}
