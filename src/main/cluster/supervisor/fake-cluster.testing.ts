/**
 * Fake nodes for the fake engine, as the panel sees them: master and headnode serve their stream and control endpoints
 * on real sockets, and workers and datanodes join them.
 */
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { setTimeout as delay } from 'node:timers/promises';
import type { ExternalStep } from '#protocol/external.ts';
import type { FaultResponse, NodeFaultCommand } from '#protocol/faults.ts';
import type { Role } from '#protocol/roles.ts';
import { SAMPLE_INTERVAL_MS } from '#protocol/stream.ts';
import type { MemberHealth, Member, MonitorEvent, StreamLine } from '#protocol/stream.ts';
import { STREAM_VERSION } from '#containers/cluster/protocol/version.ts';
import { FakeEngine, type FakeNode } from '../../shared/engine/fake-engine.testing.ts';
import type { Monitor } from '#core/shared/state/node-names.ts';
import { FakeTraffic } from './fake-traffic.testing.ts';

const SAMPLE_EVERY_MS = 50;

export type FakeClusterOptions = {
  launchMs?: number;
  /** Simulates heartbeats (one per member per second), and emits samples and usage at production intervals. */
  beats?: boolean;
  /** Rate of simulated requests that the monitors report. Defaults to 0. */
  requestsPerSecond?: number;
};

type FakeMonitor = { server: Server; streams: Set<ServerResponse>; incarnation: number; members: Map<string, Member> };

export class FakeCluster {
  readonly engine: FakeEngine;
  /** Nodes that start and never register. */
  readonly silent = new Set<string>();
  /** Nodes that exit as soon as they start. */
  readonly crashing = new Set<string>();
  /** Control calls in order of arrival, e.g. `exited worker-1`, `drain worker-2`. */
  readonly controls: string[] = [];
  /** Fault commands in order of arrival, e.g. `set master`. */
  readonly faultOrders: string[] = [];
  /** Body of each host-address update that the master received. */
  readonly hostAddresses: string[] = [];
  /** Steps of external programs, sent with the headnode's next sample. */
  readonly externalSteps: ExternalStep[] = [];
  /** User data that the monitors list. */
  readonly records: string[] = [];
  readonly tasks: string[] = [];
  /** Whether a drain is refused (its monitor is busy). */
  refuseDrains = false;
  readonly #monitors = new Map<Monitor, FakeMonitor>();
  readonly #lives = new Map<string, { role: Role; incarnation: number; startedMs: number }>();
  readonly #beats: boolean;
  readonly #traffic: FakeTraffic;
  readonly #abort = new AbortController();
  readonly #sampling: Promise<void>;
  #incarnations = Date.now();
  #clock = 0;

  constructor(options: FakeClusterOptions = {}) {
    const { beats = false, requestsPerSecond = 0, ...engine } = options;
    this.#beats = beats;
    this.#traffic = new FakeTraffic(requestsPerSecond);
    this.engine = new FakeEngine({
      ...engine,
      ...(beats && { statsIntervalMs: 1_000 }),
      program: (node) => this.#started(node),
    });
    this.#sampling = this.#sample();
  }

  /** Emits an event on a monitor's stream. */
  say(monitor: Monitor, event: MonitorEvent): void {
    const millis = Date.now().toString(16).padStart(12, '0');
    const hlc = `${millis}${(++this.#clock).toString(16).padStart(4, '0')}@${monitor}`;
    this.#write(monitor, { kind: 'event', hlc, atMs: Date.now(), event });
  }

