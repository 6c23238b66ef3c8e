import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { secretsOf } from './project-secrets.ts';

test.each(['HOOK=whsec_file\n', '\uFEFFHOOK="whsec_file" # Stripe\r\nEMPTY=\r\n', "export HOOK='whsec_file'"])(
  'has the variables of the containers that can be inspected, and those of the file %j',
  async (text) => {
    const folder = mkdtempSync(path.join(os.tmpdir(), 'orrery-secrets-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    writeFileSync(path.join(folder, '.env'), text);
    const launchOf = async (node: string) => {
      if (node === 'gone') throw new Error('no such container');
      return { env: { HOOK: 'whsec_container' } };
    };
    const session = { containers: [{ node: 'api' }, { node: 'gone' }], stores: { launchOf }, project: { folder } };
    expect(await secretsOf(session as never)).toEqual(['whsec_container', 'whsec_file']);
  },
);
