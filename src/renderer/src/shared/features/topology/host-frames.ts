/** Frames around the nodes of each host, when the cluster runs on several. */
import type { Placed } from './layout.ts';

export type HostFrame = {
  host: string;
  role: 'worker' | 'datanode';
  nodes: string[];
  left: number;
  top: number;
  width: number;
  height: number;
};

/** Space between a frame and its cards, in pixels. The top padding holds the host's name. */
const PADDING = { side: 8, top: 24, bottom: 8 };

/** Sorts nodes by host, local host first, so that each host's nodes are adjacent. */
export function byHost<T extends { host: string }>(nodes: readonly T[], home: string): T[] {
  const rank = ({ host }: T) => (host === home ? '' : host);
  return nodes.toSorted((a, b) => rank(a).localeCompare(rank(b), 'en', { numeric: true }));
}

/** Returns one frame per host in each row, or one per tile if nodes are grouped. Empty for a single-host cluster. */
export function hostFrames(placed: readonly Placed[], hosts: ReadonlyMap<string, string>): HostFrame[] {
  const frames = new Map<string, HostFrame>();
  for (const element of placed) {
    if (element.kind === 'client' || (element.role !== 'worker' && element.role !== 'datanode')) continue;
    const { id, role, x, y } = element;
    const isGroup = element.kind === 'group';
    const members = isGroup ? element.members : [id];
    const host = hosts.get(members[0] ?? id);
    if (host === undefined) continue;
    const halfWidth = element.width / 2 + PADDING.side;
    const top = y - element.height / 2 - PADDING.top;
    const height = element.height + PADDING.top + PADDING.bottom;
    const key = isGroup ? id : `${host} ${role} ${y}`;
    const frame = frames.get(key);
    const left = Math.min(frame?.left ?? Infinity, x - halfWidth);
    const right = Math.max(frame === undefined ? -Infinity : frame.left + frame.width, x + halfWidth);
    const nodes = [...(frame?.nodes ?? []), ...members];
    frames.set(key, { host, role, nodes, left, top, width: right - left, height });
  }
  return [...frames.values()];
}
