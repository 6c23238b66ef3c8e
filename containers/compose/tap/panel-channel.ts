/** The tap's side of the stdin/stdout protocol with the panel, Orrery's main process (protocol/tap.ts). */
import { createInterface } from 'node:readline';
import { messageOf } from '../../shared/protocol/errors.ts';
import type { TapClockReading, TapClockRequest } from '../../shared/protocol/tap-clock.ts';
import type { TapCommand, TapMessage, TapRuleCounts } from '../../shared/protocol/tap.ts';

export function send(message: TapMessage | TapClockReading, sent?: () => void): void {
  process.stdout.write(`${JSON.stringify(message)}\n`, sent);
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
      send({ type: 'done', command: command.command, refusal, ...(rules && { rules }) });
    })
    .once('close', () => {
      const exit = (): never => process.exit(0);
      Promise.resolve(onEnd()).then(exit, exit);
    });
  send({ type: 'ready' });
}