  /** Breaks the streams without ending the monitor. */
  cut(monitor: Monitor): void {
    for (const stream of this.#monitors.get(monitor)?.streams ?? []) stream.destroy();
  }

  /** Makes the master release a worker on its own initiative, as its autoscaler does. */
  leave(worker: string): void {
    const fake = this.#monitors.get('master');
    if (fake !== undefined) this.#health(fake, 'master', worker, 'left');
  }

  async close(): Promise<void> {
    this.#abort.abort();
    await this.#sampling;
    for (const [monitor, fake] of this.#monitors) this.#end(monitor, fake);
  }

  #started({ spec, log: say, exit, ended }: FakeNode): void {
    if (this.crashing.has(spec.node)) {
      say('node: error while loading shared libraries: libstdc++.so.6');
      return exit(127);
    }
    const incarnation = ++this.#incarnations;
    const life = { role: spec.role, incarnation, startedMs: Date.now() };
    this.#lives.set(spec.node, life);
    ended.addEventListener('abort', () => {
      if (this.#lives.get(spec.node) === life) this.#lives.delete(spec.node);
    });
    if (spec.role === 'master' || spec.role === 'headnode')
      this.#serve(spec.role, spec.publish?.http ?? 0, incarnation, ended);
    else this.#join(spec.node, spec.role, incarnation);
  }

  #join(node: string, role: Role, incarnation: number): void {
    const monitor = role === 'worker' ? 'master' : 'headnode';
    const fake = this.#monitors.get(monitor);
    if (fake === undefined || this.silent.has(node)) return;
    const previous = fake.members.get(node);
    if (previous?.health === 'ready' && previous.incarnation !== incarnation) this.#health(fake, monitor, node, 'dead');
    fake.members.set(node, { node, role, incarnation, health: 'ready', sinceMs: Date.now(), inFlight: 0 });
    this.say(monitor, { type: 'member-joined', node, role, incarnation });
    this.say(monitor, { type: 'member-ready', node, incarnation });
  }

  #write(monitor: Monitor, line: StreamLine): void {
    for (const stream of this.#monitors.get(monitor)?.streams ?? []) stream.write(`${JSON.stringify(line)}\n`);
  }

  #serve(monitor: Monitor, port: number, incarnation: number, ended: AbortSignal): void {
    const server = createServer((request, response) => this.#respond(monitor, request, response));
    const fake = { server, streams: new Set<ServerResponse>(), incarnation, members: new Map<string, Member>() };
    this.#monitors.set(monitor, fake);
    ended.addEventListener('abort', () => this.#end(monitor, fake));
    server.listen(port, '127.0.0.1', () => {
      const watched = monitor === 'master' ? 'worker' : 'datanode';
      for (const [node, live] of this.#lives) if (live.role === watched) this.#join(node, live.role, live.incarnation);
    });
  }

  #respond(monitor: Monitor, request: IncomingMessage, response: ServerResponse): void {
    const fake = this.#monitors.get(monitor);
    if (fake === undefined) return void response.writeHead(503).end();
    if (request.url === '/stream') return this.#stream(monitor, fake, response);
    let text = '';
    request.on('data', (chunk) => (text += String(chunk)));
    request.on('end', () => this.#control(monitor, fake, request.url ?? '', text, response));
  }

  #stream(monitor: Monitor, fake: FakeMonitor, response: ServerResponse): void {
    const atMs = Date.now();
    const { incarnation, members } = fake;
    const lines: StreamLine[] = [
      { kind: 'hello', node: monitor, role: monitor, incarnation, protocol: STREAM_VERSION, atMs },
      { kind: 'picture', members: [...members.values()], views: [] },
    ];
    response.write(lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
    fake.streams.add(response);
    response.on('close', () => fake.streams.delete(response));
  }

  #control(monitor: Monitor, fake: FakeMonitor, url: string, text: string, response: ServerResponse): void {
    const body: { node?: string; type?: string; atMs?: number; payload?: string } = text === '' ? {} : JSON.parse(text);
    const node = body.node ?? '';
    if (url === '/control/engine-event') {
      this.controls.push(`${body.type} ${node}`);
      response.writeHead(204).end();
      // Like a real monitor, it ignores the late report of an earlier process's exit.
      const isCurrent = (body.atMs ?? 0) >= (this.#lives.get(node)?.startedMs ?? 0);
      if (body.type === 'exited' && isCurrent) this.#health(fake, monitor, node, 'dead');
    } else if (url === '/control/drain') {
      this.controls.push(`drain ${node}`);
      response.writeHead(this.refuseDrains ? 503 : 202).end();
      if (!this.refuseDrains) this.#health(fake, monitor, node, 'left');
    } else if (['/control/autoscaler', '/control/orders', '/control/lines'].includes(url)) {
      this.controls.push(`${url} ${text}`);
      response.writeHead(200, { 'Content-Type': 'application/json' }).end(text);
    } else if (url === '/control/faults') {
      const { order } = JSON.parse(text) as { order: NodeFaultCommand };
      this.faultOrders.push(`${order.do} ${node}`);
      const nothing: FaultResponse = { rules: [], past: [], heard: [], pings: [], syncsMs: [] };
      response.writeHead(200, { 'Content-Type': 'application/json' }).end(JSON.stringify(nothing));
    } else if (url === '/control/host-addresses') {
      this.hostAddresses.push(text);
      response.writeHead(204).end();
    } else if (url.startsWith('/submit-task')) {
      const task = { status: 'done', result: `answer to ${body.payload}`, assigned_to: 'worker-1' };
      response.writeHead(200, { 'Content-Type': 'application/json' }).end(JSON.stringify(task));
    } else if (url === '/records?limit=1' || url === '/tasks?limit=1') {
      const list = monitor === 'master' ? this.tasks : { records: this.records, next: null };
      response.writeHead(200, { 'Content-Type': 'application/json' }).end(JSON.stringify(list));
    } else response.writeHead(404).end();
  }

  #health(fake: FakeMonitor, monitor: Monitor, node: string, next: MemberHealth): void {
    const member = fake.members.get(node);
    if (member === undefined) return;
    member.health = next;
    const { incarnation } = member;
    if (next === 'left') this.say(monitor, { type: 'member-left', node, incarnation });
    else this.say(monitor, { type: 'member-dead', node, incarnation, cause: 'engine', phi: 0, silentMs: 0 });
  }

  /** Stops a fake monitor and frees its port immediately, as the exit of a real process would. */
  #end(monitor: Monitor, fake: FakeMonitor): void {
    if (this.#monitors.get(monitor) === fake) this.#monitors.delete(monitor);
    fake.server.close();
    fake.server.closeAllConnections();
  }

  async #sample(): Promise<void> {
    while (!this.#abort.signal.aborted) {
      const intervalMs = this.#beats ? SAMPLE_INTERVAL_MS : SAMPLE_EVERY_MS;
      await delay(intervalMs);
      const nothing = { beats: [], suspicions: [], gauges: {} };
      for (const [monitor, { members }] of this.#monitors) {
        if (this.engine.isPaused(monitor)) continue;
        const awake = [...members.values()].filter(({ node }) => !this.engine.isPaused(node));
        const activity = {
          ...(this.#beats && beatsOf(awake)),
          ...this.#traffic.sample(monitor, [...members.keys()]),
          ...(monitor === 'headnode' && { externalSteps: { steps: this.externalSteps.splice(0), dropped: 0 } }),
        };
        this.#write(monitor, { kind: 'sample', sample: { atMs: Date.now(), intervalMs, ...nothing, ...activity } });
      }
    }
  }
}

/** Each sample has heartbeats from a quarter of the members, and suspicion levels for all. */
function beatsOf(members: readonly Member[]) {
  const atMs = Date.now();
  const turn = Math.floor(atMs / SAMPLE_INTERVAL_MS);
  const beats = members
    .filter((_, at) => (at + turn) % 4 === 0)
    .map(({ node, incarnation }) => ({
      node,
      incarnation,
      seq: turn,
      atMs,
      gapMs: 1_000,
      inFlight: 0,
      eventLoopLagMs: 0.5,
    }));
  const suspicion = { phiRoute: 0.3, phiDead: 0.1, lastBeatAgoMs: 400, meanMs: 1_000, sigmaMs: 200 };
  return { beats, suspicions: members.map(({ node }) => ({ node, ...suspicion })) };
}
