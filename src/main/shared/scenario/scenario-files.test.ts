import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { readScenarios } from './scenario-files.ts';

const folder = mkdtempSync(path.join(tmpdir(), 'orrery-scenario-'));
afterAll(() => rmSync(folder, { recursive: true }));

test.each([
  ['UTF-8', Buffer.from('name: café €')],
  ['UTF-8 with a byte order mark', Buffer.from('\uFEFFname: café €')],
  ['UTF-16, as PowerShell writes it', Buffer.from('\uFEFFname: café €', 'utf16le')],
  ['Windows-1252', Buffer.from('name: café \x80', 'latin1')],
])('reads a file in %s', (_, bytes) => {
  const file = path.join(folder, 'a.yaml');
  writeFileSync(file, bytes);
  expect(readScenarios([file])[0]?.scenario.name).toBe('café €');
});
