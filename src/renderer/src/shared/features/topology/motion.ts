/**
 * Animates heartbeats, traced requests and replica transfers on one canvas over the graph. The render loop runs only
 * while something is moving and the window is visible.
 */
import type { SamplePush } from '#contract/contract.ts';
import { areAnimationsPaused, isWindowIdle } from '../../stores/idle-store.ts';
import { prepareCanvas, themeColours } from '../../ui/canvas.ts';
import type { GraphEdge } from './edge-routing.ts';
import type { Box } from './geometry.ts';
import type { Layout } from './layout.ts';
import type { Pair } from './links.ts';
import { areaAround, clearBoxes, drawParticles, drawPulses, OUTCOME_COLOURS, trackFinder } from './motion-draw.ts';
import type { Mover, Particle, TrackFinder } from './motion-draw.ts';
import { planTrace } from './trace-plan.ts';
import type { Viewport } from './viewport.ts';

/** Particle limit: more would be a blur and drop frames. */
const PARTICLES_MAX = 900;
const PULSE_MS = 240;
/**
 * Duration of a transfer's animation. The real transfer of a small shard takes only a few milliseconds, which is too
 * fast to see.
 */
const TRANSFER_MS = 900;
/** Delay between the animations of transfers that start together, so that they do not hide each other. */
const TRANSFER_SPACING_MS = 90;

/**
 * Returns the node that receives this node's heartbeats: the master or the headnode. Uses the name prefix, which is
 * cheaper than a snapshot lookup with a thousand nodes.
 */
function monitorOfNode(node: string): string | null {
  if (node.startsWith('worker-')) return 'master';
  return node.startsWith('datanode-') ? 'headnode' : null;
}

export class Motion {
  private context: CanvasRenderingContext2D | null = null;
  /** The area of the canvas that is not blank, in CSS pixels. */
  private drawn: Box | null = null;
  private viewport: Viewport = { x: 0, y: 0, zoom: 1 };
  private trackOf: TrackFinder = () => undefined;
  private labels: readonly Box[] = [];
  private colours = themeColours();
  private particles: Particle[] = [];
  private pulses: Mover[] = [];
  /** For each edge, the earliest time at which it may show its next heartbeat pulse. */
  private readonly nextPulseAtMs = new WeakMap<object, number>();
  private isMotionAllowed = true;
  /** Id of the pending animation frame; 0 if there is none. */
  private frame = 0;

  /** Starts drawing on `canvas`. Returns a function that stops it. */
  attach(canvas: HTMLCanvasElement): () => void {
    const observer = new ResizeObserver(() => {
      this.context = prepareCanvas(canvas)?.context ?? null;
    });
    observer.observe(canvas);
    return () => {
      observer.disconnect();
      cancelAnimationFrame(this.frame);
      this.frame = 0;
      this.context = null;
    };
  }

  setViewport(viewport: Viewport): void {
    this.viewport = viewport;
  }

  setEdges(layout: Layout, edges: readonly GraphEdge[]): void {
    this.trackOf = trackFinder(layout, edges);
  }

  /** Sets the bounding boxes of the edge labels, so that animations do not cover them. */
  setLabels(labels: readonly Box[]): void {
    this.labels = labels;
  }

  setAllowed(isMotionAllowed: boolean): void {
    this.isMotionAllowed = isMotionAllowed;
    if (isMotionAllowed) return;
    this.particles = [];
    this.pulses = [];
    this.erase();
  }

  readColours(): void {
    this.colours = themeColours();
  }

  /**
   * Schedules animations for the heartbeats and traces in a sample (a periodic batch of measurements). Each animation
   * plays one sampling interval after the real event, which preserves the time between events.
   */
  addSample({ sample }: SamplePush): void {
    if (!this.isMotionAllowed || isWindowIdle()) return;
    const nowMs = performance.now();
    const shiftMs = nowMs - (sample.atMs - sample.intervalMs);
    const replayTime = (atMs: number): number =>
      Math.max(nowMs, Math.min(nowMs + sample.intervalMs * 2, atMs + shiftMs));
    for (const { node, atMs } of sample.beats) this.addPulse(node, replayTime(atMs));
    for (const trace of sample.traces) {
      if (this.particles.length > PARTICLES_MAX) break;
      for (const { isResponse, ...leg } of planTrace(trace.hops, replayTime(trace.atMs)).legs)
        this.particles.push({ ...leg, colour: isResponse ? OUTCOME_COLOURS[trace.outcome] : 'accent', shape: 'dot' });
    }
    this.requestFrame();
  }

  /** Animates each replica transfer that has just started, as a block that moves from its source to its target. */
  addTransfers(transfers: readonly Pair[]): void {
    if (!this.isMotionAllowed || document.hidden) return;
    const nowMs = performance.now();
    for (const { from, to } of transfers) {
      const previous = this.particles.findLast(
        (other) => other.shape === 'block' && other.from === from && other.to === to,
      );
      const startMs = Math.max(nowMs, (previous?.startMs ?? -Infinity) + TRANSFER_SPACING_MS);
      this.particles.push({ from, to, startMs, endMs: startMs + TRANSFER_MS, colour: 'storage', shape: 'block' });
    }
    this.requestFrame();
  }

  /** Queues a heartbeat pulse. The nodes of a group share one edge, which shows only one pulse at a time. */
  private addPulse(node: string, startMs: number): void {
    const monitor = monitorOfNode(node);
    const track = monitor === null ? undefined : this.trackOf(node, monitor);
    if (monitor === null || track === undefined || startMs < (this.nextPulseAtMs.get(track) ?? 0)) return;
    this.nextPulseAtMs.set(track, startMs + PULSE_MS);
    this.pulses.push({ from: node, to: monitor, startMs, endMs: startMs + PULSE_MS });
  }

  private requestFrame(): void {
    if (this.frame !== 0 || this.particles.length + this.pulses.length === 0 || document.hidden) return;
    this.frame = requestAnimationFrame((nowMs) => this.draw(nowMs));
  }

  private draw(nowMs: number): void {
    this.frame = 0;
    if (areAnimationsPaused()) return this.requestFrame();
    this.particles = this.particles.filter(({ endMs }) => endMs > nowMs);
    this.pulses = this.pulses.filter(({ endMs }) => endMs > nowMs);
    this.erase();
    const { context, trackOf, viewport, colours } = this;
    if (context === null) return;
    const scene = { context, trackOf, viewport, colours };
    const points = [...drawPulses(scene, this.pulses, nowMs), ...drawParticles(scene, this.particles, nowMs)];
    this.drawn = areaAround(points);
    if (this.drawn !== null) clearBoxes(scene, this.labels, this.drawn);
    this.requestFrame();
  }

  /**
   * Clears only the area that the last frame drew. Clearing more would be slower, because the browser must composite
   * every area that is touched.
   */
  private erase(): void {
    if (this.drawn === null) return;
    const { left, right, top, bottom } = this.drawn;
    this.context?.clearRect(left, top, right - left, bottom - top);
    this.drawn = null;
  }
}
