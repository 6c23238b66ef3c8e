/** A recording as text: a header line, one JSON line per event, and a last line that counts them. Pure. */
import { z } from 'zod';
import { OrreryError } from '#protocol/errors.ts';
import { legacyEvent, migrateRecording } from '../legacy/migrate-recording.ts';
import { recordedEvent, RECORDING_VERSION, type RecordedEvent } from '../recording/events.ts';

/** Maximum size of the text, enough for about a million requests. A run that sees more records only its beginning. */
export const RECORDING_BYTES_MAX = 256 * 1_048_576;

const FORMAT = 'orrery-resilience';
const header = z.object({ format: z.literal(FORMAT), version: z.number() });
const anyEvent = z.union([recordedEvent, legacyEvent]);
const trailer = z.strictObject({ events: z.number() });

export const HEADER_LINE = `${JSON.stringify({ format: FORMAT, version: RECORDING_VERSION })}\n`;
export const eventLine = (event: RecordedEvent): string => `${JSON.stringify(event)}\n`;
export const trailerLine = (events: number): string => `${JSON.stringify({ events })}\n`;

export const notARecording = (file: string, reason: string): OrreryError =>
  new OrreryError('bad-usage', { reason: `${file} is not a usable resilience recording: ${reason}` });

/** Throws `bad-usage` unless the text is a whole recording of a known version. */
export function parseRecording(text: string, file: string): RecordedEvent[] {
  const lines = text.split(/[\r\n]/).filter((line) => line.trim() !== '');
  const version = header.safeParse(parseLine(lines[0])).data?.version;
  if (version === undefined) throw notARecording(file, 'it lacks the header; --save writes a recording');
  if (version !== RECORDING_VERSION)
    throw notARecording(file, `it has version ${version}, and this Orrery reads version ${RECORDING_VERSION}`);
  if (trailer.safeParse(parseLine(lines.at(-1))).data?.events !== lines.length - 2)
    throw notARecording(file, 'it is incomplete');
  const events = lines.slice(1, -1).map((line, index) => {
    const { data } = anyEvent.safeParse(parseLine(line));
    if (data === undefined) throw notARecording(file, `event ${index + 1} is damaged`);
    return data;
  });
  if (events[0]?.type !== 'began') throw notARecording(file, 'it lacks the start of the run');
  return migrateRecording(events);
}

function parseLine(line = ''): unknown {
  try {
    return JSON.parse(line);
  } catch {
    return null;
  }
}
