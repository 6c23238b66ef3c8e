/** For tests: a database server as a child process, in a temporary folder and on loopback. */
import { execFile, spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import os from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { vi } from 'vitest';
import { freePort } from '#containers/shared/free-port.testing.ts';
import { WAIT_TIMEOUT_MS } from '#scripts/test/timeouts.ts';

export type TestServer = { port: number; crashAndRestart(): Promise<void>; remove(): Promise<void> };

/** The last command line is the server, and the others prepare its folder. */
export async function startServer(commandsFor: (folder: string, port: number) => string[]): Promise<TestServer> {
  const [folder, port] = [mkdtempSync(path.join(os.tmpdir(), 'orrery-store-')), await freePort()];
  const commands = commandsFor(folder, port).map((line) => line.split(' '));
  const [program = '', ...flags] = commands.pop() ?? [];
  for (const [tool = '', ...args] of commands) await promisify(execFile)(tool, args);
  let server: ChildProcess;
  const start = async () => {
    server = spawn(program, flags, { cwd: folder, stdio: 'ignore' });
    const reach = async () => {
      const socket = connect(port, '127.0.0.1');
      await once(socket, 'connect');
      socket.destroy();
    };
    await vi.waitFor(reach, { timeout: WAIT_TIMEOUT_MS });
  };
  const kill = () => (server.kill('SIGKILL') ? once(server, 'exit') : Promise.resolve([]));
  await start();
  return {
    port,
    crashAndRestart: () => kill().then(start),
    remove: () => kill().then(() => rmSync(folder, { recursive: true, force: true })),
  };
}
