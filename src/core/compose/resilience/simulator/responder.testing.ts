/** The bodies that the user's requests get, the rate limit in front of them, and the pace that the sender keeps. */
import { Pacer } from '../recording/pacer.ts';
import type { Pace } from '../recording/traffic-events.ts';
import type { Task } from './clock.testing.ts';
import type { Message, Reply } from './network.testing.ts';
import type { World } from './world.testing.ts';

export type ResponseModel = {
  /** A failed request gets status 200, with the error in its body. */
  hasErrorsInBody?: boolean;
  /** A fixed window. `isSilent`: its 429 has no `Retry-After`. `isKeptBy`: that service's restart renews it. */
  limit?: { count: number; windowMs: number; isSilent?: boolean; isKeptBy?: string };
  /** A limit on requests in flight, without `Retry-After`. Each failed request keeps its slot until a restart. */
  leakySlots?: { count: number; isKeptBy: string };
  /** Each read has a constant body. `crossed`: the body that a failed read did not get goes to another. */
  bodies?: 'own' | 'crossed';
  /** It responds with 404 for this long after a start. */
  lacksRoutesMs?: number;
};

export class Responder {
  readonly #world: World;
  readonly #model: ResponseModel | undefined;
  readonly #pacer = new Pacer();
  readonly #sentMs = new Map<number, number>();
  #pace = { gapMs: 0, untilMs: -Infinity };
  #window = { endMs: -Infinity, used: 0 };
  #leaked = 0;
  #unanswered: number | null = null;

  constructor(world: World, model: ResponseModel | undefined) {
    [this.#world, this.#model] = [world, model];
  }

  /** Whether the pace allows a copy of this request now. */
  takeTurn(own: number): boolean {
    const [{ nowMs }, { gapMs, untilMs }] = [this.#world.clock, this.#pace];
    const intervalMs = gapMs * this.#sentMs.size;
    if (nowMs < Math.max(untilMs, (this.#sentMs.get(own) ?? -Infinity) + intervalMs)) return false;
    this.#sentMs.set(own, nowMs);
    this.#pacer.take(nowMs);
    return true;
  }

  restarted(service: string): void {
    this.#pacer.noteRestart();
    if (service === this.#model?.limit?.isKeptBy) this.#window.endMs = -Infinity;
    if (service === this.#model?.leakySlots?.isKeptBy) this.#leaked = 0;
  }

  resume(): void {
    this.#follow(this.#pacer.resume(this.#world.clock.nowMs));
  }

  #follow(pace: Pace | null): void {
    const { clock, inbox } = this.#world;
    if (pace === null) return;
    this.#pace = { gapMs: pace.gapMs, untilMs: clock.nowMs + this.#pacer.waitMs(clock.nowMs) };
    inbox.push({ type: 'paced', atMs: clock.nowMs, ...pace });
  }

  *serve(message: Message, serving: Task<Reply>): Task<Reply> {
    const [{ clock, inbox, writers }, model, { own, cause, step }] = [this.#world, this.#model, message];
    if (model === undefined || cause === undefined) return yield* serving;
    const startMs = clock.nowMs;
    const served = (own === undefined ? null : this.#reject(message)) ?? (yield* serving);
    if (own === undefined || served.status === undefined) return served;
    if (served.status >= 500) this.#leaked += 1;
    const isFailed = model.hasErrorsInBody && served.status >= 500;
    const status = isFailed ? 200 : served.status;
    const flags = {
      trace: cause.id,
      ...(isFailed && { isFailed }),
      ...(status === 429 && this.#pacer.mayBeLimited(step.command) && { isThrottled: true as const }),
    };
    const body = this.#bodyOf(own, served.status === 200);
    if (!writers.includes(own))
      inbox.push({ type: 'read', atMs: clock.nowMs, own, startMs, status, ...flags, ...body });
    return { outcome: isFailed ? 'answered' : served.outcome, status, flags };
  }

  #reject({ step: { to, command } }: Message): Reply | null {
    const [{ clock, processes }, { limit, leakySlots, lacksRoutesMs = 0 }] = [this.#world, this.#model ?? {}];
    const { nowMs } = clock;
    if (nowMs - (processes.get(to)?.startedMs ?? 0) < lacksRoutesMs) return { outcome: 'answered', status: 404 };
    if (limit === undefined && leakySlots === undefined) return null;
    if (limit && nowMs >= this.#window.endMs) this.#window = { endMs: nowMs + limit.windowMs, used: 0 };
    if ((this.#window.used += 1) <= (limit?.count ?? Infinity) && this.#leaked < (leakySlots?.count ?? Infinity)) {
      this.#pacer.accept(command, nowMs);
      return null;
    }
    const askedMs = limit === undefined || limit.isSilent ? null : this.#window.endMs - nowMs;
    if (this.#pacer.mayBeLimited(command)) this.#follow(this.#pacer.reject(command, nowMs, nowMs, askedMs));
    return { outcome: 'answered', status: 429 };
  }

  #bodyOf(own: number, isSuccess: boolean): { body?: number } {
    const { bodies } = this.#model ?? {};
    if (!isSuccess) {
      if (bodies === 'crossed') this.#unanswered = own;
      return {};
    }
    const source = this.#unanswered ?? own;
    if (source !== own) this.#unanswered = null;
    return bodies ? { body: source + 1 } : {};
  }
}
