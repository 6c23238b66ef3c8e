/** Keeps the user's consent to the calls that leave the open project, and asks for it. */
import { once } from 'node:events';
import type { HandlersOf } from '#contract/contract.ts';
import type { OutsideAnswer, OutsidePolicy, OutsideQuestion } from '#contract/outside-schema.ts';
import type { ResilienceMessage } from '#core/compose/resilience/message.ts';
import { Latest } from '../../shared/latest.ts';
import type { ProjectSession } from '../project/project-session.ts';
import { OutsideBlock } from './outside-block.ts';
import { gateStarts, type GateContext } from './start-gate.ts';
import { Visit, type Consent } from './visit.ts';

const noConsent = (): Consent => ({ allowed: new Set(), blocks: false, tried: new Map() });

export class OutsideGuard {
  readonly #session: () => ProjectSession;
  readonly #context: GateContext;
  readonly #question = new Latest<OutsideQuestion | null>(null);
  readonly #blocks = new WeakMap<ProjectSession, OutsideBlock>();
  #consent = noConsent();
  #lastId = 0;
  #reply: (answer: OutsideAnswer) => void = () => undefined;

  /** `session` throws `no-project` if none is open. */
  constructor(session: () => ProjectSession, context: GateContext) {
    [this.#session, this.#context] = [session, context];
  }

  get handlers(): HandlersOf<'outside'> {
    return {
      'outside.follow': (_, signal) => this.#question.follow(signal),
      'outside.answer': async ({ id, answer }) => {
        if (id === this.#question.value?.id) this.#reply(answer);
        return null;
      },
      'outside.block': (_, signal) => this.#blockUntil(signal),
    };
  }

  /** Begins a period in which writes are sent. Throws `no-project` or `outside-not-blocked`. */
  visit(policy: OutsidePolicy | undefined, signal: AbortSignal): Promise<Visit> {
    const session = this.#session();
    const isCopy = session.project.copy !== undefined;
    return Visit.begin({
      session,
      // A copy has its policy for its whole life.
      policy: !isCopy ? policy : this.#blocks.get(session)?.isHeld ? 'block' : 'allow',
      signal,
      consent: this.#consent,
      ask: (messages) => this.#ask(messages, signal),
      block: async (undo) => {
        const block = this.#blockOf(session);
        undo.use(await block.hold());
        if (!isCopy) undo.use(await gateStarts(session, block, this.#context));
        return block;
      },
    });
  }

  /**
   * The networks of the open copy lead nowhere. This makes its calls to the outside visible, and lets them fail at once.
   * Throws `outside-not-blocked`.
   */
  blockCopy(nextHops: ReadonlyMap<string, string>): Promise<AsyncDisposable> {
    const block = this.#blockOf(this.#session());
    block.nextHops = nextHops;
    return block.hold();
  }

  /** Forgets the answers, and which writes were tried. */
  forget(): void {
    this.#consent = noConsent();
  }

  #blockOf(session: ProjectSession): OutsideBlock {
    const current = this.#blocks.get(session);
    const block = current?.isHeld ? current : new OutsideBlock(session);
    this.#blocks.set(session, block);
    return block;
  }

  async *#blockUntil(closed: AbortSignal): AsyncGenerator<null> {
    await using undo = new AsyncDisposableStack();
    undo.use(await this.#blockOf(this.#session()).hold());
    yield null;
    if (!closed.aborted) await once(closed, 'abort');
  }

  async #ask(messages: ResilienceMessage[], signal: AbortSignal): Promise<OutsideAnswer> {
    signal.throwIfAborted();
    const { promise, resolve } = Promise.withResolvers<OutsideAnswer>();
    signal.addEventListener('abort', () => resolve('cancel'), { once: true });
    this.#reply = resolve;
    this.#question.set({ id: (this.#lastId += 1), messages });
    return promise.finally(() => this.#question.set(null));
  }
}
