/** Reads and replays the recordings of real servers in `recorded`. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import type { TapFlow } from '../../shared/protocol/tap.ts';
import { Wire } from './packets.testing.ts';

export type Segment = readonly [connection: number, from: 'caller' | 'callee', atMs: number, content: string];

export function recorded(name: string): Segment[] {
  const text = readFileSync(path.join(import.meta.dirname, 'recorded', `${name}.json`), 'utf8');
  return (JSON.parse(text) as Segment[]).map(([connection, from, atMs, content]) => [
    connection,
    from,
    atMs,
    Buffer.from(content, 'base64').toString('latin1'),
  ]);
}

export const endsOf = (connection: number) => ({ peer: '10.0.0.2', peerPort: 40_000 + connection, localPort: 1_000 });

/** Replays a recording at the callee's tap. With `fromMs`, the tap attaches at that time, in mid-connection. */
export function replay(name: string, fromMs = 0): { wire: Wire; flow: TapFlow; commands: Record<string, number> } {
  const wire = new Wire();
  const startMs = wire.nowMs;
  wire.traffic.log.switch(true);
  const seen = new Set<number>();
  for (const [connection, from, atMs, text] of recorded(name)) {
    wire.nowMs = startMs + atMs;
    if (atMs >= fromMs && !seen.has(connection)) wire.open(endsOf(connection));
    seen.add(connection);
    if (atMs >= fromMs) wire.send({ ...endsOf(connection), isOutgoing: from === 'callee', text });
  }
  const [flow, ...others] = wire.take();
  if (flow === undefined || others.length > 0) throw new Error(`${name} is not one flow`);
  return { wire, flow, commands: Object.fromEntries(flow.commands.map(({ name, requests }) => [name, requests])) };
}
