/** Compares records on three synced replicas with three etcd members, called through the leader's JSON gateway. */
import type { Stage } from '../compute/processes.ts';
import { runWrk } from '../compute/wrk.ts';
import { describe, interleaved, median } from '../measure.ts';
import type { Figures, Options } from '../measure.ts';
import { startStore } from './cluster.ts';
import { startEtcd } from './etcd.ts';

const CONNECTIONS = 128;
/** Few enough that every key is written before the reads start. */
const KEYS = 100;

export async function measureRecords(stage: Stage, { quick, say }: Options): Promise<Figures> {
  const ports = { orrery: await startStore(stage), etcd: await startEtcd(stage) };
  const load = async (side: keyof typeof ports, verb: 'put' | 'get', seconds: number): Promise<number> => {
    const how = { port: ports[side], connections: CONNECTIONS, seconds };
    const environment = { BENCH_SIDE: side, BENCH_VERB: verb, BENCH_KEYS: `${KEYS}` };
    return (await runWrk('storage/records.lua', how, environment)).perSecond;
  };
  say(`records: wrk, ${CONNECTIONS} connections, values of 256 bytes`);
  const figures: Figures = {};
  for (const verb of ['put', 'get'] as const) {
    // Warms up, and writes the records that are read later.
    for (const side of ['orrery', 'etcd'] as const) await load(side, 'put', 2);
    const { a, b } = await interleaved(
      quick ? 3 : 5,
      () => load('orrery', verb, quick ? 1 : 5),
      () => load('etcd', verb, quick ? 1 : 5),
    );
    say(`  ${verb}: ours ${describe(a, 0)} /s, etcd ${describe(b, 0)} /s`);
    figures[`${verb}_vs_etcd`] = median(a) / median(b);
    figures[`${verb}_per_s`] = median(a);
  }
  return figures;
}
