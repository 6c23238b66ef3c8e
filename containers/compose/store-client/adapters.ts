/** Loads an adapter on first use, so that a client holds only one database library in memory. */
import type { StoreSystem } from '../../shared/protocol/store-client.ts';
import type { StoreAdapter } from './adapter.ts';

const MODULES: Record<StoreSystem, () => Promise<{ adapter: StoreAdapter }>> = {
  redis: () => import('./redis.ts'),
  etcd: () => import('./etcd.ts'),
  postgres: () => import('./postgres.ts'),
  mongodb: () => import('./mongodb.ts'),
};

export const adapterOf = async (system: StoreSystem): Promise<StoreAdapter> => (await MODULES[system]()).adapter;
