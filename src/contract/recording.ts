/**
 * A recording holds what the main process sent to the window during a run, so that the run can be replayed without a
 * cluster. A `.orrery` file is gzipped JSON Lines: a header, then items in time order. The items include all journal
 * events since the start of the run, because the window builds its state from them.
 */
import { z } from 'zod';
import { OrreryError } from '#protocol/errors.ts';
import type { JournalEvent } from '#core/shared/state/journal.ts';
import { upgradedBody, upgradedSample } from '#core/shared/state/upgrade-events.ts';
import type { CallMethod, NodeUsage, SamplePush } from './contract.ts';

export type RecordedItem = { atMs: number } & (
  | { events: JournalEvent[] }
  | { samples: SamplePush[] }
  | { usage: NodeUsage[] }
);

export type Recording = {
  name: string;
  startedAtMs: number;
  endedAtMs: number;
  /** Query responses captured at the end of the recording. */
  answers: Partial<Record<CallMethod, unknown>>;
  items: RecordedItem[];
};

/** Version of the file format, which is described in docs/data-formats.md. */
const VERSION = 2;
/** Maximum uncompressed size of a recording. The window holds the whole recording in memory. */
export const RECORDING_BYTES_MAX = 64 * 1_048_576;

const wallMs = z.number().min(0);
const headerSchema = z.object({
  orrery: z.literal('recording'),
  version: z.number().int(),
  name: z.string().max(200),
  startedAtMs: wallMs,
  endedAtMs: wallMs,
  answers: z.record(z.string(), z.unknown()),
});
/** Schema of a recorded item. It checks only the fields that the window's reducer relies on. */
const itemSchema = z.union([
  z.object({
    atMs: wallMs,
    events: z.array(z.looseObject({ seq: z.number(), atMs: wallMs, body: z.looseObject({ type: z.string() }) })),
  }),
  z.object({
    atMs: wallMs,
    samples: z.array(
      z.looseObject({
        monitor: z.enum(['master', 'headnode', 'project']),
        connections: z.array(z.looseObject({ from: z.string(), to: z.string() })).optional(),
        sample: z.looseObject({
          beats: z.array(z.unknown()),
          suspicions: z.array(z.unknown()),
          edges: z.array(z.unknown()),
        }),
      }),
    ),
  }),
  z.object({ atMs: wallMs, usage: z.array(z.looseObject({ node: z.string() })) }),
]);

/** Serialises to JSON Lines, without compression. */
export function writeRecording({ items, ...rest }: Recording): string {
  return [{ orrery: 'recording', version: VERSION, ...rest }, ...items].map((line) => JSON.stringify(line)).join('\n');
}

/** Parses JSON Lines. Throws `bad-recording` for invalid input, `format-unknown` for a newer format version. */
export function readRecording(text: string): Recording {
  const [first = '', ...rest] = text.split('\n').filter((line) => line !== '');
  try {
    const { version, name, startedAtMs, endedAtMs, answers } = headerSchema.parse(JSON.parse(first));
    if (version > VERSION) throw new OrreryError('format-unknown', { what: `“${name}”`, version, newest: VERSION });
    const items = rest.map((line) => itemSchema.parse(JSON.parse(line)));
    const current = version < 2 ? items.map(upgradedItem) : items;
    return { name, startedAtMs, endedAtMs, answers, items: current as unknown as RecordedItem[] };
  } catch (error) {
    if (error instanceof OrreryError) throw error;
    throw new OrreryError('bad-recording', { reason: 'it is not a recording, or it is damaged' }, { cause: error });
  }
}

/** Converts an item from format version 1. */
function upgradedItem(entry: z.infer<typeof itemSchema>): object {
  if ('events' in entry)
    return { ...entry, events: entry.events.map((event) => ({ ...event, body: upgradedBody(event.body) })) };
  if (!('samples' in entry)) return entry;
  return { ...entry, samples: entry.samples.map((push) => ({ ...push, sample: upgradedSample(push.sample) })) };
}

export function eventsUntil({ items }: Recording, atMs: number): JournalEvent[] {
  return items.flatMap((entry) => ('events' in entry && entry.atMs <= atMs ? entry.events : []));
}
