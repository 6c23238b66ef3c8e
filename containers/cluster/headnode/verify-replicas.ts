/** `POST /control/verify`: makes every replica of a shard recompute its checksums, and compares the results. */
import type { RoleContext } from '../kit/role-main.ts';
import type { ReplicaVerdict, VerifyResponse, VerifyBody } from '../../shared/protocol/control.ts';
import { OrreryError } from '../../shared/protocol/errors.ts';
import { checkKey } from '../protocol/record-limits.ts';
import type { ReplicaReport } from '../protocol/store-messages.ts';
import type { ShardView } from '../../shared/protocol/stream.ts';
import type { Peers } from './peers.ts';
import type { HeadnodeService } from './service.ts';

const TIMEOUT_MS = 5_000;
/** Maximum attempts while a replica lags behind. Writes in flight make replicas differ briefly. */
const ATTEMPTS = 20;
const RETRY_AFTER_MS = 100;

type ReplicaResponse = { node: string; report: ReplicaReport | null };

/**
 * Verifies all replicas of a shard. Throws `not-found` for an unknown shard, and `starting` while there are no views.
 */
export async function verifyReplicas(
  body: VerifyBody,
  { gateway: { table }, peers }: HeadnodeService,
  { self, clock }: RoleContext,
): Promise<VerifyResponse> {
  if (table.size === 0) throw table.blockingError() ?? new OrreryError('starting', { node: self.node });
  const key = 'key' in body ? checkKey(body.key) : null;
  const shard = 'key' in body ? table.shardOf(body.key) : body.shard;
  for (let attempt = 1; ; attempt++) {
    const view = table.get(shard);
    if (view === undefined) throw new OrreryError('not-found', { what: `Shard ${shard}` });
    const responses = await Promise.all(view.members.map((node) => requestReport(peers, node, shard, key)));
    const copies = responses.map((response) => evaluateReplica(response, responses, view));
    const isLagging = copies.some(({ state }) => state === 'behind');
    if (isLagging && attempt < ATTEMPTS) {
      await new Promise<void>((resolve) => clock.after(RETRY_AFTER_MS, resolve));
      continue;
    }
    const isIntact = copies.length > 0 && copies.every(({ state }) => state === 'ok');
    return { shard, epoch: view.epoch, key, checkedAtMs: clock.nowMs(), isSound: isIntact, copies };
  }
}

async function requestReport(peers: Peers, node: string, shard: number, key: string | null): Promise<ReplicaResponse> {
  try {
    const { head } = await peers.request(node, { t: 'verify', shard, key }, TIMEOUT_MS);
    return { node, report: head as unknown as ReplicaReport };
  } catch {
    return { node, report: null };
  }
}

function evaluateReplica(
  { node, report }: ReplicaResponse,
  responses: readonly ReplicaResponse[],
  { primary }: ShardView,
): ReplicaVerdict {
  const isPrimary = node === primary;
  const emptyFields = { committed: null, records: null, digest: null, corruptKeys: [], version: null, checksum: null };
  if (report === null) return { node, isPrimary, state: 'unreachable', ...emptyFields };
  const reference = responses.find((response) => response.node === primary)?.report ?? report;
  const { committed, records, digest, corrupt, record } = report;
  return {
    node,
    isPrimary,
    state: stateOf(report, reference),
    committed,
    records,
    digest: digest.toString(16).padStart(12, '0'),
    corruptKeys: corrupt,
    version: record?.version ?? null,
    checksum: record === null ? null : record.checksum.toString(16).padStart(8, '0'),
  };
}

/**
 * Compares a replica's report with the primary's. `behind` means that the two have committed up to different entries,
 * so their data cannot be compared.
 */
function stateOf(report: ReplicaReport, reference: ReplicaReport): ReplicaVerdict['state'] {
  if (report.role === 'absent') return 'absent';
  if (report.corrupt.length > 0 || report.record?.isSound === false) return 'corrupt';
  if (report.committed !== reference.committed) return 'behind';
  return report.digest === reference.digest ? 'ok' : 'differs';
}
