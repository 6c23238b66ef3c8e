import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { parseEnv } from 'node:util';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { fakePorts, RunningCommand } from '../../app/command-line/command-line.testing.ts';

let folder = '';
beforeEach(() => void (folder = mkdtempSync(path.join(tmpdir(), 'orrery-export-'))));
afterEach(() => rmSync(folder, { recursive: true }));

const run = (...args: string[]) => new RunningCommand(['export', ...args, '--out', folder], fakePorts(folder)).ended;
const read = (name: string): string => readFileSync(path.join(folder, name), 'utf8');

describe.each([
  ['compose', 'compose.yaml', '.env', /^ORRERY_(SECRET|POSTGRES_PASSWORD)=.{32,}$/gm],
  ['kubernetes', 'orrery.yaml', 'orrery.yaml', /^ {2}(secret|password): .{32,}$/gm],
])('%s', (format, file, secretFile, secrets) => {
  const secretsNow = (): string[] => read(secretFile).match(secrets) ?? [];

  test.each([
    ['as it was written', (text: string) => text],
    ['with a byte order mark and CRLF', (text: string) => `\uFEFF${text.replaceAll('\n', '\r\n')}`],
    ['in UTF-16', (text: string) => Buffer.from(`\uFEFF${text}`, 'utf16le')],
  ])('exporting again keeps the secret and the password of a file %s', async (_, rewrite) => {
    await run(format, '--postgres');
    const first = secretsNow();
    expect(first).toHaveLength(2);
    writeFileSync(path.join(folder, secretFile), rewrite(read(secretFile)));
    expect(await run(format, '--postgres', '--workers', '4', '--force')).toMatchObject({ code: 0, err: '' });
    expect(secretsNow()).toEqual(first);
  });

  test('a file without a secret is replaced, with a new one', async () => {
    await run(format);
    const first = secretsNow();
    writeFileSync(path.join(folder, secretFile), 'a: [*unknown\n---\nb: *unknown');
    expect(await run(format, '--force')).toMatchObject({ code: 0, err: expect.stringMatching(/^warning: no secret/) });
    expect(secretsNow()).toHaveLength(1);
    expect(secretsNow()).not.toEqual(first);
  });

  test('removing several datanodes at once gives a warning', async () => {
    await run(format, '--datanodes', '7');
    expect(await run(format, '--datanodes', '6', '--force')).toMatchObject({ code: 0, err: '' });
    expect(await run(format, '--datanodes', '3', '--force')).toMatchObject({
      code: 0,
      err: expect.stringMatching(/^warning: .* 3 datanodes.* had 6.*one at a time/),
    });
  });

  test("--image replaces every use of Orrery's image", async () => {
    await run(format, '--postgres', '--image', 'registry.example.com/lab/orrery:1');
    expect(new Set(read(file).match(/(?<=image: ).*/g))).toEqual(
      new Set(['registry.example.com/lab/orrery:1', 'postgres:17']),
    );
    expect(read(file)).not.toContain('--image');
  });

  test("--postgres with a URL adds the mirror, but no server; the URL is with the export's secret", async () => {
    await run(format, '--postgres', 'postgres://me:pa$$word@db.example.com/weather');
    expect(read(file)).toContain('- mirror');
    expect(read(file)).not.toContain('postgres:17');
    expect(read(secretFile).match(/me:pa\$\$word@/g)).toHaveLength(1);
  });
});

test('a quote in the URL does not end its value in .env', async () => {
  await run('compose', '--postgres', "postgres://me:it's@db/weather");
  expect(parseEnv(read('.env'))['ORRERY_MIRROR_URL']).toBe('postgres://me:it%27s@db/weather');
});

test('the manifests say how to load the image and forward the chosen course ports', async () => {
  await run('kubernetes');
  expect(read('orrery.yaml')).toMatch(
    /minikube image load[^]*service\/master 5000:5000 8000:8000 8001:8001 5001:5001\n/,
  );
  await run('kubernetes', '--course-ports', 'sockets', '--force');
  expect(read('orrery.yaml')).toMatch(/service\/master 5200:5000\n.*service\/headnode 5100:5080 5000:5000\n/);
});

test.each([
  ['--image', 'two words'],
  ['--image', ''],
  ['--postgres', 'mysql://db'],
])('%s "%s" is rejected', async (flag, value) => {
  expect(await run('kubernetes', flag, value)).toMatchObject({ code: 2, err: expect.stringMatching(/use a .* like/) });
});
