/** Datanode entry point: stores shard replicas on its volume. */
import { serveFrames, type Self } from '../kit/frames/frame-server.ts';
import { memoryLimitBytes } from '../kit/memory-limit.ts';
import { serveProbe } from '../kit/probe-server.ts';
import { RefusedPeers } from '../kit/frames/refused-peers.ts';
import { runRole, type RoleContext } from '../kit/role-main.ts';
import { OrreryError } from '../../shared/protocol/errors.ts';
import { HeadnodeLink } from './headnode-link.ts';
import { awaitOtherReplicas } from './last-replicas.ts';
import { DatanodeService } from './service.ts';
import { QUARANTINE_PREFIX, openStorage } from './storage.ts';
import { newestEpoch } from './views-core.ts';

/** Fraction of the process's memory limit that records may use. */
const RECORD_MEMORY_RATIO = 0.45;

runRole('datanode', start);

async function start(context: RoleContext): Promise<{ stop(): Promise<void> }> {
  const { config, clock, disk, logMessage } = context;
  const { ORRERY_BIND: bind, ORRERY_HOST: host, ORRERY_HEADNODE: headnode, ORRERY_NODE: node } = config;
  if (headnode === undefined) throw new OrreryError('bad-config', { reason: 'ORRERY_HEADNODE is missing' });
  const self: Self = { ...context.self };
  let isReady = false;
  let link: HeadnodeLink | null = null;
  // Called only once the node is ready, so `service` exists.
  const isReplicated = (): boolean => service.announced.isReplicated(node, config.ORRERY_REPLICAS);
  const probe = await serveProbe(context, self, () => isReady && link?.hasBeenOpen === true, isReplicated);
  const storage = await openStorage({
    folder: config.ORRERY_DATA,
    disk,
    nowMs: clock.nowMs(),
    awaitOtherReplicas: (damage) => awaitOtherReplicas(context, headnode, damage),
    settings: {
      node: config.ORRERY_NODE,
      minInSync: config.ORRERY_MIN_IN_SYNC,
      scrubIntervalMs: config.ORRERY_SCRUB_INTERVAL_MS,
      transferBytesPerS: config.ORRERY_TRANSFER_BYTES_PER_S,
      mode: config.ORRERY_STORE_MODE,
      memoryBytesMax: Math.floor(memoryLimitBytes() * RECORD_MEMORY_RATIO),
    },
  });
  const { state, entries, quarantined } = storage;
  const quarantineFolders = (await disk.list(config.ORRERY_DATA)).filter((name) => name.startsWith(QUARANTINE_PREFIX));
  if (quarantineFolders.length > 0)
    logMessage('warn', 'damaged records were put aside; delete them once every shard has its copies', {
      folders: quarantineFolders,
    });
  logMessage('info', 'records restored', { entries, shards: state.shards.size, store: state.store });
  const service = new DatanodeService({ context, self, storage, report: (message) => link?.report(message) });
  const frames = await serveFrames({
    ...context,
    self,
    bind,
    port: config.ORRERY_PORT_FRAMES,
    onPeer: (connection, hello) => service.accept(connection, hello),
    onRefused: new RefusedPeers(clock, (refused) => logMessage('warn', 'refused a peer', refused)).note,
  });
  isReady = true;
  // This is a function so that every hello message has current values. A headnode that lost its disk needs this node's
  // current epoch, not the one at startup.
  const info = () => ({
    store: state.store,
    framesAddress: `${host}:${frames.port}`,
    probeAddress: `${host}:${probe.port}`,
    epoch: newestEpoch(state),
    domain: config.ORRERY_FAILURE_DOMAIN,
  });
  link = new HeadnodeLink({ context, self, address: headnode, info, service });
  if (quarantined !== null) {
    logMessage('error', 'the volume was damaged; it was put aside and the records are learned again', {
      reason: quarantined,
    });
    const damage = { shard: null, epoch: 0, key: null, place: 'disk', remedy: 'volume-quarantined' } as const;
    link.report({ t: 'corrupt', node, ...damage, reason: quarantined });
  }
  logMessage('info', 'ready', { frames: frames.port, probe: probe.port });
  return {
    async stop() {
      isReady = false;
      link?.close();
      await frames.close();
      await service.stop();
      await probe.close();
    },
  };
}
