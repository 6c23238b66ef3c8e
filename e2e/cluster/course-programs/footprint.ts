/** Measures another process's open files and heap usage, for leak tests. */
import { readdir } from 'node:fs/promises';
import { createServer, type AddressInfo } from 'node:net';

export async function openFiles(pid: number): Promise<number> {
  return (await readdir(`/proc/${pid}/fd`)).length;
}

/** Returns a free port for Node's `--inspect=127.0.0.1:<port>`. */
export async function inspectPort(): Promise<number> {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  await new Promise((resolve) => server.close(resolve));
  return port;
}

/** Returns a process's used heap after a full garbage collection, read through its inspector port. */
export async function usedHeapBytes(inspector: number): Promise<number> {
  const listed = await fetch(`http://127.0.0.1:${inspector}/json/list`);
  const [target] = (await listed.json()) as { webSocketDebuggerUrl: string }[];
  const socket = new WebSocket(target?.webSocketDebuggerUrl ?? '');
  await new Promise((resolve, reject) => {
    socket.addEventListener('open', resolve);
    socket.addEventListener('error', reject);
  });
  const call = (id: number, method: string): Promise<{ usedSize?: number }> =>
    new Promise((resolve) => {
      socket.addEventListener('message', ({ data }) => {
        const response = JSON.parse(String(data)) as { id?: number; result: { usedSize?: number } };
        if (response.id === id) resolve(response.result);
      });
      socket.send(JSON.stringify({ id, method }));
    });
  try {
    await call(1, 'HeapProfiler.collectGarbage');
    await call(2, 'HeapProfiler.collectGarbage');
    return (await call(3, 'Runtime.getHeapUsage')).usedSize ?? Number.NaN;
  } finally {
    socket.close();
  }
}
