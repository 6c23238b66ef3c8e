/**
 * `GET /stream`: the live event feed from the master or headnode to the Orrery app. The line format is described in
 * protocol/stream.ts.
 */
import { Hlc } from '../../shared/algorithms/hlc.ts';
import { OrreryError } from '../../shared/protocol/errors.ts';
import type { HostCall } from '../../shared/protocol/external.ts';
import type { Role } from '../../shared/protocol/roles.ts';
import {
  SAMPLE_INTERVAL_MS,
  type MonitorEvent,
  type MonitorSample,
  type StreamLine,
} from '../../shared/protocol/stream.ts';
import { STREAM_VERSION } from '../protocol/version.ts';
import type { HttpResponse, Route, StreamWrite } from './http/http-types.ts';
import type { Clock } from './ports.ts';

/** A consumer with more unread data than this is disconnected; it reconnects and gets a new snapshot. */
const BUFFERED_BYTES_MAX = 4 * 1024 * 1024;

export type StreamHubOptions = {
  self: { node: string; role: Role; incarnation: number };
  clock: Clock;
  /** A snapshot of the current state. */
  snapshot(): Extract<StreamLine, { kind: 'picture' }>;
  /** Returns the measurements since the last call. Also called when the first consumer connects, to reset them. */
  sample(): MonitorSample;
};

export type StreamHub = {
  route: Route;
  readonly hasSubscribers: boolean;
  publish(event: MonitorEvent): void;
  /** Asks the most recently connected panel to make a call from the host machine. False if no panel is connected. */
  callHost(call: HostCall): boolean;
  close(): void;
};

type Consumer = { write: StreamWrite; bufferedBytes: () => number; end(error?: OrreryError): void };

export function createStreamHub(options: StreamHubOptions): StreamHub {
  const { self, clock } = options;
  const hlc = new Hlc(self.node);
  const consumers = new Set<Consumer>();
  let stopSampling: (() => void) | null = null;

  function send(line: StreamLine): void {
    if (consumers.size === 0) return;
    const text = `${JSON.stringify(line)}\n`;
    for (const consumer of consumers) {
      consumer.write(text);
      if (consumer.bufferedBytes() > BUFFERED_BYTES_MAX) {
        consumer.end(new OrreryError('too-many', { what: 'The buffer of the stream', limit: BUFFERED_BYTES_MAX }));
      }
    }
  }

  function join(consumer: Consumer): void {
    const { node, role, incarnation } = self;
    const hello: StreamLine = {
      kind: 'hello',
      node,
      role,
      incarnation,
      protocol: STREAM_VERSION,
      atMs: clock.nowMs(),
    };
    consumer.write(`${JSON.stringify(hello)}\n${JSON.stringify(options.snapshot())}\n`);
    consumers.add(consumer);
    if (stopSampling !== null) return;
    options.sample();
    stopSampling = clock.every(SAMPLE_INTERVAL_MS, () => send({ kind: 'sample', sample: options.sample() }));
  }

  function leave(consumer: Consumer): void {
    consumers.delete(consumer);
    if (consumers.size > 0) return;
    stopSampling?.();
    stopSampling = null;
  }

  const handle = (): HttpResponse => ({
    status: 200,
    headers: { 'Content-Type': 'application/x-ndjson' },
    stream: (write, signal, bufferedBytes) =>
      new Promise((resolve, reject) => {
        const consumer: Consumer = {
          write,
          bufferedBytes,
          end(error) {
            leave(consumer);
            if (error === undefined) resolve();
            else reject(error);
          },
        };
        signal.addEventListener('abort', () => consumer.end(), { once: true });
        join(consumer);
      }),
  });

  return {
    route: { method: 'GET', path: '/stream', summary: 'Live events and samples for the panel', control: true, handle },
    /** Whether a client is connected. */
    get hasSubscribers() {
      return consumers.size > 0;
    },
    publish(event) {
      const atMs = clock.nowMs();
      send({ kind: 'event', hlc: hlc.tick(atMs), atMs, event });
    },
    callHost: (call) => sendCall([...consumers].at(-1), call),
    close() {
      for (const consumer of consumers) consumer.end();
    },
  };
}

function sendCall(consumer: Consumer | undefined, call: HostCall): boolean {
  const line: StreamLine = { kind: 'host-call', call };
  consumer?.write(`${JSON.stringify(line)}\n`);
  return consumer !== undefined;
}
