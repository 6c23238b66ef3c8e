import { expect, test } from 'vitest';
import type { NodeFaultCommand } from '#protocol/faults.ts';
import type { NodeWithRole } from '#core/shared/faults/fault-rules.ts';
import type { FaultContext } from './cluster-fault-site.ts';
import { MessageInjector } from './message-injector.ts';

test('a fault on all peers also applies to peers that join later, and is removed from them', async () => {
  const nodes: NodeWithRole[] = [
    { node: 'master', role: 'master' },
    { node: 'worker-1', role: 'worker' },
  ];
  const orders: string[] = [];
  const sendFaultCommand = (node: string, order: NodeFaultCommand) => {
    const peers = order.do === 'set' ? order.rules.map(({ peer, direction }) => `${direction} ${peer}`) : [];
    orders.push([node, order.do, ...peers].join(' '));
    return Promise.resolve({ rules: [], past: [], heard: [], pings: [], syncsMs: [] });
  };
  const world = {
    session: { sendFaultCommand },
    journal: { snapshot: () => ({ nodes }) },
    clock: { nowMs: () => 0, monotonicMs: () => 0 },
    nodes: [...nodes],
  } as unknown as FaultContext;
  const spec = { kind: 'link', from: ['worker-1'], to: 'all', bothWays: false, delayMs: 100, forMs: 60_000 } as const;
  const injector = new MessageInjector('link-1', { ...spec, from: ['master'] }, world);
  await injector.apply(60_000);
  nodes.push({ node: 'datanode-1', role: 'datanode' }, { node: 'worker-2', role: 'worker' });
  await injector.renew('worker-2', 60_000);
  await injector.renew('worker-1', 60_000);
  await injector.lift();
  expect(orders).toEqual(['master set out worker-1', 'master set out worker-2', 'master heal']);
});
