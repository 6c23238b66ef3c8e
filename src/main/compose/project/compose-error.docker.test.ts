/** The advice for the ways in which the real Compose fails at a project's first opening. */
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import os from 'node:os';
import path from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { findComposeTool } from './compose-tool.ts';
import { copyExample } from './example-env.ts';

const compose = await findComposeTool();

function project(files: Record<string, string>, subfolder = '.') {
  const root = mkdtempSync(path.join(os.tmpdir(), 'orrery-advice-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const folder = path.join(root, subfolder);
  mkdirSync(folder, { recursive: true });
  for (const [name, text] of Object.entries(files)) writeFileSync(path.join(folder, name), text);
  return { root, run: (...args: string[]) => compose.run({ folder, files: [] }, args) };
}

test.each([
  ['env_file: .env', '.env.sample', '.'],
  ['env_file: ../.env', '../.env.example', 'docker'],
  ['ports: ["${SHOP_PORT}:${SHOP_PORT}"]', '.env.example', '.'],
  ['environment: { PORT: "${SHOP_PORT:?}" }', 'example.env', '.'],
])('a project with `%s` is valid once %s is copied', async (setting, example, subfolder) => {
  const service = { 'compose.yaml': `services:\n  web:\n    image: shop\n    ${setting}\n` };
  await expect(project(service, subfolder).run('config')).rejects.toMatchObject({ code: 'compose-failed' });
  const { root, run } = project({ ...service, [example]: 'SHOP_PORT=8000\n' }, subfolder);
  const file = path.join(root, '.env');
  const details = { file, example: path.basename(example) };
  await expect(run('config')).rejects.toMatchObject({ code: 'env-file-missing', details });
  copyExample(file);
  await run('config');
});

test('an existing file is never replaced by its example', () => {
  const { root } = project({ '.env': 'KEY=mine', '.env.example': 'KEY=' });
  copyExample(path.join(root, '.env'));
  expect(readFileSync(path.join(root, '.env'), 'utf8')).toBe('KEY=mine');
});

test('a registry that drops connections is not blamed on the project', async () => {
  await using registry = createServer((socket) => socket.resetAndDestroy()).listen(0, '127.0.0.1');
  await once(registry, 'listening');
  const image = `127.0.0.1:${(registry.address() as AddressInfo).port}/shop`;
  const { run } = project({ 'compose.yaml': `services: { web: { image: "${image}", command: "\${TUNING}" } }` });
  await expect(run('up', '-d')).rejects.toMatchObject({
    code: 'registry-unreachable',
    message: expect.not.stringContaining('TUNING'),
  });
});
