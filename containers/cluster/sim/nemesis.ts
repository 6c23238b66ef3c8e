/** Applies a fault schedule to a world, and reverts all faults on `heal`. */
import type { SeededRandom } from '../../shared/algorithms/seeded-random.ts';
import type { MessageEffect } from '../../shared/protocol/message-effects.ts';
import type { Fault } from './faults.ts';
import type { LinkFault } from './network.ts';
import type { World } from './world.ts';

type NemesisOptions = {
  /** The node (master or headnode) that is notified when another node's process starts or exits. */
  monitor?: string;
  /** Called when a full disk has space again, so that a read-only process can be restarted. */
  freedDisk?: ((node: string) => void) | undefined;
};

export class Nemesis {
  readonly #world: World;
  readonly #options: NemesisOptions;
  readonly #random: SeededRandom;
  readonly #active = new Set<Fault>();
  /**
   * Faults that are waiting for a trigger. `trigger` names an event, message or effect. After `left` more occurrences of
   * it, `strike` injects the fault.
   */
  readonly #armed: { trigger: string; left: number; strike(node: string): void }[] = [];
  #isHealed = false;

  constructor(world: World, faults: readonly Fault[], options: NemesisOptions = {}) {
    this.#world = world;
    this.#options = options;
    this.#random = world.random.split('nemesis');
    for (const node of world.nodes.values()) node.onExit = (exitReason) => this.#restart(node.name, exitReason);
    for (const fault of faults) world.schedule(fault.atMs - world.nowMs, () => this.#begin(fault));
  }

  /**
   * Reports that the event, message or effect called `name` occurred on `node`. This fires the faults that were waiting
   * for it.
   */
  trigger(name: string, node: string): void {
    for (const armed of this.#armed) {
      if (armed.trigger !== name) continue;
      armed.left -= 1;
      if (armed.left !== 0 || this.#isHealed) continue;
      // Defer the fault, so that the effects of the step that triggered it run first.
      this.#world.schedule(0, () => armed.strike(node));
    }
  }

  /** Ends all faults and restarts the nodes that are down. After this, the cluster is expected to recover. */
  heal(): void {
    this.#isHealed = true;
    for (const fault of this.#active) this.#end(fault);
    this.#world.network.healAll();
    for (const node of this.#world.nodes.values()) {
      node.disk.isFull = false;
      node.disk.stall(0);
      node.resume();
      if (node.state === 'down') this.#start(node.name);
    }
    this.#world.record('nemesis', 'healed');
  }

  #begin(fault: Fault): void {
    if (this.#isHealed) return;
    this.#world.record('nemesis', fault.kind, () => JSON.stringify(fault));
    if (fault.after !== undefined) {
      const { after, ...immediateFault } = fault;
      this.#armed.push({ trigger: after.trigger, left: after.occurrence, strike: () => this.#begin(immediateFault) });
      return;
    }
    this.#active.add(fault);
    this.#world.schedule(fault.forMs, () => {
      if (this.#active.has(fault)) this.#end(fault);
    });
    switch (fault.kind) {
      case 'kill':
        this.#kill(fault.node, fault);
        break;
      case 'kill-after':
        this.#armed.push({
          trigger: fault.trigger,
          left: fault.occurrence,
          strike: (node) => this.#kill(node, { isSilent: false, isReported: true, forMs: fault.forMs }),
        });
        break;
      case 'pause':
        this.#world.node(fault.node).pause();
        break;
      case 'break':
        this.#world.network.breakConnections(fault.one, fault.other);
        break;
      case 'second-dial':
        this.#world.node(fault.dialler).secondDials.get(fault.to)?.(fault.forMs);
        break;
      case 'disk-stall':
        this.#world.node(fault.node).disk.stall(fault.forMs);
        break;
      case 'disk-full':
        this.#world.node(fault.node).disk.isFull = true;
        break;
      case 'suspicion':
        this.#report(fault.node, 'exited');
        break;
      case 'lost-disk':
        this.#world.node(fault.node).kill({ isSilent: true, reason: 'lost with its disk' });
        this.#world.node(fault.node).disk.wipe();
        break;
      default:
        this.#applyLinks();
    }
  }

  #end(fault: Fault): void {
    this.#active.delete(fault);
    if (fault.kind === 'pause') this.#world.node(fault.node).resume();
    else if (fault.kind === 'disk-full') {
      this.#world.node(fault.node).disk.isFull = false;
      this.#options.freedDisk?.(fault.node);
    } else if (!this.#isHealed) this.#applyLinks();
  }

  #kill(name: string, killOptions: { isSilent: boolean; isReported: boolean; forMs: number }): void {
    const node = this.#world.node(name);
    if (node.state === 'down') return;
    // Disable the automatic restart for this exit, so that the node stays down for the fault's duration.
    node.onExit = () => undefined;
    node.kill({ isSilent: killOptions.isSilent, reason: 'killed' });
    node.onExit = (exitReason) => this.#restart(name, exitReason);
    if (killOptions.isReported)
      this.#world.schedule(this.#random.between(1, 60), () => {
        if (node.state === 'down') this.#report(name, 'exited');
      });
    this.#world.schedule(Math.max(killOptions.forMs, 50), () => this.#start(name));
  }

  #report(name: string, type: 'exited' | 'started'): void {
    if (this.#options.monitor === undefined || this.#options.monitor === name) return;
    const monitor = this.#world.node(this.#options.monitor);
    const process = monitor.processNumber;
    const atMs = monitor.clock.wallMs();
    if (process !== null) monitor.enter(process, () => monitor.program?.engineEvent?.(name, type, atMs));
  }

  /** Simulates the supervisor, which restarts a process that exited on its own (full disk or fatal error). */
  #restart(name: string, exitReason: string): void {
    this.#world.record('supervisor', `restarts ${name} after ${exitReason}`);
    this.#world.schedule(300, () => this.#start(name));
  }

  #start(name: string): void {
    const node = this.#world.node(name);
    if (node.state !== 'down') return;
    node.start();
    this.#report(name, 'started');
  }

  /** Recomputes every link from the active faults, so that overlapping faults end correctly. */
  #applyLinks(): void {
    const names = [...this.#world.nodes.keys()];
    for (const from of names) {
      for (const to of names) {
        if (from === to) continue;
        this.#world.network.setFault(from, to, this.#linkFault(from, to));
      }
    }
  }

  #linkFault(from: string, to: string): LinkFault {
    const effects: MessageEffect[] = [];
    let isCut = false;
    for (const fault of this.#active) {
      if (fault.kind === 'partition') {
        if (fault.side.includes(from) !== fault.side.includes(to)) isCut = true;
      } else if ('from' in fault && fault.from === from && fault.to === to) {
        if (fault.kind === 'one-way') isCut = true;
        else effects.push(fault);
      }
    }
    return { isCut, effects };
  }
}
