/** Finds a workload for a run in which the user has named no request. */
import { setTimeout as delay } from 'node:timers/promises';
import type { Client } from '#contract/contract.ts';
import type { OutsidePolicy } from '#contract/outside-schema.ts';
import type { RequestOffer } from '#contract/resilience-schema.ts';
import { mayBeStore, webPortsOf, type WebPort } from '#core/compose/workload/found-requests.ts';
import { callsOutside } from '#core/compose/workload/request-effects.ts';
import type { RequestSpec } from '#core/shared/input/request-spec.ts';
import { REPORTED_WITHIN_MS } from '#core/compose/resilience/facts/calls.ts';
import type { RequestCheck } from '#core/compose/resilience/facts/preflight.ts';
import type { ResilienceMessage } from '#core/compose/resilience/message.ts';
import { callsDuring } from '#core/compose/resilience/planning/propose-requests.ts';
import type { RecordedEvent } from '#core/compose/resilience/recording/events.ts';
import { Assessment } from '#core/compose/resilience/result/assessment.ts';
import { Recorder } from '#core/compose/resilience/recording/recorder.ts';
import { buildReport } from '#core/compose/resilience/result/build-report.ts';
import { discoveryNotes, type Attempt, type AttemptOutcome } from '#core/compose/resilience/result/discovery-notes.ts';
import { isDown, type NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { findHome, type Page } from './find-pages.ts';
import { attemptOf, findSites, offerOf, requestFor } from './find-site.ts';
import { observeCalls } from './observed-calls.ts';
import { startTraffic } from './synthetic-traffic.ts';

const POLL_MS = 500;
/** A port has traffic of its own if its request count grows in `BUSY_POLLS` of `WATCH_POLLS` polls. */
const [WATCH_POLLS, BUSY_POLLS] = [8, 2];
/** Limit for the wait for an application that is still starting. One that migrates its database first takes about a minute. */
const START_MS = 90_000;
/** Limit for the wait for further ports, and then for trying the health paths. */
const SEARCH_MS = 30_000;
const MAX_CANDIDATES = 10;
const MAX_LINKS = 15;
/** Each candidate is tried this often, unless that takes longer than `TRIAL_MS`. */
const TRIAL_RESPONSES = 8;
const TRIAL_MS = 15_000;
/** Calls in the last `REPORTED_WITHIN_MS` are not linked to their requests, so a shorter trial would seem to reach nothing. */
const MIN_TRIAL_MS = 4 * REPORTED_WITHIN_MS;
/** Beyond this count, a request is kept only if it reaches a service that the others do not. */
const ENOUGH_REQUESTS = 3;

export type FoundRequests = { requests: RequestSpec[]; notes: ResilienceMessage[]; offer: RequestOffer };

/**
 * Returns GET requests that work and make one service call another, for the published ports that have no traffic yet.
 * `outside` is as in `ResilienceStart`. Rejects if `signal` aborts.
 */
export async function findRequests(
  client: Client,
  signal: AbortSignal,
  outside?: OutsidePolicy,
): Promise<FoundRequests> {
  const nodes = (await client.call('cluster.picture', undefined)).nodes.filter((node) => !isDown(node));
  await using observing = new AsyncDisposableStack();
  const done = observing.adopt(new AbortController(), (controller) => controller.abort());
  const calls = observeCalls(client, () => nodes, done.signal);
  const { ports, skipped } = await idleWebPorts(client, nodes, signal);
  const homes = await awaitHomes(ports, signal);
  const deadline = AbortSignal.any([signal, AbortSignal.timeout(SEARCH_MS)]);
  const sites = await findSites(homes, { nodes, signal: deadline });
  signal.throwIfAborted();
  if (sites.length > 0 && outside !== 'allow' && outside !== 'block') {
    await delay(2 * REPORTED_WITHIN_MS, undefined, { signal });
    for (const { port, pages } of sites)
      for (const page of pages)
        if (callsDuring({ ...page, to: port.node, answeredUs: null }, calls).some(callsOutside))
          page.problem ??= 'outside';
  }
  const working = inTurn(sites.map(({ pages }) => pages.filter(({ problem }) => problem === null)));
  const candidates = working.slice(0, MAX_CANDIDATES);
  const checks = candidates.length === 0 ? [] : await preflight(client, candidates.map(requestFor), signal);
  const outcomes = outcomesOf(checks);
  const outcomeOf = (page: Page): AttemptOutcome => page.problem ?? outcomes[candidates.indexOf(page)] ?? 'redundant';
  const isKept = (page: Page): boolean => outcomeOf(page) === 'kept';
  const attempts = sites.flatMap(({ port, pages }) => pages.map((page) => attemptOf(port, page, outcomeOf(page))));
  const requests = candidates.filter(isKept).map(requestFor);
  const linkCount = sites.flatMap(({ links }) => links).length;
  const offers = sites.map((site) => offerOf(site, site.pages.filter(isKept)));
  return {
    requests,
    notes: discoveryNotes(requests.length === 0 ? [...attempts, ...skipped] : attempts, linkCount),
    offer: {
      sent: offers.flatMap(({ sent }) => sent),
      links: inTurn(offers.map(({ links }) => links)).slice(0, MAX_LINKS),
    },
  };
}

/** Takes the lists in turn, so that one port does not crowd out the others. */
const inTurn = <Item>(lists: readonly Item[][]): Item[] =>
  lists
    .flatMap((list) => list.map((item, rank) => ({ item, rank })))
    .toSorted((a, b) => a.rank - b.rank)
    .map(({ item }) => item);

export async function awaitHomes(ports: readonly WebPort[], signal: AbortSignal): Promise<Map<WebPort, Page>> {
  const homes = new Map<WebPort, Page>();
  const startMs = Date.now();
  for (let pending = ports; pending.length > 0; pending = ports.filter((port) => homes.get(port)?.isStarting)) {
    await delay(POLL_MS, undefined, { signal });
    const found = await Promise.all(pending.map(async (port) => [port, await findHome(port, signal)] as const));
    for (const [port, home] of found) homes.set(port, home);
    // A published port may never open, such as that of a debugger. So the wait is shorter once any port serves HTTP.
    const started = [...homes.values()].filter(({ isStarting, problem }) => !isStarting && problem !== 'no-response');
    if (started.some(({ problem }) => problem === null)) break;
    if (Date.now() - startMs > (started.length > 0 ? SEARCH_MS : START_MS)) break;
  }
  return homes;
}

/** Keeps the requests that pass the preflight without a warning, and says why it drops each of the others. */
export function outcomesOf(checks: readonly Pick<RequestCheck, 'problem' | 'services' | 'status'>[]): AttemptOutcome[] {
  const reached = new Set<string>();
  let count = 0;
  return checks.map(({ problem, services, status }) => {
    if (status === null) return 'no-response';
    if (status >= 400) return status;
    if (problem !== null && problem !== 'shallow') return 'unstable';
    if (services === null) return 'unobserved';
    if (problem === 'shallow') return 'shallow';
    if (count >= ENOUGH_REQUESTS && services.every((service) => reached.has(service))) return 'redundant';
    for (const service of services) reached.add(service);
    count += 1;
    return 'kept';
  });
}

/** `skipped` holds the other published ports. It is empty if a port is busy, because the project then has traffic. */
async function idleWebPorts(
  client: Client,
  nodes: readonly NodeSnapshot[],
  signal: AbortSignal,
): Promise<{ ports: WebPort[]; skipped: Attempt[] }> {
  const counts = new Map<string, Set<number>>();
  let [web, idle]: [WebPort[], WebPort[]] = [[], []];
  for (let poll = 0; poll <= WATCH_POLLS; poll += 1) {
    const connections = await client.call('projects.connections', undefined);
    web = webPortsOf(nodes, connections);
    idle = web.filter(({ node, port }) => {
      const inbound = connections.filter((one) => one.to === node && one.port === port);
      const total = inbound.reduce((sum, { requests }) => sum + requests, 0);
      const seen = (counts.get(`${node}:${port}`) ?? new Set<number>()).add(total);
      counts.set(`${node}:${port}`, seen);
      return seen.size <= BUSY_POLLS;
    });
    if (idle.length === 0) break;
    await delay(POLL_MS, undefined, { signal });
  }
  const ports: WebPort[] = [];
  for (const one of idle)
    if (!mayBeStore(one.port, (await client.call('projects.programs', { node: one.node }, { signal })).processes))
      ports.push(one);
  const published = nodes.flatMap(({ node, service }) =>
    (service?.ports ?? []).map(({ container }) => `${service?.service || node}:${container}`),
  );
  const tried = ports.map(({ service, port }) => `${service}:${port}`);
  const skipped = [...new Set(published)].flatMap((port): Attempt[] =>
    tried.includes(port) ? [] : [{ port, path: '', outcome: 'skipped' }],
  );
  return { ports, skipped: idle.length < web.length ? [] : skipped };
}

/** Repeats the candidates as a run would, and evaluates them as its preflight would. */
async function preflight(
  client: Client,
  candidates: readonly RequestSpec[],
  signal: AbortSignal,
): Promise<RequestCheck[]> {
  const [sending, capturing, recorder] = [new AbortController(), new AbortController(), new Recorder()];
  const snapshot = () => client.call('cluster.picture', undefined);
  const startMs = Date.now();
  const assessment = new Assessment();
  const record = (...events: RecordedEvent[]): void => events.forEach((event) => assessment.add(event));
  record(...recorder.snapshot(await snapshot(), startMs));
  const capture = async (): Promise<void> => {
    for await (const report of client.stream('projects.captures', undefined, capturing.signal))
      record(...recorder.capture(report, Date.now()));
  };
  try {
    // Without captures, no candidate is seen to reach a service, and none is kept.
    capture().catch(() => undefined);
    const { requests } = await startTraffic({ snapshot, closed: sending.signal }, candidates);
    recorder.targets = requests.map(({ target }) => target);
    const evidence = () => requests.map((request) => request.evidenceSince(startMs));
    await delay(MIN_TRIAL_MS, undefined, { signal });
    while (Date.now() - startMs < TRIAL_MS && evidence().some(({ responses }) => responses.length < TRIAL_RESPONSES))
      await delay(POLL_MS, undefined, { signal });
    const atMs = Date.now();
    sending.abort();
    await delay(REPORTED_WITHIN_MS, undefined, { signal });
    record({ type: 'workload', atMs, requests: evidence(), warnings: [] }, { type: 'observed', atMs, startMs });
    return buildReport(assessment, atMs).requests ?? [];
  } finally {
    sending.abort();
    capturing.abort();
  }
}
