/** An application on SQLite and files, with a suite that fails and a service that cannot be copied. */
import { readdirSync } from 'node:fs';
import path from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { freePort } from '#containers/shared/free-port.testing.ts';
import { RUN_LIMIT_MS } from '../../resilience/weak-project.testing.ts';
import { checksIn, fixedIn, openMarket } from './market.testing.ts';

const DEFECTS = ['POST /jars cut', 'POST /jars/*/spoons twice', 'DELETE /jars/* cut'];
const OPTIONS = { timeout: RUN_LIMIT_MS };

async function openPantry(profile: string) {
  const [apiPort, mailPort] = [String(await freePort()), String(await freePort())];
  vi.stubEnv('API_PORT', apiPort);
  vi.stubEnv('MAIL_PORT', mailPort);
  return { ...openMarket('smoke.mjs', profile, { hasTraffic: false, project: 'pantry' }), apiPort, mailPort };
}

test('in Compose: finds each defect, and clears its fix', OPTIONS, async () => {
  const pantry = await openPantry('api');
  const run = () => pantry.test('--faults', 'cut,twice');
  const report = await run();
  expect(checksIn(report, 'weak')).toEqual(DEFECTS);
  expect(report.notes.join('\n')).toMatch(/without browser[^]*ended with exit code 1/);
  // The suite's file is the only one that reaches the user's folder.
  expect(readdirSync(path.join(pantry.folder, 'data'))).toEqual(['list.txt']);
  vi.stubEnv('FIXED', '1');
  const retest = await run();
  expect(checksIn(retest, 'fine')).toEqual(expect.arrayContaining(['POST /jars cut', 'POST /jars/*/spoons twice']));
  expect([checksIn(retest, 'weak'), fixedIn(retest).size]).toEqual([[], DEFECTS.length]);
});

test('on the host: finds the same, and changes none of the user’s files', OPTIONS, async () => {
  const pantry = await openPantry('');
  vi.stubEnv('MAIL_URL', `http://127.0.0.1:${pantry.mailPort}`);
  const cwd = vi.spyOn(process, 'cwd').mockReturnValue(pantry.folder);
  onTestFinished(() => cwd.mockRestore());
  const command = `"${process.execPath}" api.mjs`;
  const report = await pantry.test('--app', command, '--app-port', pantry.apiPort, '--faults', 'cut,twice');
  expect(checksIn(report, 'weak')).toEqual(DEFECTS);
  expect(checksIn(report, 'fine')).toContain('POST /imports cut');
  expect(readdirSync(path.join(pantry.folder, 'data'))).toEqual(['list.txt']);
});
