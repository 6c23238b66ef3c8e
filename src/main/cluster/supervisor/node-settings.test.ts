import { expect, test } from 'vitest';
import { nodeSettings } from './node-settings.ts';

test('the store mode comes from the panel’s environment, and a setting overrides it', () => {
  const environment = { ORRERY_STORE_MODE: 'eventual', ORRERY_SHARDS: '128', ORRERY_DATA: '/elsewhere' };
  expect(nodeSettings({}, environment)).toEqual({ ORRERY_STORE_MODE: 'eventual', ORRERY_SHARDS: '128' });
  const settings = { 'node.ORRERY_STORE_MODE': 'linearizable', theme: 'dark' };
  expect(nodeSettings(settings, environment)).toMatchObject({ ORRERY_STORE_MODE: 'linearizable' });
});

test('an invalid variable throws; only the invalid stored settings are skipped', () => {
  expect(() => nodeSettings({}, { ORRERY_STORE_MODE: 'sometimes' })).toThrow(
    expect.objectContaining({ code: 'bad-request', message: expect.stringContaining('ORRERY_STORE_MODE must be one') }),
  );
  const settings = { 'node.ORRERY_SHARDS': 16, 'node.ORRERY_REPLICAS': 'many', 'node.ORRERY_GONE': 1 };
  expect(nodeSettings(settings, {})).toEqual({ ORRERY_SHARDS: '16' });
});
