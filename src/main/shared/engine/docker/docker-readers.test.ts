/** The pure parsers of a Docker engine's output: errors, events, logs, stats and progress. */
import { describe, expect, test, vi } from 'vitest';
import { dockerError } from './docker-errors.ts';
import { createOptions } from './docker-engine-nodes.ts';
import type { DockerClient } from './docker-engine-client.ts';
import { dockerEvents } from './docker-engine-streams.ts';
import { ReportedExits } from './docker-events.ts';
import { DockerLogDecoder, isAfter } from './docker-logs.ts';
import { followProgress, PullBytes } from './docker-progress.ts';
import { parseStats } from './docker-stats.ts';
import type { LogLine } from '../engine.ts';
import { labelKeys } from '../engine-names.ts';

function refusal(statusCode: number, message: string): Error {
  return Object.assign(new Error(`(HTTP code ${statusCode}) server error - ${message} `), { statusCode });
}

describe('reported exits', () => {
  const node = { cluster: 'c', run: 'r', node: 'worker-1', role: 'worker' } as const;
  const exited = (atMs: number) => ({ ...node, type: 'exited' as const, atMs, exitCode: 137, outOfMemory: false });

  test('apply only to their own run, not to a later one', () => {
    const exits = new ReportedExits();
    exits.note(exited(2_000));
    expect(exits.codeOf(node, 1_000)).toBe(137);
    expect(exits.codeOf(node, null)).toBe(137);
    expect(exits.codeOf(node, 2_500)).toBeNull();
    exits.note({ ...node, type: 'started', atMs: 2_500 });
    expect(exits.codeOf(node, 1_000)).toBeNull();
  });

  test('expire once the container list must have caught up, because a killed process may survive', () => {
    vi.useFakeTimers();
    const exits = new ReportedExits();
    exits.note(exited(2_000));
    vi.advanceTimersByTime(20_000);
    expect(exits.codeOf(node, 1_000)).toBe(137);
    vi.advanceTimersByTime(30_000);
    expect(exits.codeOf(node, 1_000)).toBeNull();
    vi.useRealTimers();
  });
});

describe('errors', () => {
  test('an engine that does not respond is unavailable', () => {
    const error = dockerError(new Error('connect ENOENT /var/run/docker.sock'));
    expect(error).toMatchObject({
      code: 'engine-unavailable',
      details: { reason: 'connect ENOENT /var/run/docker.sock' },
    });
  });

  test('an engine error keeps its message', () => {
    expect(dockerError(refusal(500, 'no space left on device'))).toMatchObject({
      code: 'engine-failed',
      details: { reason: 'no space left on device' },
    });
  });

  test('a 404 means an unknown node only if the request was about a node', () => {
    expect(dockerError(refusal(404, 'No such container: x'), 'worker-1')).toMatchObject({ code: 'unknown-node' });
    expect(dockerError(refusal(404, 'No such image: x'))).toMatchObject({ code: 'engine-failed' });
  });

  test.each([
    'driver failed programming external connectivity on endpoint x (abc): Bind for 127.0.0.1:41200 failed: port is already allocated',
    'driver failed programming external connectivity on endpoint x (abc): Error starting userland proxy: listen tcp4 127.0.0.1:41200: bind: address already in use',
    'failed to bind host port for 127.0.0.1:41200:172.18.0.2:5000/tcp: address already in use',
  ])('a port conflict is reported with the port number: %s', (message) => {
    expect(dockerError(refusal(500, message))).toMatchObject({ code: 'port-taken', details: { port: 41_200 } });
  });
});

