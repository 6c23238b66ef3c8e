/**
 * Protects the last replica of a shard. A damaged volume is quarantined (its log is moved aside and the node starts
 * empty) only after the headnode confirms that other nodes hold its data.
 */
import { FrameDialer } from '../kit/frames/frame-dialer.ts';
import type { RoleContext } from '../kit/role-main.ts';
import { OrreryError } from '../../shared/protocol/errors.ts';
import type { DamagedInfo } from '../protocol/store-messages.ts';

/**
 * How long to wait for the headnode's confirmation, allowing for a cluster that is still starting. After a timeout, the
 * supervisor restarts this node, which then tries again.
 */
const WAIT_MS = 10_000;

/**
 * Asks the headnode whether other nodes hold this node's data. The headnode confirms by accepting the connection, and
 * the promise then resolves. Throws `last-copies` on timeout.
 */
export async function awaitOtherReplicas(context: RoleContext, headnode: string, damage: string): Promise<void> {
  const confirmed = Promise.withResolvers<void>();
  const { clock, self, logMessage } = context;
  const dialer = new FrameDialer({
    ...context,
    address: headnode,
    peer: { role: 'headnode' },
    info: (): DamagedInfo => ({ damaged: damage }),
    onOpen: () => confirmed.resolve(),
    onClosed: () => undefined,
    onRefused: (code, reason) => logMessage('warn', 'the volume is damaged and stays as it is', { code, reason }),
  });
  const cancel = clock.after(WAIT_MS, () =>
    confirmed.reject(new OrreryError('last-copies', { node: self.node, reason: damage })),
  );
  try {
    await confirmed.promise;
  } finally {
    cancel();
    dialer.close();
  }
}
