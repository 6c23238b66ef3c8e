/** For tests: a project that keeps data in every way that Compose allows, and writes it only on request. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { createPanel, type Panel } from '../../../app/panel/panel.ts';
import type { Client } from '#contract/contract.ts';
import { localClient } from '../../../shared/command-line/panel-client.ts';
import { shareCache } from '../../../shared/engine/shared-cache.testing.ts';
import { docker } from '../../tap/tapped-project.testing.ts';

/** `/layer` is in the container itself. */
export const PLACES = ['/named', '/external', '/anonymous', '/layer', '/folder', '/source', '/file.db'];

/** GET describes the places, with `?exact` also by their change times. POST appends its path to each. */
const APP = `
import fs from 'node:fs';
import http from 'node:http';
const describe = (file, isExact) => {
  const { mode, uid, mtimeMs, ctimeMs } = fs.lstatSync(file);
  if (fs.lstatSync(file).isDirectory()) return fs.readdirSync(file).flatMap((name) => describe(file + '/' + name, isExact));
  return [[file, mode, uid, Math.floor(mtimeMs / 1000), isExact ? ctimeMs : '', fs.readFileSync(file, 'utf8')].join(' ')];
};
const places = process.argv.slice(2);
process.on('SIGTERM', () => process.exit());
http.createServer(async (request, response) => {
  const { pathname, search } = new URL(request.url, 'http://app');
  if (pathname === '/greeting') return response.end('hello ' + process.env.GREETING);
  if (pathname === '/exit') process.exit(1);
  if (pathname === '/call') return response.end(await fetch('http://' + search.slice(1)).then((one) => one.text(), () => 'refused'));
  for (const place of request.method === 'POST' ? places : []) {
    if (place === '/layer') fs.mkdirSync(place, { recursive: true });
    fs.appendFileSync(place.endsWith('.db') ? place : place + '/data', pathname);
  }
  response.end(places.filter(fs.existsSync).flatMap((place) => describe(place, search === '?exact')).join('\\n'));
}).listen(8000);
`;

const composeFile = (name: string, port: number, subnet: string): string => `
x-node: &node { image: '\${ORRERY_IMAGE}', user: '0' }
services:
  seed:
    <<: *node
    command: [-e, 'fs.appendFileSync("/named/seeds", "seeded")']
    volumes: ['named:/named']
  app:
    <<: *node
    container_name: ${name}-app
    command: [/source/app.mjs, ${PLACES.join(', ')}]
    environment: { GREETING: '\${COPY_TEST_GREETING:-$$default}' }
    restart: always
    ports: ['127.0.0.1:${port}:8000']
    volumes: ['named:/named', 'external:/external', /anonymous, './folder:/folder', './source:/source', './file.db:/file.db']
    networks: { fixed: { ipv4_address: ${subnet}.10 }, shared: {} }
    depends_on: { seed: { condition: service_completed_successfully }, reader: { condition: service_started } }
  reader:
    <<: *node
    command: [/project/source/app.mjs, /project/folder]
    volumes: ['.:/project:ro']
    networks: [default, fixed]
volumes: { named: {}, external: { external: true, name: ${name}-external } }
networks:
  fixed: { ipam: { config: [{ subnet: ${subnet}.0/24 }] } }
  shared: { external: true, name: ${name}-shared }
`;

export class Layouts {
  readonly root = mkdtempSync(path.join(os.tmpdir(), 'orrery-layouts-'));
  readonly name = `layouts${this.root.slice(-6).toLowerCase()}`;
  readonly folder = path.join(this.root, this.name);
  readonly request = { project: { path: this.folder } };
  readonly #port: number;
  #homes = 0;

  constructor(port: number) {
    this.#port = port;
    for (const folder of ['folder', 'source']) mkdirSync(path.join(this.folder, folder), { recursive: true });
    this.write('source/app.mjs', APP);
    this.write('file.db', '');
    this.write('compose.yaml', composeFile(this.name, this.#port, `10.213.${port % 251}`));
  }

  write(file: string, text: string): void {
    writeFileSync(path.join(this.folder, file), text);
  }

  async createExternals(): Promise<void> {
    await docker('volume', 'create', `${this.name}-external`);
    await docker('network', 'create', `${this.name}-shared`);
  }

  newHome(): string {
    const home = path.join(this.root, `home-${(this.#homes += 1)}`);
    shareCache(home);
    return home;
  }

  async openPanel(home = this.newHome()): Promise<{ panel: Panel; client: Client }> {
    const panel = await createPanel({ home, host: 'web' });
    return { panel, client: localClient(panel.handlers) };
  }

  /** Resolves with `down` if nothing responds. */
  send(method: 'GET' | 'POST', url: string, port = this.#port): Promise<string> {
    return fetch(`http://127.0.0.1:${port}${url}`, { method, headers: { connection: 'close' } })
      .then((response) => response.text())
      .catch(() => 'down');
  }

  /** Sends to the copy that this client has open. */
  async sendToCopy(client: Client, method: 'GET' | 'POST', url: string): Promise<string> {
    const { nodes } = await client.call('cluster.picture', undefined);
    return this.send(method, url, nodes.flatMap(({ service }) => service?.ports ?? [])[0]?.host ?? 1);
  }

  /** Where the original's containers are in their networks. */
  addresses(): Promise<string> {
    const format = '{{range .NetworkSettings.Networks}}{{.IPAddress}} {{.Aliases}} {{end}}';
    return docker('inspect', '--format', format, `${this.name}-app`, `${this.name}-reader-1`);
  }

  /** The original's containers, with their ids and states. */
  async containers(): Promise<string[]> {
    const filter = `label=com.docker.compose.project=${this.name}`;
    return (await docker('ps', '--all', '--filter', filter, '--format', '{{.Names}} {{.State}} {{.ID}}'))
      .split('\n')
      .sort();
  }

  /** The containers, volumes, images and networks of copies. */
  async leftovers(): Promise<string> {
    const filter = ['--quiet', '--filter', `label=dev.orrery.copy.original=${this.name}`];
    const lists = [['ps', '--all'], ['volume', 'ls'], ['images'], ['network', 'ls']];
    return (await Promise.all(lists.map((list) => docker(...list, ...filter)))).join('');
  }

  async remove(): Promise<void> {
    await docker('compose', '--project-name', this.name, 'down', '--volumes', '--timeout', '0');
    await docker('volume', 'rm', '--force', `${this.name}-external`);
    await docker('network', 'rm', `${this.name}-shared`);
    rmSync(this.root, { recursive: true, force: true });
  }
}
