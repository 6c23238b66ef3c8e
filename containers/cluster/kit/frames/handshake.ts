/** The handshake between two nodes: the client sends `hello`, the server replies `welcome` or `refused`. */
import { OrreryError } from '../../../shared/protocol/errors.ts';
import { ROLES, type Role } from '../../../shared/protocol/roles.ts';
import { displayText } from '../../../shared/protocol/untrusted-text.ts';
import { FRAMES_VERSION } from '../../protocol/version.ts';
import type { FaultShim } from '../fault-shim.ts';
import type { FrameHead } from '../ports.ts';
import { secretsEqual } from '../secret.ts';

/** The identity that this node presents to its peers. */
export type Self = { node: string; role: Role; cluster: string; secret: string; incarnation: number };

/** A validated hello frame. `info` is what the peer reports about itself, such as its addresses. */
export type Hello = Pick<Self, 'node' | 'role' | 'incarnation'> & { info: Record<string, unknown> };

export const HANDSHAKE_TIMEOUT_MS = 5_000;
const NAME_LENGTH_MAX = 60;

export function helloFrame(self: Self, info: Record<string, unknown>): FrameHead {
  return { t: 'hello', protocol: FRAMES_VERSION, ...self, info };
}

/**
 * Validates a peer's hello frame. The protocol version is checked first, because other versions may have different
 * fields. Throws `bad-request`, `protocol-mismatch`, `wrong-cluster` or `unauthorized`.
 */
export function readHello(head: FrameHead, self: Self): Hello {
  const { t, protocol, cluster, secret, node, role, incarnation, info } = head;
  if (t !== 'hello' || typeof protocol !== 'number')
    throw new OrreryError('bad-request', { reason: 'expected a hello' });
  if (protocol !== FRAMES_VERSION) {
    throw new OrreryError('protocol-mismatch', { theirs: protocol, ours: FRAMES_VERSION });
  }
  if (typeof cluster !== 'string' || typeof secret !== 'string' || typeof node !== 'string' || node === '') {
    throw new OrreryError('bad-request', { reason: 'the hello lacks cluster, secret or node' });
  }
  if (cluster !== self.cluster)
    throw new OrreryError('wrong-cluster', { theirs: displayText(cluster, NAME_LENGTH_MAX), ours: self.cluster });
  if (!secretsEqual(secret, self.secret)) throw new OrreryError('unauthorized');
  if (!isRole(role) || typeof incarnation !== 'number' || !isRecord(info)) {
    throw new OrreryError('bad-request', { reason: 'the hello lacks role, incarnation or info' });
  }
  return { node, role, incarnation, info };
}

/**
 * Decides at random whether injected packet loss makes a handshake with `peer` fail. A handshake needs one message in
 * each direction, and fails if either is lost.
 */
export function drawHandshakeLoss(shim: FaultShim, peer: string): boolean {
  if (shim.idle) return false;
  const isLost = shim.admit(peer, 'out').copies === 0;
  return shim.admit(peer, 'in').copies === 0 || isLost;
}

function isRole(role: unknown): role is Role {
  return ROLES.some((known) => known === role);
}

function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
