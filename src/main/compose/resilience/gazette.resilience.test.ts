/** Reading the logs of real containers. */
import { globSync, readFileSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, onTestFinished, test } from 'vitest';
import { resilienceStart, type ResilienceState } from '#contract/resilience-schema.ts';
import { findingsOf } from '#core/compose/resilience/result/findings.ts';
import { docker } from '../tap/tapped-project.testing.ts';
import { openWeakProject, RUN_LIMIT_MS } from './weak-project.testing.ts';

test('an exit leads to the user’s own file, and its log text reaches no file', { timeout: RUN_LIMIT_MS }, async () => {
  const gazette = await openWeakProject('gazette');
  const { client, home, name } = gazette;
  onTestFinished(async () => {
    await gazette.close();
    await docker('image', 'rm', `${name}-editor`).catch(() => undefined);
  }, RUN_LIMIT_MS);
  await client.call(
    'resilience.start',
    resilienceStart.parse({ faults: ['refused'], requests: [], isTemporary: true }),
  );
  let state: ResilienceState | null = null;
  for await (state of client.stream('resilience.follow', undefined, new AbortController().signal))
    if (state?.progress === null) break;

  const shown = (state?.report ? findingsOf(state.report) : []).map(({ weaknesses, log, logNotes }) => [
    weaknesses[0]?.edge.from,
    [...log.map(({ source, key }) => `${source} ${state?.run?.outputs[key]}`), ...logNotes],
  ]);
  const line = `${path.join(realpathSync(home), name, 'gazette.mjs')}:5 Error: ECONN`;
  const logged = [expect.stringContaining(line)];
  expect(Object.fromEntries(shown)).toEqual({ editor: logged, mute: [] });
  expect(JSON.stringify(shown)).toContain('open-sesame');

  const stored = globSync('panel/{*,resilience/*}', { cwd: home, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => readFileSync(path.join(entry.parentPath, entry.name)))
    .map((bytes) => (bytes[0] === 0x1f ? gunzipSync(bytes) : bytes));
  // The recording and the stored report.
  expect(stored.filter((bytes) => bytes.includes('gazette.mjs:5')).length).toBeGreaterThanOrEqual(2);
  expect(stored.filter((bytes) => bytes.includes('open-sesame'))).toEqual([]);
});
