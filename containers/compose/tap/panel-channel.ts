/** The tap's side of the stdin/stdout protocol with the panel, Orrery's main process (protocol/tap.ts). */
import { createInterface } from 'node:readline';
import { messageOf } from '../../shared/protocol/errors.ts';
import type { TapClockReading, TapClockRequest } from '../../shared/protocol/tap-clock.ts';
import type { TapCommand, TapMessage, TapRuleCounts } from '../../shared/protocol/tap.ts';

const BATCH_MS = 8;

let unsent = '';
const batchEnd = setTimeout(flush, BATCH_MS);

function flush(sent?: () => void): void {
  if (unsent !== '') process.stdout.write(unsent, sent);
  unsent = '';
}

export function send(message: TapMessage | TapClockReading, sent?: () => void): void {
  unsent += `${JSON.stringify(message)}\n`;
  flush(sent);
}

/** Shares a write with the next message. Each write wakes the container's shim, Docker and the panel. */
export function sendSoon(message: TapMessage): void {
  if (unsent === '') batchEnd.refresh();
  unsent += `${JSON.stringify(message)}\n`;
}

/**
 * Executes commands from stdin and acknowledges each, with the error message if it throws. Exits when stdin closes,
 * which means that the panel is gone.
 */
export function serveCommands(
  execute: (command: TapCommand) => TapRuleCounts | void,
  onEnd: () => Promise<void> | void,
): void {
  createInterface({ input: process.stdin })
    .on('line', (line) => {
      const command = JSON.parse(line) as TapCommand | TapClockRequest;
      if (command.type === 'clock') return send({ type: 'clock', atMs: Date.now() });
      let refusal: string | null = null;
      let rules: TapRuleCounts | void = undefined;
      try {
        rules = execute(command);
      } catch (error) {
        refusal = messageOf(error);
      }
      const respond = command.type === 'verdict' ? sendSoon : send;
      respond({ type: 'done', command: command.command, refusal, ...(rules && { rules }) });
    })
    .once('close', () => {
      const exit = (): never => process.exit(0);
      Promise.resolve(onEnd()).then(exit, exit);
    });
  send({ type: 'ready' });
}
