import type { ExportedCluster } from './exported-cluster.ts';

/** A sample cluster for testing the export formats. */
export const testCluster = (change: Partial<ExportedCluster> = {}): ExportedCluster => ({
  name: 'lab',
  image: 'orrery:0123456789ab',
  secret: 'a secret of some length',
  workers: 2,
  datanodes: 3,
  coursePorts: [],
  cpuSupport: { cpus: 8, cpuQuota: true },
  settings: { ORRERY_SHARDS: '8' },
  postgres: null,
  ...change,
});
