/**
 * Monitoring code shared by the master and the headnode: probes their nodes, and streams events and periodic telemetry
 * samples to the panel.
 */
import type { OrreryError } from '../../shared/protocol/errors.ts';
import type { Beat, MonitorEvent, MonitorSample } from '../../shared/protocol/stream.ts';
import { ExternalSteps } from './external-steps.ts';
import { RefusedPeers } from './frames/refused-peers.ts';
import { probeNode, type ProbeOptions } from './probe-client.ts';
import type { RoleContext } from './role-main.ts';
import { createStreamHub, type StreamHub, type StreamHubOptions } from './stream-hub.ts';

/** Time to report a fatal error to clients and the panel before the process ends. */
const EXIT_DELAY_MS = 100;
/** Limit on heartbeats buffered between samples; reached only when no panel is connected. */
const BEATS_MAX = 5_000;

type CommonFields = 'atMs' | 'intervalMs' | 'beats' | 'gauges' | 'externalSteps';
type MonitorContent = Pick<StreamHubOptions, 'snapshot'> & {
  /** Returns the role-specific fields of a sample, covering the time since the last call. */
  sample(nowMs: number): Omit<MonitorSample, CommonFields>;
};

export class NodeMonitor {
  readonly hub: StreamHub;
  readonly refused: RefusedPeers;
  readonly externalSteps = new ExternalSteps();
  readonly #context: RoleContext;
  #beats: Beat[] = [];
  #sampledAtMs = 0;

  constructor(context: RoleContext, { snapshot, sample }: MonitorContent) {
    this.#context = context;
    this.hub = createStreamHub({
      ...context,
      snapshot,
      sample: () => {
        const nowMs = context.clock.nowMs();
        return { ...this.#commonFields(nowMs), ...sample(nowMs) };
      },
    });
    this.refused = new RefusedPeers(context.clock, (refused) => {
      context.logMessage('warn', 'refused a peer', refused);
      this.hub.publish({ type: 'peer-refused', ...refused });
    });
  }

  #commonFields(nowMs: number): Pick<MonitorSample, CommonFields> {
    const intervalMs = this.#sampledAtMs === 0 ? 0 : nowMs - this.#sampledAtMs;
    const beats = this.#beats;
    this.#sampledAtMs = nowMs;
    this.#beats = [];
    return { atMs: nowMs, intervalMs, beats, gauges: this.#context.metrics.numbers(), ...this.externalSteps.take() };
  }

  beat(beat: Beat): void {
    if (this.#beats.length < BEATS_MAX) this.#beats.push(beat);
  }

  /** Logs an event and streams it to the panel. */
  publish(event: MonitorEvent): void {
    const { type, ...fields } = event;
    this.#context.logMessage('info', type, fields);
    this.hub.publish(event);
  }

  /** Probes a node that has stopped sending heartbeats, to find out whether it is still running. */
  probe(node: Omit<ProbeOptions, 'shim' | 'clock'>, onResult: (isAlive: boolean) => void): void {
    const { shim, clock, fatal } = this.#context;
    probeNode({ ...node, shim, clock }).then(onResult, fatal);
  }

  /** Reports a log failure to the panel, then exits the process. */
  fail(error: OrreryError): void {
    const { self, clock, fatal } = this.#context;
    this.hub.publish({ type: 'disk-trouble', node: self.node, code: error.code, reason: error.message });
    clock.after(EXIT_DELAY_MS, () => fatal(error));
  }
}
