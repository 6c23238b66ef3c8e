/**
 * Entry point of the worker, which connects to the master and runs its tasks. Also the entry of the CPU-burning thread.
 */
import { isMainThread } from 'node:worker_threads';
import { serveProbe } from '../kit/probe-server.ts';
import { runRole, type RoleContext } from '../kit/role-main.ts';
import { OrreryError } from '../../shared/protocol/errors.ts';
import { burnHere } from './cpu-thread.ts';
import type { FunctionLaunch } from '../../shared/protocol/functions.ts';
import type { FunctionHost } from './function/function-host.ts';
import { KIND_NAMES } from './kinds/index.ts';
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
  const launch = config.ORRERY_FUNCTION === undefined ? null : (JSON.parse(config.ORRERY_FUNCTION) as FunctionLaunch);
  let host: FunctionHost | null = null;
  if (launch !== null) {
    host = await (await import('./function/function-host.ts')).FunctionHost.open(context, launch);
    // Without its function the worker never joins, and the panel removes it.
    if (host === null) return { stop: () => probe.close() };
  }
  const service = new WorkerService(context, {
    master,
    host,
    kinds: [...(host?.kinds ?? []), ...(launch?.servesBuiltIns === false ? [] : KIND_NAMES)],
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
