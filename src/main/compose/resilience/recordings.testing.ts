/** Reads the recorded runs of real containers, which `recordings.test.ts` describes. */
import { globSync, readFileSync } from 'node:fs';
import path from 'node:path';
import type { Call, RecordedEvent } from '#core/compose/resilience/recording/events.ts';
import { replay } from '#core/compose/resilience/result/build-report.ts';
import { describeCell } from '#core/compose/resilience/claims/cell.ts';
import { checksOf, type ResilienceReport } from '#core/compose/resilience/result/report.ts';
import { joinMessages } from '#core/compose/resilience/texts/texts.ts';
import { readRecording } from './recording-file.ts';

const FOLDER = path.join(import.meta.dirname, 'recordings');

/** The names of the recordings in a subfolder, without those of its own subfolders. */
export const recordingsIn = (folder: string): string[] =>
  globSync('*.jsonl.gz', { cwd: path.join(FOLDER, folder) })
    .map((file) => path.basename(file, '.jsonl.gz'))
    .toSorted();

export const eventsOf = (name: string): RecordedEvent[] =>
  readRecording(readFileSync(path.join(FOLDER, `${name}.jsonl.gz`)), name);
export const reportOf = (name: string): ResilienceReport => replay(eventsOf(name));

/** The recorded calls themselves, so that a test can edit them. */
export const callsIn = (events: readonly RecordedEvent[]): Call[] =>
  events.flatMap((event) => (event.type === 'calls' ? event.calls : []));

/** The time of the first event of this type, or of the first phase of this name. */
export const timeOf = (events: readonly RecordedEvent[], name: string): number =>
  events.find((event) => (event.type === 'phase' ? event.phase : event.type) === name)?.atMs ?? NaN;

/** The state and the text of each check. */
export const verdictsOf = (events: readonly RecordedEvent[]): string[] =>
  checksOf(replay(events)).map(({ cell }) => `${cell.state}: ${joinMessages(describeCell(cell))}`);
