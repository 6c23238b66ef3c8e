/**
 * The smoke test of `orrery doctor`. Starts one real node, to reveal engine errors and to check that a published port
 * is reachable.
 */
import { randomBytes, randomUUID } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { toOrreryError, messageOf } from '#protocol/errors.ts';
import { initialDesired } from '#core/cluster/reconcile/desired.ts';
import { fixOfError, verbatim, findingMessage, type Finding } from '#core/shared/doctor/findings.ts';
import type { ContainerEngine } from '../../shared/engine/engine.ts';
import type { ClusterFiles } from './cluster-files.ts';
import { passed, finding, unknown, type CheckOutcome } from '../../shared/finding.ts';
import { nodeSpec } from './node-spec.ts';

const RESPONSE_TIMEOUT_MS = 30_000;
const RETRY_MS = 100;

/** Known engine errors and their remedies. */
const REMEDIES: readonly [RegExp, Finding['text']][] = [
  [/address pool|no available network/i, 'finding.trial.networks'],
  [/no space left|ENOSPC|disk quota/i, 'finding.trial.disk'],
  [/permission denied|EACCES|operation not permitted/i, 'finding.trial.rights'],
  [/port is already allocated|is taken by another/i, 'finding.trial.port-taken'],
];

export type TrialOptions = {
  /** How long to keep retrying the request to the test node. */
  limitMs?: number | undefined;
  /** Cancels the smoke test when its result is no longer needed. */
  ending?: AbortSignal | undefined;
};

/**
 * Starts a headnode, calls it on its published port, and removes it. Never rejects.
 * @param port a free loopback port
 * @param files records the test cluster, so that the next panel can remove it if this panel is killed
 */
export async function tryNode(
  engine: ContainerEngine,
  port: number,
  files: ClusterFiles,
  options: TrialOptions = {},
): Promise<CheckOutcome> {
  const cluster = `doctor-${randomBytes(4).toString('hex')}`;
  const run = randomUUID();
  const file = {
    cluster,
    run,
    name: null,
    secret: randomBytes(32).toString('base64url'),
    engine: engine.kind,
    ...(engine.target !== undefined && { kubernetes: engine.target }),
    running: true,
    ports: { master: port, headnode: port },
    coursePorts: [],
    desired: initialDesired({ worker: 0, datanode: 0 }),
  };
  try {
    files.save(file);
  } catch (error) {
    // Suggest no remedy here: `orrery doctor` checks the data folder separately and reports this problem too.
    return unknown(verbatim(toOrreryError(error).message));
  }
  try {
    await engine.createCluster({ cluster, run });
    const image = await engine.image();
    if (image?.present === false) return unknown(findingMessage('finding.trial.no-image'));
    await engine.launch(await nodeSpec(engine, file, { cluster, run, node: 'headnode', role: 'headnode' }, {}));
    const failure = await pollUntilReachable(`http://127.0.0.1:${port}/`, options);
    if (failure === null) return passed(findingMessage('finding.trial.answers'));
    if (options.ending?.aborted === true) return unknown(findingMessage('finding.cancelled'));
    return finding(
      false,
      findingMessage('finding.trial.silent', { port, reason: failure }),
      // A refused connection or a timeout means that the published port is unreachable. A closed connection means that
      // the node is still starting: until the node listens, the engine's port proxy accepts each connection and closes
      // it.
      findingMessage(/refused|timeout|unreachable/i.test(failure) ? 'finding.trial.elsewhere' : 'finding.trial.busy'),
    );
  } catch (error) {
    const { code, message } = toOrreryError(error);
    const fix = fixOfError(code) ?? REMEDIES.find(([pattern]) => pattern.test(message))?.[1] ?? 'finding.trial.fix';
    return finding(false, verbatim(message), findingMessage(fix));
  } finally {
    await engine.removeCluster(cluster, { keepVolumes: false }).then(
      () => files.drop(cluster),
      () => undefined,
    );
  }
}

/** Polls `url`. Returns null as soon as the node responds, or the last failure's reason on timeout or cancellation. */
async function pollUntilReachable(
  url: string,
  { limitMs = RESPONSE_TIMEOUT_MS, ending }: TrialOptions,
): Promise<string | null> {
  const endMs = performance.now() + limitMs;
  for (;;) {
    try {
      const response = await fetch(url, { signal: AbortSignal.timeout(RESPONSE_TIMEOUT_MS) });
      await response.body?.cancel();
      // A 5xx status may come from a proxy in front of a dead node, so it does not prove that the node is up.
      if (response.status >= 500) throw new Error(`status ${response.status}`);
      return null;
    } catch (error) {
      if (performance.now() < endMs && ending?.aborted !== true) await delay(RETRY_MS);
      else return reasonOf(error);
    }
  }
}

/** The message of a `fetch` failure. Prefers the error's cause, because `fetch` itself only says that it failed. */
function reasonOf(error: unknown): string {
  const cause = error instanceof Error && error.cause instanceof Error ? error.cause : error;
  return messageOf(cause);
}
