/** Draws the graph's animations: dots for traced requests, blocks for replica transfers, and pulses for heartbeats. */
import type { Trace } from '#protocol/stream.ts';
import type { Colour, Colours } from '../../ui/canvas.ts';
import type { GraphEdge } from './edge-routing.ts';
import { boundsOf, inflate, overlaps, pointAt, type Box, type Curve, type Point } from './geometry.ts';
import type { Layout } from './layout.ts';
import type { Viewport } from './viewport.ts';

export const OUTCOME_COLOURS: Record<Trace['outcome'], Colour> = {
  ok: 'ok',
  retried: 'retry',
  error: 'error',
  unknown: 'unknown',
};

/** Something that travels from one node to another. The times are on the clock of `performance.now`. */
export type Mover = { from: string; to: string; startMs: number; endMs: number };
export type Particle = Mover & { colour: Colour; shape: 'dot' | 'block' };

/** The path that a particle follows: an edge's curve, and whether it is travelled backwards. */
type Track = { curve: Curve; isReversed: boolean };
/** Returns the track from one node to another; undefined if no edge is drawn between them. */
export type TrackFinder = (from: string, to: string) => Track | undefined;

export function trackFinder({ elementOf }: Layout, edges: readonly GraphEdge[]): TrackFinder {
  // Nested maps avoid building a key for each particle in each frame.
  const tracks = new Map<string | undefined, Map<string | undefined, Track>>();
  const add = (from: string, to: string, track: Track): void => {
    tracks.set(from, (tracks.get(from) ?? new Map<string | undefined, Track>()).set(to, track));
  };
  // A particle may travel along an edge in either direction. Add the reversed tracks first, so that an edge that points
  // in the direction of travel replaces them.
  for (const { from, to, curve } of edges) add(to, from, { curve, isReversed: true });
  for (const { from, to, curve } of edges) add(from, to, { curve, isReversed: false });
  return (from, to) => tracks.get(elementOf.get(from)?.id)?.get(elementOf.get(to)?.id);
}

const pointOnTrack = ({ curve, isReversed }: Track, progress: number): Point =>
  pointAt(curve, isReversed ? 1 - progress : progress);

const progressOf = ({ startMs, endMs }: Mover, nowMs: number): number => (nowMs - startMs) / (endMs - startMs);

/** A particle's position at `nowMs`, in graph coordinates; null if it has not left yet or its edge is not drawn. */
export function positionOf(trackOf: TrackFinder, mover: Mover, nowMs: number): Point | null {
  if (mover.startMs > nowMs) return null;
  const track = trackOf(mover.from, mover.to);
  if (track === undefined) return null;
  const t = Math.min(1, progressOf(mover, nowMs));
  const easedInAndOut = t < 0.5 ? 2 * t * t : 1 - 2 * (1 - t) * (1 - t);
  return pointOnTrack(track, easedInAndOut);
}

type Scene = { context: CanvasRenderingContext2D; trackOf: TrackFinder; viewport: Viewport; colours: Colours };

const onScreen = ({ x, y }: Point, { zoom, x: left, y: top }: Viewport): Point => ({
  x: x * zoom + left,
  y: y * zoom + top,
});

/** Draws the particles, and returns their positions on the canvas. */
export function drawParticles(scene: Scene, particles: readonly Particle[], nowMs: number): Point[] {
  const points: Point[] = [];
  const { context, trackOf, viewport, colours } = scene;
  const radius = Math.max(2, 3.2 * viewport.zoom);
  const blockSize = radius * 3;
  for (const [colour, ofColour] of Map.groupBy(particles, (particle) => particle.colour)) {
    context.fillStyle = colours[colour];
    for (const particle of ofColour) {
      const position = positionOf(trackOf, particle, nowMs);
      if (position === null) continue;
      const { x, y } = onScreen(position, viewport);
      points.push({ x, y });
      // Use a separate path for each particle. A software rasteriser is much slower at filling one path that spans the
      // whole graph.
      context.beginPath();
      if (particle.shape === 'dot') context.arc(x, y, radius, 0, Math.PI * 2);
      else context.roundRect(x - blockSize / 2, y - blockSize / 2, blockSize, blockSize, 2);
      context.fill();
    }
  }
  return points;
}

/** Half the size of the largest shape at the greatest zoom, in CSS pixels. */
const SHAPE_RADIUS_MAX = 12;

/** The area of the canvas that shapes at these points cover; null if there are none. */
export function areaAround(points: readonly Point[]): Box | null {
  if (points.length === 0) return null;
  return inflate(boundsOf(points.map(({ x, y }) => ({ left: x, right: x, top: y, bottom: y }))), SHAPE_RADIUS_MAX);
}

/**
 * Clears each of the `boxes` that overlaps the `drawn` area, so that the elements beneath the canvas stay visible
 * there.
 */
export function clearBoxes({ context, viewport }: Scene, boxes: readonly Box[], drawn: Box): void {
  for (const box of boxes) {
    const { x: left, y: top } = onScreen({ x: box.left, y: box.top }, viewport);
    const { x: right, y: bottom } = onScreen({ x: box.right, y: box.bottom }, viewport);
    if (overlaps({ left, right, top, bottom }, drawn)) context.clearRect(left, top, right - left, bottom - top);
  }
}

/**
 * `PULSE_LENGTH` is the length of a pulse, as a fraction of one segment of its edge. `PULSE_PIECES` is the number of
 * straight lines with which a pulse is drawn.
 */
const PULSE_LENGTH = 0.14;
const PULSE_PIECES = 3;

/**
 * Draws each heartbeat as a short dash that travels from a worker to the master, or from a datanode to the headnode.
 * Returns the points of the dashes.
 */
export function drawPulses(
  { context, trackOf, viewport, colours }: Scene,
  pulses: readonly Mover[],
  nowMs: number,
): Point[] {
  const points: Point[] = [];
  context.lineCap = 'round';
  context.lineWidth = Math.max(1.5, 3 * viewport.zoom);
  for (const pulse of pulses) {
    const track = pulse.startMs > nowMs ? undefined : trackOf(pulse.from, pulse.to);
    if (track === undefined) continue;
    const progress = progressOf(pulse, nowMs);
    const length = PULSE_LENGTH / track.curve.length;
    context.strokeStyle = colours[pulse.to === 'master' ? 'compute' : 'storage'];
    context.globalAlpha = 0.9 * (1 - progress * 0.5);
    context.beginPath();
    for (let piece = 0; piece <= PULSE_PIECES; piece += 1) {
      const along = progress * (1 + length) - (piece / PULSE_PIECES) * length;
      const { x, y } = onScreen(pointOnTrack(track, Math.min(1, Math.max(0, along))), viewport);
      context.lineTo(x, y);
      points.push({ x, y });
    }
    context.stroke();
  }
  context.globalAlpha = 1;
  return points;
}
