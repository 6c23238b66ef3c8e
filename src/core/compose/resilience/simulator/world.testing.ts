/** Runs a model of a project on a virtual clock, and reports what its container runtime would. */
import { OUTSIDE } from '../../../shared/services/traffic.ts';
import type { Input } from '../runner/runner.ts';
import { Clock, Future, type Task } from './clock.testing.ts';
import { Cutter } from './cutter.testing.ts';
import { Machine } from './machine.testing.ts';
import type { ProjectModel, ServiceModel } from './model.testing.ts';
import { Network, type LinkFault, type LinkSpec } from './network.testing.ts';
import { Process } from './process.testing.ts';
import { Responder } from './responder.testing.ts';
import { Stores } from './stores.testing.ts';
import { Tap } from './tap.testing.ts';

const GRACE_MS = 10_000;
const HURRIED_MS = 80;

export class World {
  readonly clock = new Clock();
  /** What the runner has yet to receive. */
  readonly inbox: Input[] = [];
  /** The network faults in force, by trial. */
  readonly faults = new Map<number, LinkFault[]>();
  /** The indexes of the user's requests that are sent in quick succession. */
  readonly hurried = new Set<number>();
  /** The latest process of each service. */
  readonly processes = new Map<string, Process>();
  readonly network = new Network(this);
  readonly tap = new Tap(this);
  readonly machine: Machine;
  readonly stores: Stores;
  readonly responder: Responder;
  /** The indexes of the user's requests that write. */
  readonly writers: number[];
  readonly #model: ProjectModel;
  readonly #counts = new Map<unknown, number>();

  constructor(model: ProjectModel, seed: number) {
    const { clock, inbox } = this;
    [this.#model, this.machine] = [model, new Machine(clock, seed, model.overload)];
    this.writers = model.requests.flatMap(({ command }, own) =>
      model.sendsWrites && command.startsWith('POST') ? own : [],
    );
    this.responder = new Responder(this, model.responses);
    this.stores = new Stores(this, this.writers);
    for (const service of Object.keys(model.services)) this.#launch(new Process(this, service, 1, -Infinity));
    for (const [own, { everyMs }] of model.requests.entries())
      clock.spawn(
        this.machine.repeat(
          () => (this.hurried.has(own) ? HURRIED_MS : everyMs),
          () => this.stores.paused.has(own) || !this.responder.takeTurn(own) || clock.spawn(this.visit(own)),
        ),
      );
    if (model.overload)
      clock.spawn(
        this.machine.repeat(
          () => 2_000,
          () => inbox.push({ type: 'pressure', atMs: clock.nowMs, load: 30, cores: 2 }),
        ),
      );
  }

  modelOf(service: string): ServiceModel {
    return this.#model.services[service] ?? {};
  }

  /** How often this key has been counted, including now. Counts outlast restarts. */
  count(key: unknown): number {
    const count = (this.#counts.get(key) ?? 0) + 1;
    this.#counts.set(key, count);
    return count;
  }

  start(service: string, newAddress = false): void {
    const process = new Process(this, service, newAddress ? 2 : 1, this.clock.nowMs);
    const lagMs = this.machine.overload?.addressLagMs;
    if (lagMs !== undefined && process.address !== this.processes.get(service)?.address) {
      process.isAddressKnown = false;
      this.clock.after(lagMs, () => {
        process.isAddressKnown = true;
        if (process.isAlive) this.#describe(process);
      });
    }
    this.inbox.push({ type: 'started', atMs: this.clock.nowMs, service });
    this.#launch(process);
  }

  exit(service: string, exitCode: number, isRequested: boolean): void {
    const process = this.processes.get(service);
    if (!process?.isAlive) return;
    [process.isAlive, process.isListening] = [false, false];
    for (const abort of process.onExit) abort();
    this.network.closeAll(({ from, to }) => from === service || to === service);
    this.inbox.push({ type: 'exited', atMs: this.clock.nowMs, service, exitCode, isRequested });
    this.#describe(process);
    if (!isRequested && process.model.restart === 'always')
      this.clock.after(600, () => this.processes.get(service) === process && this.start(service));
  }

  *stop(service: string): Task {
    const process = this.processes.get(service);
    yield* this.clock.sleep(this.machine.jitter(80));
    if (process?.isAlive) this.exit(service, yield* process.shutDown(GRACE_MS), true);
  }

  inject(trial: number, spec: LinkSpec): void {
    this.faults.set(trial, [...(this.faults.get(trial) ?? []), { spec, cutter: new Cutter(), healed: new Future() }]);
    if (spec.refusalShare) this.network.closeAll(({ from, to }) => spec.from.includes(from) && spec.to.includes(to));
  }

  heal(trial: number): void {
    const healed = this.faults.get(trial) ?? [];
    this.faults.delete(trial);
    for (const fault of healed) fault.healed.resolve();
  }

  isHealthy(service: string): boolean {
    const isCutOff = [...this.faults.values()].flat().some(({ spec }) => spec.from.includes(service));
    return this.modelOf(service).healthCheck === 'liveness' || !isCutOff;
  }

  #launch(process: Process): void {
    this.processes.set(process.service, process);
    this.#describe(process);
    process.spawn(process.run());
  }

  #describe({ service, model, isAlive, address, isAddressKnown }: Process): void {
    const { restart = 'no', healthCheck, awaited = [] } = model;
    const settings = { restart, stopSignal: 'SIGTERM', graceMs: GRACE_MS, awaited, isThrottled: false };
    const state = { addresses: isAlive && isAddressKnown ? `${service}@${address}` : '', isUp: isAlive };
    this.inbox.push({
      type: 'service',
      atMs: this.clock.nowMs,
      service: {
        service,
        ...settings,
        hasHealthCheck: healthCheck !== undefined,
        ...state,
      },
    });
  }

  /** The user's requests, as a run records them after its observation. */
  describeWorkload(): void {
    const requests = this.#model.requests.map(({ to, command }) => ({
      request: command.replace(' ', ` ${to}:8000`),
      hasCredentials: false,
      isRedacted: false,
      error: null,
      responses: [{ status: 200, location: null, isLoginRedirect: false }],
    }));
    if (this.#model.sendsWrites) this.inbox.push({ type: 'workload', atMs: this.clock.nowMs, requests, warnings: [] });
  }

  /** Sends one copy of a user's request. */
  *visit(own: number, cause = { id: this.count(OUTSIDE) }): Task {
    const { to = '', command = '', isOtherClient } = this.#model.requests[own] ?? {};
    const step = { to, command, timeoutMs: 60_000 };
    const call = { from: OUTSIDE, step, socket: this.network.open(), cause, ...(!isOtherClient && { own }) };
    const sending = this.network.call(null, call);
    yield* this.writers.includes(own) ? this.stores.write(own, cause, sending) : sending;
  }
}
