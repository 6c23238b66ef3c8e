/** Downloads Electron from a local mirror: over a flaky connection, after a pause, and through a proxy. */
import { createHash } from 'node:crypto';
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type Server } from 'node:http';
import { connect, type AddressInfo, type Socket } from 'node:net';
import os from 'node:os';
import path from 'node:path';
import { crc32 } from 'node:zlib';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { electronPath, fetchElectron } from './electron-binary.mjs';

const { version } = JSON.parse(readFileSync('node_modules/electron/package.json', 'utf8')) as { version: string };
const FILE = `electron-v${version}-${process.platform}-${process.arch}.zip`;
const ARCHIVE = archiveOf({ electron: Buffer.alloc(300_000, 'electron'), version: Buffer.from(version) });

/** Builds an uncompressed zip archive. */
function archiveOf(files: Record<string, Buffer>): Buffer {
  const parts: Buffer[] = [];
  const directory: Buffer[] = [];
  for (const [name, content] of Object.entries(files)) {
    const common = Buffer.alloc(26);
    common.writeUInt16LE(20, 0);
    common.writeUInt32LE(crc32(content), 10);
    common.writeUInt32LE(content.length, 14);
    common.writeUInt32LE(content.length, 18);
    common.writeUInt16LE(name.length, 22);
    const place = Buffer.alloc(14);
    place.writeUInt32LE(Buffer.concat(parts).length, 10);
    directory.push(Buffer.from('PK\x01\x02\x14\x00', 'latin1'), common, place, Buffer.from(name));
    parts.push(Buffer.from('PK\x03\x04', 'latin1'), common, Buffer.from(name), content);
  }
  const end = Buffer.alloc(22);
  end.write('PK\x05\x06', 'latin1');
  end.writeUInt16LE(Object.keys(files).length, 8);
  end.writeUInt16LE(Object.keys(files).length, 10);
  end.writeUInt32LE(Buffer.concat(directory).length, 12);
  end.writeUInt32LE(Buffer.concat(parts).length, 16);
  return Buffer.concat([...parts, ...directory, end]);
}

let folder = '';
let modules = '';
let asked: string[] = [];
let mirror: Server;
/** Bytes that each connection delivers before it drops. */
let bytesEach = Infinity;
/** Whether the mirror sends Content-Length. */
let isSized = true;
/** Number of connections to serve; later ones are refused. */
let connections = Infinity;

beforeEach(async () => {
  folder = mkdtempSync(path.join(os.tmpdir(), 'orrery-download-'));
  modules = path.join(folder, 'node_modules');
  cpSync('node_modules/electron', path.join(modules, 'electron'), {
    recursive: true,
    filter: (file) => !/electron\/(dist|path\.txt|electron\.d\.ts)/.test(file),
  });
  for (const scope of ['@electron', '@electron-internal'])
    symlinkSync(path.resolve('node_modules', scope), path.join(modules, scope));
  const sum = createHash('sha256').update(ARCHIVE).digest('hex');
  writeFileSync(path.join(modules, 'electron/checksums.json'), JSON.stringify({ [FILE]: sum }));
  [asked, bytesEach, connections, isSized] = [[], Infinity, Infinity, true];
  mirror = createServer((request, response) => {
    const from = Number(/bytes=(\d+)-/.exec(request.headers.range ?? '')?.[1] ?? 0);
    asked.push(`${request.url} ${from}`);
    if (asked.length > connections) return void request.socket.destroy();
    response.writeHead(from === 0 ? 200 : 206, isSized ? { 'Content-Length': ARCHIVE.length - from } : {});
    const part = ARCHIVE.subarray(from, from + bytesEach);
    if (from + part.length === ARCHIVE.length) response.end(part);
    else response.write(part, () => setImmediate(() => request.socket.destroy()));
  });
  await new Promise<void>((resolve) => mirror.listen(0, '127.0.0.1', resolve));
  vi.stubEnv('ELECTRON_MIRROR', `http://127.0.0.1:${portOf(mirror)}/`);
});
afterEach(() => {
  vi.unstubAllEnvs();
  mirror.close();
  rmSync(folder, { recursive: true });
});

const portOf = (server: Server): number => (server.address() as AddressInfo).port;

function expectInstalled(): void {
  const executable = electronPath(modules);
  expect(executable).toBe(path.join(modules, 'electron/dist/electron'));
  expect(readFileSync(executable ?? '').length).toBe(300_000);
  // The archive itself is not kept.
  expect(existsSync(path.join(modules, '.cache/orrery/electron'))).toBe(false);
}

test('the download resumes after each dropped connection', async () => {
  bytesEach = 120_000;
  expect(await fetchElectron(modules)).toBeNull();
  expectInstalled();
  const offsets = asked.map((one) => Number(one.split(' ')[1]));
  expect(offsets.length).toBeGreaterThan(2);
  expect(offsets).toEqual(offsets.toSorted((a, b) => a - b));
});

test('the download works without Content-Length', async () => {
  isSized = false;
  expect(await fetchElectron(modules)).toBeNull();
  expectInstalled();
});

test('a failed download reports the reason, and the next attempt resumes it', async () => {
  [bytesEach, connections] = [120_000, 1];
  expect(await fetchElectron(modules)).toMatch(/^127\.0\.0\.1:\d+ does not answer \(\w+.*HTTPS_PROXY/);
  expect(electronPath(modules)).toBeNull();
  [asked, bytesEach, connections] = [[], Infinity, Infinity];
  expect(await fetchElectron(modules)).toBeNull();
  expectInstalled();
  expect(asked).toEqual([expect.stringMatching(/ [1-9]\d+$/)]);
});

test('a blocked unzipper is named before any download, and no proxy is blamed', async () => {
  vi.stubEnv('NODE_OPTIONS', '--no-addons');
  const reason = await fetchElectron(modules, 'win32');
  expect(reason).toMatch(/^its unzipper cannot be loaded; Smart App Control/);
  expect(reason).not.toMatch(/proxy/i);
  expect(asked).toEqual([]);
});

test('the download uses a proxy when only the proxy can reach the mirror', async () => {
  const proxy = createServer();
  const tunnels: string[] = [];
  proxy.on('connect', (request: IncomingMessage, client: Socket) => {
    tunnels.push(request.url ?? '');
    const server = connect(portOf(mirror), '127.0.0.1', () => client.write('HTTP/1.1 200 OK\r\n\r\n'));
    server.pipe(client).pipe(server);
    for (const socket of [server, client]) socket.on('error', () => socket.destroy());
  });
  await new Promise<void>((resolve) => proxy.listen(0, '127.0.0.1', resolve));
  vi.stubEnv('HTTP_PROXY', `http://127.0.0.1:${portOf(proxy)}`);
  vi.stubEnv('NO_PROXY', '');
  vi.stubEnv('no_proxy', '');
  vi.stubEnv('ELECTRON_MIRROR', 'http://mirror.test/');
  expect(await fetchElectron(modules)).toBeNull();
  expectInstalled();
  expect(tunnels).toEqual(['mirror.test:80']);
  proxy.close();
});
