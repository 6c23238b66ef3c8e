import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { readHosts, writeHosts } from './host-file.ts';

test("reads the host list of an earlier release, and rejects a later release's with format-unknown", () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'orrery-hosts-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = path.join(folder, 'hosts.json');
  const hosts = [{ name: 'lab2', docker: 'tcp://10.0.0.2:2376', address: '10.0.0.2', hasJoined: true }];
  writeFileSync(file, JSON.stringify({ isOwnSwarm: true, hosts }));
  expect(readHosts(file)).toEqual({ isOwnSwarm: true, hosts });
  writeHosts(file, { isOwnSwarm: false, hosts });
  expect(readHosts(file)).toMatchObject({ isOwnSwarm: false, hosts });
  writeFileSync(file, JSON.stringify({ version: 4, machines: [] }));
  expect(() => readHosts(file)).toThrow(expect.objectContaining({ code: 'format-unknown' }));
});
