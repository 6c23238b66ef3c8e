import { mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { expect, test } from 'vitest';
import { composeReport, CrashReports } from './crash-reports.ts';

const around = { version: '1.2.3', platform: 'linux x64', electron: '45.0.0', nowMs: 0 };

test('a report names what crashed, and redacts the user name and home folder', () => {
  const detail = 'Error: x\n    at /home/ada/orrery/out/main/index.js:1 (data of ada)';
  const report = composeReport({ what: 'the panel', detail }, around, '/home/ada', 'ada');
  expect(report).toContain('Orrery 1.2.3, Electron 45.0.0, linux x64');
  expect(report).toContain('1970-01-01T00:00:00.000Z: the panel ended unexpectedly');
  expect(report).toContain('Error: x\n    at ~/orrery/out/main/index.js:1 (data of ~)');
  expect(report).not.toContain('ada');
});

test('shows only the newest report, once, and keeps the last ten', () => {
  const reports = new CrashReports(mkdtempSync(path.join(os.tmpdir(), 'orrery-crash-')));
  expect(reports.takeUnseen()).toBeNull();
  for (let n = 0; n < 12; n += 1) reports.write(`report ${n}`, n * 1_000, true);
  const file = reports.takeUnseen();
  expect(readFileSync(file ?? '', 'utf8')).toBe('report 11');
  expect(reports.takeUnseen()).toBeNull();
  const kept = readdirSync(reports.folder).sort();
  expect(kept).toHaveLength(10);
  expect(readFileSync(path.join(reports.folder, kept[0] ?? ''), 'utf8')).toBe('report 2');
});

test('an unwritable folder causes no error', () => {
  const file = path.join(mkdtempSync(path.join(os.tmpdir(), 'orrery-crash-')), 'file');
  writeFileSync(file, '');
  expect(() => new CrashReports(file).write('x', 0, true)).not.toThrow();
  expect(new CrashReports(file).takeUnseen()).toBeNull();
});

test('a non-fatal crash is saved but not shown', () => {
  const reports = new CrashReports(mkdtempSync(path.join(os.tmpdir(), 'orrery-crash-')));
  reports.write('the GPU process', 0, false);
  expect(reports.takeUnseen()).toBeNull();
  expect(readdirSync(reports.folder)).toHaveLength(1);
});
