/**
 * Soak test of the record store on real containers under faults: kill -9, pause, restart, disk loss and loss of the
 * headnode. Each round uses new keys. After a round its keys are read once more, and its history must be linearizable.
 * Unknown outcomes are counted.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { createRandom, type SeededRandom } from '#algorithms/seeded-random.ts';
import { checkRegisterHistory } from '#algorithms/register-history.ts';
import { DockerStore } from './docker-store.ts';
import { RecordClients } from './record-clients.ts';

const DATANODES = 4;
const CLIENTS = 8;
const KEYS_PER_ROUND = 40;
const ROUND_MS = 15_000;
const STEPS_MAX = 5_000_000;

type SoakResult = { rounds: number; operations: number; acknowledged: number; unknown: number; faults: number };

type Fault = (store: DockerStore, victim: string, isReported: boolean) => Promise<void>;

const FAULTS: Readonly<Record<string, Fault>> = {
  async pause(store, victim) {
    await store.engine.pause(store.ref(victim));
    await pause(3_000);
    await store.engine.unpause(store.ref(victim));
  },
  async restart(store, victim) {
    await store.engine.stop(store.ref(victim), 10_000);
    await store.launch(victim);
  },
  'kill -9': (store, victim, isReported) => kill(store, victim, { isReported, isDiskLost: false }),
  'lost disk': (store, victim, isReported) => kill(store, victim, { isReported, isDiskLost: true }),
  'kill -9 of the headnode': (store) => kill(store, 'headnode', { isReported: false, isDiskLost: false }),
  'lost disk of the headnode': (store) => kill(store, 'headnode', { isReported: false, isDiskLost: true }),
};

async function kill(
  store: DockerStore,
  victim: string,
  { isReported, isDiskLost }: { isReported: boolean; isDiskLost: boolean },
): Promise<void> {
  await store.engine.kill(store.ref(victim));
  if (isReported) await store.reportExit(victim);
  if (isDiskLost) await store.engine.remove(store.ref(victim), { keepVolume: false });
  else await pause(500);
  await store.launch(victim);
}

/** Throws on the first history that is not linearizable, or that the checker cannot decide. */
export async function soakStore(options: {
  minutes: number;
  seed: number;
  say(line: string): void;
}): Promise<SoakResult> {
  const { minutes, seed, say } = options;
  const random = createRandom(seed);
  const store = await DockerStore.start(DATANODES);
  const result: SoakResult = { rounds: 0, operations: 0, acknowledged: 0, unknown: 0, faults: 0 };
  try {
    const endMs = performance.now() + minutes * 60_000;
    while (performance.now() < endMs) {
      result.rounds += 1;
      const keys = Array.from({ length: KEYS_PER_ROUND }, (_, at) => `soak/${result.rounds}/${at}`);
      const clients = new RecordClients({ url: store.url, keys, random: random.next });
      const roundEndMs = performance.now() + ROUND_MS;
      let isOver = false;
      const working = clients.work(CLIENTS, () => isOver);
      const happened: string[] = [];
      while (performance.now() < roundEndMs) happened.push(await injectFault(store, random));
      isOver = true;
      await working;
      await clients.readAll();
      judge(clients, result, happened, say);
    }
    return result;
  } finally {
    await store.close();
  }
}

/** Injects one fault and waits until the store is fully replicated again. */
async function injectFault(store: DockerStore, random: SeededRandom): Promise<string> {
  await pause(random.between(500, 1_500));
  const [name, fault] = random.pick(Object.entries(FAULTS)) ?? [];
  const victim = random.pick(store.datanodes);
  if (name === undefined || fault === undefined || victim === undefined) return 'nothing';
  await fault(store, victim, random.chance(0.5));
  // Losing a second disk before the repair could destroy the last replicas, which no guarantee covers.
  await store.whole();
  return name;
}

function judge(
  clients: RecordClients,
  result: SoakResult,
  happened: readonly string[],
  say: (line: string) => void,
): void {
  const { history, counts } = clients;
  const writes = history.filter(({ input }) => input.kind !== 'get');
  result.operations += history.length;
  result.acknowledged += writes.filter(({ input }) => input.outcome === 'ok').length;
  result.unknown += counts.unknown;
  result.faults += happened.length;
  const [worst] = checkRegisterHistory(history, STEPS_MAX);
  say(
    `round ${result.rounds}: ${history.length} operations, ${counts.unknown} unknown, ${counts.refused} refused; ` +
      `${happened.join(', ')}: ${worst?.result ?? 'nothing happened'}`,
  );
  if (worst?.result === 'linearizable') return;
  const operations = history.filter(({ key }) => key === worst?.key);
  throw new Error(`${worst?.key}: ${worst?.result}\n${operations.map((each) => JSON.stringify(each)).join('\n')}`);
}
