/** Supplies a run with prepared copies of a learned write that has steps. */
import { message } from '#core/compose/resilience/message.ts';
import type { RecordedEvent } from '#core/compose/resilience/recording/events.ts';
import type { Action } from '#core/compose/resilience/runner/run.ts';
import { CopyStock } from '#core/compose/workload/copy-stock.ts';
import type { RequestSpec } from '#core/shared/input/request-spec.ts';
import type { NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { fetchStep, StepSender, type Chain } from './learned-steps.ts';
import type { Copy, Exchange, RepeatedRequest, Supply } from './synthetic-traffic-request.ts';

/** The time between two copies is that of their preparation, within these limits. Each copy has to be prepared ahead. */
const [MIN_GAP_MS, MAX_GAP_MS] = [400, 1_000];
/** If the first stock takes longer than this, it stays smaller, and its copies are sent more slowly. */
const FILL_MS = 60_000;
/** The last seconds of a stock are stretched by this factor, because the observation or a fault may last longer. */
const [RESERVE_MS, RESERVE_FACTOR] = [9_000, 3];

type Context = { nodes(): Promise<readonly NodeSnapshot[]>; signal: AbortSignal; record(event: RecordedEvent): void };

class LearnedSupply implements Supply {
  readonly #request: RepeatedRequest;
  readonly #chain: Chain;
  readonly #context: Context;
  readonly #stock: CopyStock<Copy>;
  #gapMs: number;
  readonly #noted = new Set<string>();
  #rejectedStep = '';
  #takenMs = -Infinity;
  #hasFilled = false;

  constructor(request: RepeatedRequest, chain: Chain, context: Context) {
    [this.#request, this.#chain, this.#context] = [request, chain, context];
    this.#gapMs = Math.min(MAX_GAP_MS, Math.max(MIN_GAP_MS, chain.prepareMs));
    this.#stock = new CopyStock(chain.isExclusive);
    // The observation sees only the last step.
    this.#stock.isSealed = true;
  }

  get isDue(): boolean {
    const { isSealed, copies } = this.#stock;
    const isLow = isSealed && !this.#chain.isExclusive && copies.length * this.#gapMs < RESERVE_MS;
    return Date.now() - this.#takenMs >= this.#gapMs * (isLow ? RESERVE_FACTOR : 1);
  }

  follow(action: Action): void {
    if (action.type === 'inject') this.#stock.isSealed = true;
    if (action.type === 'heal' || action.type === 'describe-workload') this.#stock.isSealed = false;
    if (action.type === 'renew-login') this.#stock.clear();
  }

  async fillFor(ms: number): Promise<void> {
    // Once the rate has been observed, it must not change.
    const isFirst = !this.#hasFilled && !this.#chain.isExclusive;
    this.#hasFilled = true;
    const stocked = await this.#fill(Math.ceil(ms / this.#gapMs), isFirst ? FILL_MS : undefined);
    if (isFirst) this.#gapMs = Math.min(MAX_GAP_MS, Math.max(this.#gapMs, ms / stocked));
  }

  async #fill(count: number, limitMs = 2 * FILL_MS): Promise<number> {
    const [nodes, endMs] = [await this.#context.nodes(), Date.now() + limitMs];
    const { signal } = this.#context;
    this.#rejectedStep = '';
    const stocked = await this.#stock.fill(count, async () =>
      Date.now() < endMs ? this.#request.newCopy(nodes, signal) : null,
    );
    const step = this.#rejectedStep;
    if (step !== '' && !signal.aborted && !this.#noted.has(step)) {
      this.#noted.add(step);
      this.#context.record({
        type: 'note',
        atMs: Date.now(),
        note: message('resilience.learn.not-prepared', { step }),
      });
    }
    return stocked;
  }

  take(nodes: readonly NodeSnapshot[], signal: AbortSignal): Promise<Copy | null> {
    this.#takenMs = Date.now();
    return this.#stock.take(() => this.#request.newCopy(nodes, signal));
  }

  report(copy: Copy, { response, isFailed, isThrottled }: Exchange): void {
    const status = response?.status ?? 500;
    this.#stock.report(copy, !isThrottled && status < 500 && (isFailed === true || status >= 400));
  }

  /** Sends the preparing steps with this mark, and returns the last one; null if a step was rejected. */
  async prepare(mark: string, nodes: readonly NodeSnapshot[], signal: AbortSignal): Promise<RequestSpec | null> {
    const { steps } = this.#chain;
    let status: number | string = '–';
    const sender = new StepSender(steps, mark, async (step, request) => {
      if (!(await this.#request.takeTurn(signal))) return null;
      const [sentMs, response] = [Date.now(), await fetchStep(step, request, nodes, { signal })];
      if (response !== null) this.#request.adaptPace(response, sentMs);
      status = response?.status ?? '–';
      return response;
    });
    const rejected = await sender.prepare();
    if (rejected === null) return sender.last;
    this.#rejectedStep = `${steps[rejected.index]?.noted.label} (${status})`;
    return null;
  }
}

/** The supplies of a run's requests. */
export class LearnedSupplies {
  readonly #supplies: LearnedSupply[];

  constructor(
    requests: readonly RepeatedRequest[],
    chains: ReadonlyMap<RequestSpec, Chain> | undefined,
    context: Context,
  ) {
    this.#supplies = requests.flatMap((request) => {
      const chain = chains?.get(request.spec);
      return chain ? (request.supply = new LearnedSupply(request, chain, context)) : [];
    });
  }

  follow(action: Action): void {
    for (const supply of this.#supplies) supply.follow(action);
  }

  async fillFor(ms: number): Promise<void> {
    for (const supply of this.#supplies) await supply.fillFor(ms);
  }
}
