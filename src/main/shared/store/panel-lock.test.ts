import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { takePanelLock } from './panel-lock.ts';

test('an unwritable lock file fails with home-unwritable', () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'orrery-lock-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  // Put a folder at the file's path, so that even root cannot write the file.
  mkdirSync(path.join(folder, 'panel.lock.pid'));
  expect(() => takePanelLock(path.join(folder, 'panel.lock'), 1)).toThrow(
    expect.objectContaining({ code: 'home-unwritable' }),
  );
});
