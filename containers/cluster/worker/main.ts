/**
 * Entry point of the worker, which connects to the master and runs its tasks. Also the entry of the CPU-burning thread.
 */
import { isMainThread } from 'node:worker_threads';
import { serveProbe } from '../kit/probe-server.ts';
import { runRole, type RoleContext } from '../kit/role-main.ts';
import { OrreryError } from '../../shared/protocol/errors.ts';
import { burnHere } from './cpu-thread.ts';
import { WorkerService } from './service.ts';

if (isMainThread) runRole('worker', start);
else burnHere();

async function start(context: RoleContext): Promise<{ stop(): Promise<void> }> {
  const { config, self } = context;
  if (config.ORRERY_MASTER === undefined) {
    throw new OrreryError('bad-config', { reason: 'a worker needs ORRERY_MASTER, host:port' });
  }
  const master = config.ORRERY_MASTER;
  // Null at first: the probe server must start before the service, which needs its port.
  let worker: WorkerService | null = null;
  const { node, role, incarnation } = self;
  const identity = {
    node,
    role,
    get incarnation() {
      return worker?.incarnation ?? incarnation;
    },
  };
  const probe = await serveProbe(context, identity, () => worker?.ready === true);
  const service = new WorkerService(context, {
    master,
    probe: `${config.ORRERY_HOST}:${probe.port}`,
    entry: import.meta.url,
  });
  worker = service;
  return {
    async stop() {
      await service.stop();
      await probe.close();
    },
  };
}
