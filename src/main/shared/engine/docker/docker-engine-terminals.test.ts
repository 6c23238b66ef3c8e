import { PassThrough } from 'node:stream';
import { expect, test } from 'vitest';
import type { DockerClient } from './docker-engine-client.ts';
import { DockerTerminals, ShellHead } from './docker-engine-terminals.ts';

/** Opens a shell that outputs `chunks`; `commands` records everything run in its container. */
async function openShell(...chunks: string[]) {
  const commands: string[][] = [];
  const stream = new PassThrough();
  for (const chunk of chunks) stream.write(chunk);
  const exec = async ({ Cmd: command }: { Cmd: string[] }) => {
    commands.push(command);
    return { start: async () => stream, resize: async () => undefined };
  };
  const client = { docker: { getContainer: () => ({ exec }) }, call: (response: unknown) => response };
  const terminals = new DockerTerminals(client as unknown as DockerClient);
  return { terminal: await terminals.shell('web', 'c1', { columns: 80, rows: 24 }), commands, stream };
}

test('kills the shell even if its reader aborts before any output', async () => {
  const { terminal, commands } = await openShell('4711\r\n$ ');
  for await (const text of terminal.output(AbortSignal.abort())) expect.fail(text);
  await terminal.close();
  expect(commands.at(-1)).toEqual(['sh', '-c', 'kill -HUP 4711']);
});

test("streams a shell's output from its prompt until it exits", async () => {
  const { terminal, stream } = await openShell('47', '11\r\n$ ');
  stream.end('exit\r\n');
  let printed = '';
  for await (const text of terminal.output(new AbortController().signal)) printed += text;
  expect(printed).toBe('$ exit\r\n');
});

test.each([['4711\r\n$ '], ['4', '711\r', '\n', '$ '], ['4711\r\n', '$ ']])(
  'extracts the process id before the prompt, however the output is chunked',
  (...chunks) => {
    const head = new ShellHead();
    expect(chunks.map((chunk) => head.push(chunk)).join('')).toBe('$ ');
    expect(head.processId).toBe(4711);
  },
);

test("shows the engine's error if the shell fails to start", () => {
  const head = new ShellHead();
  expect(head.push('OCI runtime exec failed: no such file\r\n')).toBe('OCI runtime exec failed: no such file\r\n');
  expect(head.push('12\r\n')).toBe('12\r\n');
  expect(head.processId).toBeNull();
});
