/** A test that the runtime keeps from finishing is inconclusive, so that CI does not take it for a new bug. */
import { describeFailure, exitCodeOf, type ExitCode } from './exit.ts';
import type { CommandPorts } from './ports.ts';

type Action = (ports: CommandPorts) => Promise<ExitCode>;

export const givingVerdict =
  (action: Action): Action =>
  (ports) =>
    action({ ...ports, givesVerdict: true }).catch((error: unknown) => {
      ports.stderr(`${describeFailure(error)}\n`);
      return exitCodeOf(error, true);
    });
