/** Contract handlers for terminals. A terminal lives as long as its output stream is read. */
import { OrreryError } from '#protocol/errors.ts';
import type { HandlersOf } from '#contract/contract.ts';
import type { Terminal } from '../engine/docker/docker-engine-terminals.ts';
import type { ContainerEngine } from '../engine/engine.ts';

/** Returns the id of a node's container and the engine that runs it. Throws `unknown-node` or `no-cluster`. */
export type FindContainer = (node: string) => { engine: ContainerEngine; id: string };

export function terminalHandlers(find: FindContainer): HandlersOf<'terminal'> {
  const open = new Map<string, Terminal>();
  const requireTerminal = (terminal: string): Terminal => {
    const existing = open.get(terminal);
    if (existing === undefined) throw new OrreryError('bad-request', { reason: 'this terminal has ended' });
    return existing;
  };
  return {
    async *'terminal.open'({ terminal, node, what, columns, rows }, signal) {
      const { engine, id } = find(node);
      if (engine.terminals === undefined)
        throw new OrreryError('bad-request', { reason: `nodes on the ${engine.kind} runtime have no terminal` });
      const opened = await engine.terminals[what](node, id, { columns, rows });
      open.set(terminal, opened);
      try {
        const { hasTty } = opened;
        // An empty first message tells the client that the terminal is open.
        yield { text: '', hasTty };
        for await (const text of opened.output(signal)) yield { text, hasTty };
      } finally {
        if (open.get(terminal) === opened) open.delete(terminal);
        // Ignore errors: closing fails if the container has exited, and then the shell is gone anyway.
        await opened.close().catch(() => undefined);
      }
    },
    async 'terminal.write'({ terminal, text }) {
      await requireTerminal(terminal).write(text);
      return null;
    },
    async 'terminal.resize'({ terminal, columns, rows }) {
      await requireTerminal(terminal).resize({ columns, rows });
      return null;
    },
  };
}
