/** Contract handlers for the data stores (databases) of the open project. */
import { once } from 'node:events';
import { OrreryError } from '#protocol/errors.ts';
import type { HandlersOf } from '#contract/contract.ts';
import type { Projects } from '../project/projects.ts';
import { ProjectReader } from './project-reader.ts';

export function storeHandlers(projects: Projects): HandlersOf<'stores'> {
  const readers = new Map<number, ProjectReader>();
  let lastId = 0;
  return {
    'stores.health': async () => ({ problem: await projects.required().session.storeMonitor.problem() }),
    'stores.execute': async ({ command, timeoutMs, ...server }) =>
      projects.required().session.stores.execute(server, command, timeoutMs),
    async *'stores.reader'(login, signal) {
      const [id, reader] = [(lastId += 1), new ProjectReader(projects.required().session, login)];
      readers.set(id, reader);
      try {
        yield id;
        if (!signal.aborted) await once(signal, 'abort');
      } finally {
        readers.delete(id);
        await reader.close();
      }
    },
    async 'stores.read'({ reader: id, prefix, scope }) {
      const reader = readers.get(id);
      if (reader === undefined) throw new OrreryError('store-client-failed', { reason: 'the reader was closed' });
      return reader.read(prefix, scope);
    },
  };
}
