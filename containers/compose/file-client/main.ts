/** Entry point of the container that tracks a copy's volumes. Serves the calls in protocol/file-client.ts in turn, until stdin closes. */
import { createInterface } from 'node:readline';
import { messageOf } from '../../shared/protocol/errors.ts';
import { FILE_CLIENT_FOLDERS, type FileCall, type FileCalls } from '../../shared/protocol/file-client.ts';
import { koffi } from '../tap/libc.ts';
import { kernelOf } from './kernel.ts';
import { Volumes } from './volumes.ts';

let volumes: Volumes;

const calls: { [Call in FileCall]: (input: FileCalls[Call][0]) => FileCalls[Call][1] | Promise<FileCalls[Call][1]> } = {
  start: ({ roots }) => (volumes = new Volumes(roots, kernelOf(koffi), FILE_CLIENT_FOLDERS.scratch)).save(0),
  save: ({ state }) => volumes.save(state),
  restore: ({ state }) => volumes.restore(state),
  changes: () => volumes.changes(),
  steps: () => volumes.steps(),
  rows: ({ store, table }) =>
    volumes
      .database(store)
      .rows(table)
      .map((row) => ({ store, ...row })),
  add: ({ store, addition }) => volumes.database(store).add(addition),
  fail: ({ store, fault }) => volumes.database(store).fail(fault),
  lock: ({ store, isTaken }) => volumes.database(store).lock(isTaken),
  isLocked: ({ store }) => volumes.database(store).isLocked(),
  settle: () => volumes.settle(),
};

const send = (message: object): void => void process.stdout.write(`${JSON.stringify(message)}\n`);

for await (const line of createInterface({ input: process.stdin })) {
  const { id, call, input } = JSON.parse(line) as { id: number; call: FileCall; input: never };
  try {
    send({ type: 'result', id, result: (await calls[call](input)) ?? null });
  } catch (error) {
    send({ type: 'error', id, error: messageOf(error) });
  }
}
process.exit();
