/** The gateway holds the project's ports for the copy, but only while Orrery learns requests. The original waits meanwhile. */
import { readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import type { RelayDecision } from '#protocol/relay.ts';
import { sandboxRefusal } from '#core/compose/sandbox/copy/refusals.ts';
import { KeyedMutex, settleAll } from '../../../../shared/engine/concurrency.ts';
import { learningLabels, type CopyRecord } from '../../../../shared/engine/docker/docker-engine-copies.ts';
import type { CopyEngine } from '../copy-engine.ts';
import { whenPortsAreFree } from '../free-ports.ts';
import type { OriginalProject, Suspension } from '../original/original-project.ts';
import { canInspectProcesses, endCommand, type Command } from './command-processes.ts';
import { followRelay, type CopyNetworks, type RelayedPort } from './copy-networks.ts';
import { Admission, connectedClients, isStore } from './other-clients.ts';

/** Whoever starts a smoke test writes the id of its process to this file, where the watchdog finds it too. */
export const pidFileOf = (folder: string): string => path.join(folder, 'command.pid');

function commandOf({ name, folder }: CopyRecord): Command {
  try {
    return { copy: name, pid: Number(readFileSync(pidFileOf(folder ?? ''), 'utf8')) || null };
  } catch {
    return { copy: name, pid: null };
  }
}

/**
 * Ends whatever could still use the project's ports, and frees them.
 * @param isRecent whether the command's process id can be trusted, which it cannot after a reboot
 */
export async function endLearning({ copies }: CopyEngine, copy: CopyRecord, isRecent: boolean): Promise<void> {
  await endCommand(isRecent ? commandOf(copy) : { copy: copy.name, pid: null });
  if (copy.folder !== null) rmSync(pidFileOf(copy.folder), { force: true });
  await copies.removeLearning(copy);
}

type Parts = { target: CopyEngine; record: CopyRecord; original: OriginalProject; networks: CopyNetworks };

export class Gateway {
  readonly #parts: Parts;
  readonly #turns = new KeyedMutex();
  #isOpen = false;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /**
   * Returns a signal that aborts with `sandbox-refused` if another client turns up. Throws that for one that is
   * connected already, and `port-taken`. Call `close` in any case.
   * @param suspension its volumes must outlast a script that gets past the wrappers
   */
  open(hasCommand: boolean, suspension: Suspension, signal: AbortSignal): Promise<AbortSignal> {
    const { target, record, original } = this.#parts;
    return this.#turns.run('', async () => {
      signal.throwIfAborted();
      this.#isOpen = true;
      const clients = connectedClients(target, record.original, { hasCommand, signal });
      await settleAll([clients, target.copies.holdVolumes(record, suspension.volumes)]);
      if ((await clients).length > 0) throw sandboxRefusal(record.original, await clients);
      signal.throwIfAborted();
      await original.suspend('ports', suspension);
      return this.#listen(hasCommand);
    });
  }

  /** Throws `original-not-started`. */
  close(): Promise<void> {
    const { target, record, original } = this.#parts;
    return this.#turns.run('', async () => {
      if (!this.#isOpen) return;
      await endLearning(target, record, true);
      this.#isOpen = false;
      await original.resume();
    });
  }

  async #listen(hasCommand: boolean): Promise<AbortSignal> {
    const { target, record, networks } = this.#parts;
    const refused = new AbortController();
    // A user who clicks needs no database, and other programs cannot be told from the browser.
    const ports = networks.ports.filter(
      ({ original, service, target: port }) => original !== null && (hasCommand || !isStore(service, port)),
    );
    if (ports.length === 0) return refused.signal;
    const admission =
      hasCommand && canInspectProcesses
        ? new Admission(
            () => commandOf(record),
            () => target.copies.hasScriptContainers(record),
          )
        : null;
    const relay = await whenPortsAreFree(() =>
      target.networks.startRelay({
        job: {
          routes: ports.map(({ listen }) => ({ listen, host: networks.relay?.name ?? '', port: listen })),
          asks: admission !== null,
        },
        network: networks.entrance,
        labels: learningLabels(record, 'gateway'),
        bindings: ports.map(({ address, original }) => ({ address, port: original ?? 0 })),
      }),
    );
    const decide = async (id: number, { original, service, target: port }: RelayedPort): Promise<void> => {
      const verdict = await admission?.decide(original ?? 0, service, port).catch(() => false);
      if (typeof verdict === 'object') refused.abort(sandboxRefusal(record.original, [verdict]));
      relay.write(JSON.stringify({ id, isAdmitted: verdict === true } satisfies RelayDecision));
    };
    await followRelay(relay, (message) => {
      const port = message.type === 'connection' && ports.find(({ listen }) => listen === message.listen);
      if (port) decide(message.id, port).catch(() => undefined);
    });
    return refused.signal;
  }
}
