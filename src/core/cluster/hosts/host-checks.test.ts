import { expect, test } from 'vitest';
import { findingInEnglish } from '../../shared/doctor/findings.ts';
import { hostChecks, type HostMeasurements } from './host-checks.ts';

const sound: HostMeasurements = {
  home: { version: '28.5.2', processor: 'x86_64', address: '10.0.0.1' },
  version: '28.5.2',
  processor: 'x86_64',
  system: 'Debian',
  isRootless: false,
  clockAheadMs: 0,
  clockErrorMs: 5,
  freeBytes: 100 * 1024 ** 3,
  ports: [],
  network: true,
  isDownInSwarm: false,
};

const wrongWith = (change: Partial<HostMeasurements>) =>
  hostChecks('lab2', { ...sound, ...change })
    .filter(({ ok }) => ok !== true)
    .map(({ id, fix }) => [id, fix && findingInEnglish(fix)]);

test('for a host that is down in the Swarm, suggests restarting Docker instead of opening a port', () => {
  const network = 'containers of the two machines do not reach each other';
  expect(wrongWith({})).toEqual([]);
  expect(wrongWith({ network, isDownInSwarm: true })).toEqual([
    ['network', 'Restart Docker on lab2 so that it rejoins the Swarm.'],
  ]);
  expect(wrongWith({ network })).toEqual([['network', expect.stringContaining('Open port 4789/udp')]]);
});

test('clock skew is reported only if it exceeds the measurement error', () => {
  expect(wrongWith({ clockAheadMs: -900, clockErrorMs: 450 })).toEqual([]);
  expect(wrongWith({ clockAheadMs: -900 })).toEqual([['clock', expect.stringContaining('timedatectl')]]);
});