describe('events', () => {
  const labels = {
    'dev.orrery.cluster': 'c',
    'dev.orrery.run': 'r',
    'dev.orrery.node': 'worker-1',
    'dev.orrery.role': 'worker',
  };
  const event = (Action: string, more: Record<string, string> = {}) =>
    `${JSON.stringify({ Type: 'container', Action, Actor: { ID: 'x', Attributes: { ...labels, ...more } }, timeNano: 5e9 })}\n`;
  const node = { cluster: 'c', run: 'r', node: 'worker-1', role: 'worker' };

  const ended = event('die', { exitCode: '137' });
  const exited = { ...node, type: 'exited', atMs: 5_000, exitCode: 137, outOfMemory: false };

  /** `states` are the responses to the inspect calls; after them, the container is gone. */
  async function eventsIn(text: string, states: object[] = []) {
    const abort = new AbortController();
    function* bytes() {
      for (const byte of Buffer.from(text)) yield Uint8Array.of(byte);
      abort.abort();
    }
    const inspect = async () => ({ State: states.shift() ?? (await Promise.reject(new Error('no such container'))) });
    const docker = { getEvents: bytes, getContainer: () => ({ inspect }) };
    const client = { docker, call: (result: unknown) => result } as unknown as DockerClient;
    return Array.fromAsync(dockerEvents(client, labelKeys('dev.orrery'), abort.signal));
  }
  const causesIn = async (...args: Parameters<typeof eventsIn>) =>
    (await eventsIn(...args)).map((one) => (one.type === 'exited' ? one.outOfMemory : one.type));

  test('chunks that split a line in the middle are joined', async () => {
    expect(await eventsIn(event('start') + ended)).toEqual([{ ...node, type: 'started', atMs: 5_000 }, exited]);
  });

  test('an out-of-memory kill is reported once, with the exit', async () => {
    const text = event('oom') + ended + event('start') + event('die', { exitCode: '1' });
    expect(await causesIn(text)).toEqual([true, 'started', false]);
  });

  test('an out-of-memory kill that follows its exit counts for that run, and not for the next', async () => {
    const states = [false, true].map((OOMKilled) => ({ Running: false, OOMKilled }));
    expect(await causesIn(ended + event('oom') + event('start') + ended, states)).toEqual([true, 'started', false]);
  });

  test('a SIGKILL is reported as one exit without waiting, and other signals are ignored', async () => {
    const [killed, states] = [event('kill', { signal: '9' }) + ended, [{ Running: false }]];
    const seen = await eventsIn(event('kill', { signal: '15' }) + killed + event('start') + killed, states);
    expect(seen).toEqual([exited, { ...node, type: 'started', atMs: 5_000 }, exited]);
    expect(states).toHaveLength(1);
  });

  test('skips foreign events and invalid JSON', async () => {
    const foreign = '{"Action":"die","Actor":{"Attributes":{"name":"db"}}}\nnot json\n\n';
    expect(await eventsIn(foreign + event('exec_start'))).toEqual([]);
  });
});

describe('logs', () => {
  const frame = (stream: number, text: string | Buffer) => {
    const header = Buffer.alloc(8);
    header[0] = stream;
    header.writeUInt32BE(Buffer.byteLength(text), 4);
    return Buffer.concat([header, typeof text === 'string' ? Buffer.from(text) : text]);
  };

  test('the log of a container with a terminal has no frames', () => {
    const decoder = new DockerLogDecoder(true);
    const lines = decoder.push(Buffer.from('2026-11-21T09:00:01Z Your choice?\r\nno time\r\n'));
    expect(lines).toEqual([
      { atMs: Date.parse('2026-11-21T09:00:01Z'), stream: 'stdout', text: 'Your choice?' },
      { atMs: null, stream: 'stdout', text: 'no time' },
    ]);
  });

  /** Splits a long line as the engine does: 16 KiB pieces, each timestamped, the last with the newline. */
  function piecesOf(line: string): Buffer[] {
    const bytes = Buffer.from(line);
    const count = Math.ceil(bytes.length / 16_384);
    return Array.from({ length: count }, (_, index) => {
      const stamp = Buffer.from(`2026-11-21T09:00:0${index % 10}.740316575Z `);
      return Buffer.concat([stamp, bytes.subarray(index * 16_384, (index + 1) * 16_384)]);
    });
  }

  test.each([true, false])(
    'a long line has no embedded timestamps, even if a character is split (terminal: %s)',
    (tty) => {
      const long = `${'é'.repeat(20_000)}x${'é'.repeat(10_000)}`;
      const pieces = piecesOf(`${long}\n`).concat(piecesOf('next\n'));
      const decoder = new DockerLogDecoder(tty);
      const bytes = Buffer.concat(tty ? pieces : pieces.map((piece) => frame(1, piece)));
      // Chunk boundaries are arbitrary.
      const lines = [bytes.subarray(0, 16_400), bytes.subarray(16_400, 40_000), bytes.subarray(40_000)].flatMap(
        (chunk) => decoder.push(chunk),
      );
      expect(lines).toMatchObject([{ atMs: Date.parse('2026-11-21T09:00:00.740Z') }, { text: 'next' }]);
      expect(lines[0]?.text === long).toBe(true);
    },
  );

  test("a run's final output without a newline becomes a separate line", () => {
    const decoder = new DockerLogDecoder();
    const frames = ['2026-11-21T09:00:00Z bye', '2026-11-21T09:00:09Z hello\n'].map((text) => frame(1, text));
    expect(decoder.push(Buffer.concat(frames)).map(({ text }) => text)).toEqual(['bye', 'hello']);
  });

  test('an unterminated line is split without losing data', () => {
    const decoder = new DockerLogDecoder();
    const long = 'abcdefg!'.repeat(100_000);
    const lines = [...piecesOf(long).flatMap((piece) => decoder.push(frame(1, piece))), ...decoder.end()];
    expect(lines.length).toBeGreaterThan(1);
    expect(lines.map(({ text }) => text).join('') === long).toBe(true);
  });

  test('frames and lines split anywhere are joined', () => {
    const decoder = new DockerLogDecoder();
    const bytes = Buffer.concat([
      frame(1, '2026-11-21T09:00:00.5Z one é\n'),
      frame(2, '2026-11-21T09:00:01Z bad\n2026-11-21T09:00:02Z unfin'),
      frame(1, 'no time\n'),
    ]);
    const lines = [...bytes].flatMap((byte) => decoder.push(Uint8Array.of(byte)));
    expect([...lines, ...decoder.end()]).toEqual([
      { atMs: Date.parse('2026-11-21T09:00:00.5Z'), stream: 'stdout', text: 'one é' },
      { atMs: Date.parse('2026-11-21T09:00:01Z'), stream: 'stderr', text: 'bad' },
      { atMs: null, stream: 'stdout', text: 'no time' },
      { atMs: Date.parse('2026-11-21T09:00:02Z'), stream: 'stderr', text: 'unfin' },
    ]);
  });
});

