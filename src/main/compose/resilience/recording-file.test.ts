import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { afterAll, expect, test } from 'vitest';
import type { ObservedRequest } from '#core/compose/project/requests.ts';
import type { RecordedEvent } from '#core/compose/resilience/recording/events.ts';
import { Recorder } from '#core/compose/resilience/recording/recorder.ts';
import { readRecording, RecordingFile } from './recording-file.ts';

const folder = mkdtempSync(path.join(os.tmpdir(), 'orrery-recordings-'));
afterAll(() => rmSync(folder, { recursive: true }));

const BEGAN: RecordedEvent = { type: 'began', atMs: 1, project: 'café', faults: ['hung'], only: [] };
const EVENTS: RecordedEvent[] = [BEGAN, { type: 'started', atMs: 2, service: 'db' }];

async function write(events: RecordedEvent[], atMs = 0): Promise<Buffer> {
  const file = new RecordingFile(folder, atMs);
  file.append(events);
  return readFileSync((await file.close()) ?? '');
}

test('a recording is read as written, also unpacked and saved again by an editor', async () => {
  const bytes = await write(EVENTS);
  const text = `\uFEFF${gunzipSync(bytes).toString().replaceAll('\n', '\r\n')}`;
  for (const variant of [bytes, Buffer.from(text)]) expect(readRecording(variant, 'run')).toEqual(EVENTS);
});

test.each<[string, (text: string) => Buffer, string]>([
  ['a truncated archive', (text) => gzipSync(text).subarray(0, 40), 'it is damaged or incomplete'],
  ['a lost line', (text) => Buffer.from(text.replace(/.*"started".*\n/, '')), 'it is incomplete'],
  ['a damaged event', (text) => Buffer.from(text.replace('"atMs":2', '"atMs":"2"')), 'event 2 is damaged'],
  ['a later version', (text) => Buffer.from(text.replace('"version":1', '"version":2')), 'it has version 2'],
  ['a report', () => Buffer.from('{"version":1,"rows":[]}'), 'it lacks the header'],
  ['an empty file', () => Buffer.alloc(0), 'it lacks the header'],
  [
    'an archive above the limit',
    () => Buffer.concat(Array(257).fill(gzipSync(Buffer.alloc(2 ** 20)))),
    'larger than 256 MiB',
  ],
])('%s is refused with the reason', async (_, damage, reason) => {
  const bytes = damage(gunzipSync(await write(EVENTS)).toString());
  expect(() => readRecording(bytes, 'run')).toThrow(
    expect.objectContaining({ code: 'bad-usage', message: expect.stringContaining(reason) }),
  );
});

test('only the last ten recordings are kept', async () => {
  for (let day = 1; day <= 12; day += 1) await write(EVENTS, day * 86_400_000);
  expect(
    readdirSync(folder)
      .toSorted()
      .map((name) => name.slice(8, 10))
      .join(),
  ).toBe('04,05,06,07,08,09,10,11,12,13');
});

test('neither SQL text nor a request id reaches a recording', async () => {
  const request = {
    from: 'api',
    to: 'db',
    port: 5_432,
    seenBy: 'caller',
    protocol: 'postgres',
    command: 'SELECT users',
    outcome: 'answered',
  };
  const secrets = { statement: 'select s3cret', trace: 'session-s3cret', callerPort: 1, askedUs: 1, endedUs: 2 };
  const events = new Recorder().capture(
    { node: 'api', requests: [{ ...request, ...secrets } as ObservedRequest], leftOut: 0 },
    3,
  );
  const text = gunzipSync(await write([BEGAN, ...events])).toString();
  expect([text.includes('SELECT users'), text.includes('s3cret')]).toEqual([true, false]);
});
