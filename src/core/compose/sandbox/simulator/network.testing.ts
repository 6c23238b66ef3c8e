/** Carries calls between simulated services, through gates that behave as those of the taps. */
import type { GatedCall, GateEvent, GateVerdict } from '#protocol/call-gate.ts';
import { EVERY_READ } from '#protocol/call-gate.ts';
import type { Clock, GateListener, Link, Network } from '../host.ts';

/** One run of a service. Its calls end with it. */
export type Caller = { service: string | null; isAlive: boolean; onExit: Set<() => void> };

type Details = Omit<Extract<GateEvent, { type: 'ended' }>, 'type' | 'id' | 'atMs'>;
export type Call = Pick<GatedCall, 'protocol' | 'command' | 'role' | 'callerPort'> &
  Partial<GatedCall> & { to: string; ended?: Details };

export class ConnectionReset extends Error {}

const PORTS: Partial<Record<GatedCall['protocol'], number>> = { postgres: 5432, redis: 6379 };
const CLIENT_ADDRESS = 'client';
const never = new Promise<never>(() => undefined);

/** A service has one container, whose name is also its address. */
export class SimulatedNetwork implements Network {
  readonly #clock: Clock;
  readonly #random: () => number;
  readonly #verdicts = new Map<number, (verdict: GateVerdict) => void>();
  readonly #delays = new Set<{ links: readonly Link[]; ms: number; ended: Promise<void> }>();
  #listener: GateListener | null = null;
  #heldRead: string | null = null;
  #lastId = 0;

  constructor(clock: Clock, random: () => number) {
    [this.#clock, this.#random] = [clock, random];
  }

  serviceOf = (node: string): string => node;
  callerAt = (node: string) => (node === CLIENT_ADDRESS ? null : { node });
  isIgnored = (): boolean => false;
  open = async (listener: GateListener) => void (this.#listener = listener);
  close = async () => void (this.#listener = null);
  flush = async () => undefined;
  holdRead = async (name: string | null) => void (this.#heldRead = name);

  async delay<Result>(links: readonly Link[], ms: number, work: (isComplete: boolean) => Promise<Result>) {
    const { promise: ended, resolve } = Promise.withResolvers<void>();
    const delay = { links, ms, ended };
    this.#delays.add(delay);
    return work(true).finally(() => (this.#delays.delete(delay), resolve()));
  }

  /** Rejects if the connection is reset, or `serve` fails. Never settles once the caller has exited. */
  async call<Result>(caller: Caller, call: Call, serve: () => Result | Promise<Result>): Promise<Result> {
    const { to, ended, ...described } = call;
    await this.#travel(caller, to);
    const [id, name] = [(this.#lastId += 1), call.name ?? call.command ?? ''];
    const isRead = call.role === 'read' || call.role === 'begin';
    const isHeld = call.role === 'write' || (isRead && [name, EVERY_READ].includes(this.#heldRead ?? ''));
    const emit = (event: Partial<GateEvent>): void =>
      this.#listener?.onEvent(to, { atMs: this.#clock.now(), id, ...event } as GateEvent, (held, verdict) =>
        this.#verdicts.get(held)?.(verdict),
      );
    const nextVerdict = (): Promise<GateVerdict> =>
      isHeld && this.#listener ? new Promise((resolve) => this.#verdicts.set(id, resolve)) : Promise.resolve('pass');
    const abandon = (): void => (emit({ type: 'abandoned' }), emit({ type: 'ended' }));
    const decided = nextVerdict();
    const place = { peer: caller.service ?? CLIENT_ADDRESS, port: PORTS[call.protocol] ?? 80 };
    const gated = { id, name, response: 'prompt' as const, ...place, ...described };
    caller.onExit.add(abandon);
    emit({ type: 'call', call: { ...gated, ...(isHeld && isRead && { isHeld }) } });
    const verdict = await decided;
    const released = verdict === 'hold-after' ? nextVerdict() : verdict;
    const isServed = verdict !== 'cut-before' && verdict !== 'unavailable' && caller.isAlive;
    const [result] = await Promise.allSettled(isServed ? [Promise.resolve().then(serve)] : []);
    await Promise.all([released, this.#clock.sleep(this.#random())]);
    this.#verdicts.delete(id);
    if (!caller.isAlive) return never;
    caller.onExit.delete(abandon);
    emit({ type: 'ended', ...ended, ...(result?.status === 'rejected' && { hasFailed: true }) });
    if (result === undefined || verdict === 'cut-after') throw new ConnectionReset();
    return result.status === 'fulfilled' ? result.value : Promise.reject(result.reason);
  }

  async #travel(caller: Caller, to: string): Promise<void> {
    await this.#clock.sleep(1 + this.#random());
    for (const { links, ms, ended } of this.#delays)
      if (links.some(({ node, peers }) => node === caller.service && peers.includes(to)))
        await Promise.race([ended, this.#clock.sleep(ms)]);
    if (!caller.isAlive) await never;
  }
}
