/** The scripts of `--reproduce`, run as a user would: on the project itself, before and after its fix. */
import { execFile } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { dockerTestEngine } from '../../../shared/engine/docker/docker-engine.testing.ts';
import { RUN_LIMIT_MS } from '../../resilience/weak-project.testing.ts';
import { openMarket } from './market.testing.ts';

test(
  'a script fails while its bug exists, and passes after the fix',
  { tags: ['postgres', 'curl', 'jq'], timeout: RUN_LIMIT_MS },
  async () => {
    const market = openMarket('script-smoke.mjs');
    const folder = path.join(market.home, 'scripts');
    await market.test('--faults', 'cut,twice', '--arrival-timeout', '1s', '--reproduce', folder);
    const scripts = readdirSync(folder).map((name) => path.join(folder, name));
    expect(scripts.map((one) => path.basename(one).replace(/-\w+\.sh$/, ''))).toEqual(['lost-work', 'race']);
    expect(scripts.map((one) => readFileSync(one, 'utf8')).join()).not.toContain('sesame');

    const docker = await dockerTestEngine();
    onTestFinished(() => docker.end());
    const env = { ...process.env, ORRERY_IMAGE: docker.image, SECRET_1: 'Bearer sesame', PGPASSWORD: 'test' };
    const shell = (command: string): Promise<{ code: unknown; output: string }> =>
      new Promise((resolve) => {
        execFile('sh', ['-c', command], { cwd: market.folder, env }, (error, stdout, stderr) =>
          resolve({ code: error?.code ?? 0, output: stdout + stderr }),
        );
      });
    onTestFinished(() => shell('docker compose down -v -t 1').then(() => undefined));
    const onProject = (command: string) =>
      shell(`export URL_API_8000=http://$(docker compose port api 8000); ${command}`);
    for (const [fixed, code] of [
      ['', 1],
      ['1', 0],
    ]) {
      expect(await shell(`FIXED=${fixed} docker compose up -d --wait -t 1`)).toMatchObject({ code: 0 });
      await expect.poll(() => onProject('curl -s "$URL_API_8000"')).toMatchObject({ code: 0 });
      for (const script of scripts) {
        const { output, ...end } = await onProject(`"${script}" --yes`);
        expect(end, output).toEqual({ code });
      }
    }
    expect(await onProject(`echo n | "${scripts[0]}"`)).toEqual({
      code: 2,
      output: expect.stringContaining('not confirmed'),
    });
  },
);
