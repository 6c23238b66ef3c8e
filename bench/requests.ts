/**
 * Measures the fraction of requests whose call tree is reconstructed exactly. Runs on recorded calls (files given as
 * arguments) and on `examples/shop`. The shop's services forward a header that only this benchmark reads, as the ground
 * truth.
 */
import { chmod, cp, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { Client } from '#contract/contract.ts';
import type { ObservedRequest } from '#core/compose/project/requests.ts';
import type { Call } from '#core/compose/requests/call.ts';
import { linkCalls } from '#core/compose/requests/link-calls.ts';
import { observedCalls } from '#core/compose/requests/observed-calls.ts';
import { WARM_UP_MS } from '#core/compose/requests/request-buffer.ts';
import { logMachine, type Figures, type Options } from './measure.ts';
import { withPanel } from './own-panel.ts';
import { measureListed } from './requests/listed-requests.ts';
import { readCalls, withInFlight, type KnownCall } from './requests/recorded-calls.ts';

const IN_FLIGHT = [1, 6, 24, 60];
const SHOP = path.resolve(import.meta.dirname, '../examples/shop');
const TRUTH = path.resolve(import.meta.dirname, 'requests/told-truth.mjs');
const SERVICES = ['web', 'api', 'store', 'queue', 'packer', 'visitors'];
/** Taps report a response half a second after its last byte. */
const LAST_REPORT_MS = 1_500;

export async function run(options: Options): Promise<Figures> {
  const { files = [], say } = options;
  logMachine(say);
  const figures: Figures = {};
  for (const file of files) {
    const calls = readCalls(file);
    for (const inFlight of IN_FLIGHT) {
      const { right, sure, rightOfSure } = judge(withInFlight(calls, inFlight));
      const name = path.parse(file).name;
      say(
        `${name}, ${inFlight} in flight: ${percent(right)} right; ${percent(sure)} without doubt, of these ${percent(rightOfSure)} right`,
      );
      figures[`${name}_${inFlight}`] = right;
    }
  }
  return { ...figures, ...(await measureListed(options)), ...(await measureShop(options)) };
}

const percent = (share: number): string => `${(100 * share).toFixed(1)} %`;

function judge(calls: readonly KnownCall[]): { right: number; sure: number; rightOfSure: number } {
  const links = new Map(linkCalls(calls).map((link) => [link.call, link]));
  const whole = calls.filter(({ request }) => request !== '');
  const requests = [...Map.groupBy(whole, ({ request }) => request).values()].map((own) => ({
    isRight: own.every(({ id, parent }) => (links.get(id)?.parent ?? null) === parent),
    isSure: own.every(({ id }) => links.get(id)?.certainty !== 'doubtful'),
  }));
  const sure = requests.filter(({ isSure }) => isSure);
  const shareRight = (some: typeof requests): number => some.filter(({ isRight }) => isRight).length / some.length;
  return { right: shareRight(requests), sure: sure.length / requests.length, rightOfSure: shareRight(sure) };
}

/** Measures the shop under its own traffic, then with 20 more clients that never pause. */
async function measureShop({ quick, say }: Options): Promise<Figures> {
  const folder = await mkdtemp(path.join(tmpdir(), 'orrery-bench-shop-'));
  try {
    // The services run as a different user, who must be able to read the folder.
    await chmod(folder, 0o755);
    await cp(SHOP, folder, { recursive: true });
    await cp(TRUTH, path.join(folder, 'told-truth.mjs'));
    const service = { environment: { NODE_OPTIONS: '--import=/shop/told-truth.mjs' } };
    const services = Object.fromEntries(SERVICES.map((name) => [name, service]));
    await writeFile(path.join(folder, 'compose.override.yaml'), JSON.stringify({ services }));
    return await withPanel(async (client) => {
      await client.call('projects.open', { path: folder });
      const forMs = quick ? 10_000 : 30_000;
      const own = judge(await observe(client, forMs));
      say(`shop, own traffic: ${percent(own.right)} right; ${percent(own.sure)} without doubt`);
      const busy = await underLoad(client, 20, () => observe(client, forMs));
      const loaded = judge(busy);
      say(
        `shop, 20 in flight: ${percent(loaded.right)} right; ${percent(loaded.sure)} without doubt, of these ${percent(loaded.rightOfSure)} right`,
      );
      await client.call('projects.close', { then: 'down' });
      return { shop_own: own.right, shop_20: loaded.right };
    });
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

async function underLoad<T>(client: Client, visitors: number, measure: () => Promise<T>): Promise<T> {
  const { nodes } = await client.call('cluster.picture', undefined);
  const port = nodes.find(({ node }) => node === 'web')?.service?.ports[0]?.host;
  if (port === undefined) throw new Error('the shop does not run');
  const over = new AbortController();
  const visit = async (): Promise<void> => {
    for (let turn = 0; !over.signal.aborted; turn += 1) {
      const order = { method: 'POST', body: JSON.stringify({ product: 'telescope' }) };
      const response = await fetch(
        `http://127.0.0.1:${port}/${turn % 4 === 0 ? 'buy' : ''}`,
        turn % 4 === 0 ? order : {},
      );
      await response.text();
    }
  };
  const visits = Array.from({ length: visitors }, visit);
  try {
    return await measure();
  } finally {
    over.abort();
    await Promise.all(visits);
  }
}

/**
 * Returns all calls observed during `forMs`, each with its true parent. `request` is empty for the calls of a request
 * that was only partly observed.
 */
async function observe(client: Client, forMs: number): Promise<KnownCall[]> {
  const over = new AbortController();
  const seen: ObservedRequest[] = [];
  const watched = (async () => {
    for await (const some of client.stream('projects.requests', undefined, over.signal)) seen.push(...some);
  })();
  const startMs = Date.now();
  await delay(forMs);
  const endMs = Date.now();
  await delay(LAST_REPORT_MS);
  over.abort();
  await watched;
  const told = await Promise.all(SERVICES.map((service) => toldBy(client, service)));
  const requestOf = matched(seen, new Map(SERVICES.map((service, index) => [service, told[index] ?? []])));
  const calls = observedCalls(seen).map((call): Call & { request: string } => ({
    ...call,
    request: requestOf.get(`${call.to} ${call.receivedMs}`) ?? '',
  }));
  const called = new Set(calls.map(({ to }) => to));
  return [...Map.groupBy(calls, ({ request }) => request)].flatMap(([request, own]) => {
    // The root call comes from a service that receives no calls. It is missing if the request began before the
    // observation.
    const first = own.find(({ from }) => !called.has(from));
    const isWhole =
      request !== '' && first !== undefined && first.sentMs > startMs + WARM_UP_MS && first.returnedMs < endMs;
    // Each service is called at most once per request, so a call's parent is the call to its sender.
    return own.map((call) => ({
      ...call,
      request: isWhole ? request : '',
      parent: own.find(({ to }) => to === call.from)?.id ?? null,
    }));
  });
}

type Told = { id: string; port: number; atMs: number };

async function toldBy(client: Client, node: string): Promise<Told[]> {
  const lines: Told[] = [];
  const asked = { node, tailLines: 10_000, follow: false };
  for await (const { text } of client.stream('nodes.logs', asked, new AbortController().signal))
    if (text.startsWith('{"id"')) lines.push(JSON.parse(text) as Told);
  return lines;
}

/**
 * Maps callee and arrival time to the request id that the callee logged. Requests on one connection arrive in sequence,
 * so a call matches the next log line with its port.
 */
function matched(seen: readonly ObservedRequest[], told: ReadonlyMap<string, Told[]>): Map<string, string> {
  const result = new Map<string, string>();
  for (const { seenBy, to, callerPort, askedUs } of seen) {
    if (seenBy !== 'callee') continue;
    const later = (told.get(to) ?? []).filter(({ port, atMs }) => port === callerPort && atMs >= askedUs / 1_000 - 1);
    const [first] = later.toSorted((a, b) => a.atMs - b.atMs);
    if (first !== undefined) result.set(`${to} ${askedUs / 1_000}`, first.id);
  }
  return result;
}