describe('stats', () => {
  const cpu = (total_usage: number, system_cpu_usage: number) => ({
    cpu_usage: { total_usage },
    system_cpu_usage,
    online_cpus: 2,
  });

  test('reports CPU usage on a kernel without memory accounting, as on a Raspberry Pi', () => {
    const frame = { read: '2026-11-21T09:00:00Z', cpu_stats: cpu(1_500, 3_000), precpu_stats: cpu(1_000, 2_000) };
    expect(parseStats(JSON.stringify({ ...frame, memory_stats: {} }))).toMatchObject({
      cpuShare: 1,
      memoryBytes: null,
    });
  });

  test('one busy CPU of two gives a cpuShare of 1; page cache is not counted', () => {
    const line = JSON.stringify({
      read: '2026-11-21T09:00:00Z',
      cpu_stats: cpu(1_500, 3_000),
      precpu_stats: cpu(1_000, 2_000),
      memory_stats: { usage: 100, stats: { inactive_file: 30 } },
    });
    expect(parseStats(line)).toEqual({ atMs: Date.parse('2026-11-21T09:00:00Z'), cpuShare: 1, memoryBytes: 70 });
  });

  test('the first frame reports zero CPU usage', () => {
    const line = JSON.stringify({ read: '', cpu_stats: cpu(9, 9), precpu_stats: {}, memory_stats: { usage: 1 } });
    expect(parseStats(line)).toMatchObject({ cpuShare: 0 });
  });

  test('the frame of an exited container parses to null', () => {
    expect(parseStats('{"memory_stats":{}}')).toBeNull();
    expect(parseStats('')).toBeNull();
  });
});

describe('progress', () => {
  async function* chunks(...texts: string[]) {
    for (const text of texts) yield Buffer.from(text);
  }

  test('an error inside the response fails the operation', async () => {
    const seen: string[] = [];
    const response = chunks('{"stream":"Step 1/2"}\n{"err', 'or":"COPY failed"}\n');
    await expect(followProgress(response, (line) => seen.push(line.stream ?? ''))).rejects.toThrow('COPY failed');
    expect(seen).toEqual(['Step 1/2']);
  });

  test('detects a failure from errorDetail alone, which is all that newer engines send', async () => {
    const response = chunks('{"errorDetail":{"message":"COPY failed"}}\n');
    await expect(followProgress(response, () => undefined)).rejects.toThrow('COPY failed');
  });

  test('the bytes of all layers are added up', () => {
    const bytes = new PullBytes();
    expect(bytes.add({ status: 'Pulling from library/node' })).toEqual({ done: 0, total: null });
    bytes.add({ id: 'a', status: 'Downloading', progressDetail: { current: 10, total: 100 } });
    bytes.add({ id: 'b', status: 'Downloading', progressDetail: { current: 5, total: 50 } });
    expect(bytes.add({ id: 'a', status: 'Download complete' })).toEqual({ done: 105, total: 150 });
  });
});

test.each([
  ['one processor', { cpus: 1, cpuQuota: true }, 1e9],
  ['many', { cpus: 16, cpuQuota: true }, 2e9],
  ['a kernel without quotas', { cpus: 4, cpuQuota: false }, undefined],
])("a container's CPU limit is capped to what the engine supports: %s", (_, support, nanoCpus) => {
  const spec = { cluster: 'c', run: 'r', node: 'master', role: 'master' as const, env: {} };
  const limits = { memoryBytes: 1, cpus: 2, pids: 1 };
  const options = createOptions({ ...spec, limits }, 'image', labelKeys('dev.orrery'), support);
  expect(options.HostConfig?.NanoCpus).toBe(nanoCpus);
});

test('an interrupted log stream resumes after its last line', () => {
  const line = (text: string, atMs = 1): LogLine => ({ atMs, stream: 'stdout', text });
  const kept = [line('start'), line('again'), line('again', 2), line('asked to stop', 3)];
  expect(kept.filter(isAfter(line('again')))).toEqual(kept.slice(2));
  expect(kept.filter(isAfter(kept.at(-1) ?? null))).toEqual([]);
  expect(kept.filter(isAfter(line('long ago', 0)))).toEqual(kept);
  expect(kept.filter(isAfter(null))).toEqual(kept);
});
