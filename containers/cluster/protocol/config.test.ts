import { describe, expect, test } from 'vitest';
import { readEnvironment } from './config.ts';

const good = { ORRERY_CLUSTER: 'c', ORRERY_NODE: 'worker-1', ORRERY_ROLE: 'worker', ORRERY_SECRET: '0123456789abcdef' };

describe('the environment of a node', () => {
  test('has defaults, and numeric variables are parsed', () => {
    const given = { ORRERY_PORT_LINES: '0', ORRERY_CONCURRENCY: '1e3', ORRERY_MASTER: 'master:7400' };
    expect(readEnvironment({ ...good, ...given })).toMatchObject({
      ...good,
      ORRERY_HOST: '127.0.0.1',
      ORRERY_PORT_HTTP: 5_000,
      ORRERY_PORT_LINES: 0,
      ORRERY_PORT_SALAD: undefined,
      ORRERY_CONCURRENCY: 1_000,
      ORRERY_MASTER: 'master:7400',
      ORRERY_HEADNODE: undefined,
      ORRERY_STORE_MODE: 'linearizable',
    });
  });

  test('treats an empty number as unset, because Compose passes unset variables as empty', () => {
    const given = { ORRERY_PORT_HTTP: '', ORRERY_REREPLICATION_DELAY_MS: ' ' };
    expect(readEnvironment({ ...good, ...given })).toMatchObject({
      ORRERY_PORT_HTTP: 5_000,
      ORRERY_REREPLICATION_DELAY_MS: 5_000,
    });
  });

  test.each([
    ['ORRERY_CLUSTER', undefined, 'is missing'],
    ['ORRERY_SECRET', 'short', 'must have at least 16 characters'],
    ['ORRERY_ROLE', 'boss', 'must be one of master, worker, headnode, datanode'],
    ['ORRERY_PORT_HTTP', '70000', 'must be from 0 to 65535'],
    ['ORRERY_HEARTBEAT_INTERVAL_MS', '49', 'must be from 50 to 60000'],
    ['ORRERY_SHARDS', '1.5', 'must be a whole number'],
    ['ORRERY_SHARDS', 'x', 'must be a whole number'],
    ['ORRERY_MASTER', 'nowhere', 'must be host:port'],
    ['ORRERY_HOST_GATEWAY', '', 'must have at least 1 characters'],
    ['ORRERY_STORE_MODE', 'sometimes', 'must be one of linearizable, eventual'],
    ['ORRERY_WEATHER_FORECAST_URL', 'ftp://x', 'must be like https://host/path'],
  ])('%s set to %s is rejected with an error that names the variable', (name, value, reason) => {
    expect(() => readEnvironment({ ...good, [name]: value })).toThrow(
      expect.objectContaining({ code: 'bad-config', details: { reason: `${name} ${reason}` } }),
    );
  });
});
