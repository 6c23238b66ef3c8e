/** Manages the connections to workers: assigns each a number (its link) and validates incoming frames. */
import { ChurnMap } from '../../algorithms/churn-map.ts';
import { decodeResults, encodeAssignments } from '../../protocol/compute-frames.ts';
import {
  workerHeartbeat,
  workerInfo,
  type MasterToWorker,
  type TaskAssignment,
} from '../../protocol/compute-messages.ts';
import { OrreryError } from '../../../shared/protocol/errors.ts';
import { splitForFrames } from '../../kit/frames/frame-portions.ts';
import type { Hello } from '../../kit/frames/frame-server.ts';
import type { FrameConnection, Frame, FrameHead } from '../../kit/ports.ts';
import { atTurnEnd } from '../../kit/turn-end.ts';
import type { MasterService } from './master-service.ts';

/** Messages held back until the end of the event-loop turn: acknowledgements of results, and new tasks. */
type Outgoing = { settled: FrameHead[]; assignments: TaskAssignment[] };

export class WorkerLinks {
  readonly #service: MasterService;
  readonly #connections = new Map<number, FrameConnection>();
  readonly #unsent = new ChurnMap<number, Outgoing>();
  #lastLink = 0;

  constructor(service: MasterService) {
    this.#service = service;
  }

  /**
   * Accepts a worker's connection after its `hello` frame. Returns extra fields for the `welcome` frame that answers
   * it.
   */
  accept(connection: FrameConnection, hello: Hello): Record<string, unknown> {
    const service = this.#service;
    const { node, role, incarnation } = hello;
    const info = workerInfo.safeParse(hello.info);
    if (role !== 'worker' || !info.success) {
      const reason =
        role === 'worker' ? 'its hello lacks what a worker tells about itself' : `a ${role} has no business here`;
      service.monitor.refused.note(node, 'bad-request', reason);
      connection.close(reason);
      return {};
    }
    const link = ++this.#lastLink;
    this.#connections.set(link, connection);
    connection.onFrame((frame) => this.#receive(link, node, connection, frame));
    connection.onClose(() => {
      this.#connections.delete(link);
      this.#unsent.delete(link);
      service.dispatch({ kind: 'disconnected', link, node });
    });
    // Notify the core only after this function returns and the `welcome` frame is sent. The core may send frames in
    // response, and `welcome` must be the first.
    queueMicrotask(() => service.dispatch({ kind: 'hello', link, node, incarnation, info: info.data }));
    return { heartbeatIntervalMs: service.state.settings.phi.heartbeatIntervalMs };
  }

  /**
   * Sends a message to a worker. Tasks are batched until the end of the event-loop turn; any other message flushes them
   * first to preserve order.
   */
  send(link: number, message: MasterToWorker): void {
    if (message.t === 'tasks') {
      this.#outgoing(link).assignments.push(...message.tasks);
      return;
    }
    this.#flush(link);
    this.#connections.get(link)?.send(message);
  }

  /**
   * Acknowledges a frame of results. The reply is batched with outgoing tasks, because a result usually frees a slot
   * for the next task.
   */
  settle(link: number, reply: number, verdicts: readonly string[]): void {
    const settled: FrameHead = { t: 'settled', re: reply };
    // The verdicts are omitted in the usual case that every result was accepted.
    if (verdicts.includes('stale')) settled['verdicts'] = verdicts;
    this.#outgoing(link).settled.push(settled);
  }

  hangUp(link: number, reason: string): void {
    this.#flush(link);
    this.#connections.get(link)?.close(reason);
  }

  #outgoing(link: number): Outgoing {
    let outgoing = this.#unsent.get(link);
    if (outgoing !== undefined) return outgoing;
    if (this.#unsent.size === 0) atTurnEnd(() => this.#flushAll());
    outgoing = { settled: [], assignments: [] };
    this.#unsent.set(link, outgoing);
    return outgoing;
  }

  #flushAll(): void {
    for (const link of this.#unsent.keys()) this.#flush(link);
  }

  #flush(link: number): void {
    const connection = this.#connections.get(link);
    const outgoing = this.#unsent.get(link);
    this.#unsent.delete(link);
    if (outgoing === undefined || connection === undefined) return;
    for (const settled of outgoing.settled) connection.send(settled);
    for (const tasks of splitForFrames(outgoing.assignments, ({ payload }) => payload)) {
      connection.send({ t: 'tasks', tasks: encodeAssignments(tasks) });
    }
  }

  #receive(link: number, node: string, connection: FrameConnection, frame: Frame): void {
    const service = this.#service;
    const { head } = frame;
    switch (head.t) {
      case 'heartbeat': {
        const beat = workerHeartbeat.safeParse(head);
        if (!beat.success) throw new OrreryError('bad-request', { reason: 'the frame is malformed' });
        const { heartbeatIntervalMs } = service.state.settings.phi;
        connection.reply(frame, { t: 'heard', heartbeatIntervalMs });
        service.dispatch({ kind: 'heartbeat', link, node, beat: beat.data });
        return;
      }
      case 'results':
        service.dispatch({ kind: 'results', link, node, reply: head.id ?? 0, results: decodeResults(head['results']) });
        return;
      case 'warmed': {
        const { tookMs } = head;
        service.dispatch({ kind: 'warmed', link, node, tookMs: typeof tookMs === 'number' ? tookMs : 0 });
        return;
      }
      case 'stopping':
        service.dispatch({ kind: 'stopping', link, node });
        return;
      case 'leave':
        service.dispatch({ kind: 'leave', link, node });
        return;
      default:
        throw new OrreryError('bad-request', { reason: `unknown frame type ${head.t}` });
    }
  }
}
