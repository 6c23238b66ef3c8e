/** Finds out what a command of `--app` needs of this machine. Only for Linux. */
import { existsSync, readdirSync, readFileSync, realpathSync, statSync } from 'node:fs';
import path from 'node:path';
import { isWithin } from '#core/compose/project/update.ts';
import type { HostApp, HostFacts } from '#core/compose/sandbox/copy/host-app.ts';
import { UNHIDDEN_NODE } from '../../../shared/engine/docker/docker-base.ts';
import { findLinuxNode } from '../../../shared/own-files.ts';

/** These lead to the host's processes, devices and daemons, or belong to Orrery's image. */
const SYSTEM_FOLDER = /^\/(?:proc|sys|dev|run|boot|lost\+found|orrery)(?:\/|$)/;
/** These separate the options of an overlay. */
const SEPARATOR = /[,:]/;

/** The system's own sockets are left out, because the C library tries some of them for every lookup. */
const DATABASE_SOCKET = /\/(?:\.s\.PGSQL\.\d+|(?:mysql|maria|redis|valkey|mongo|memcache)[\w.-]*\.sock)$/;
const LISTENING = '0A';

function serversOfHost(): HostFacts['servers'] {
  const linesOf = (table: string): string[][] =>
    existsSync(`/proc/net/${table}`)
      ? readFileSync(`/proc/net/${table}`, 'utf8')
          .split('\n')
          .map((line) => line.trim().split(/\s+/))
      : [];
  const ports = ['tcp', 'tcp6']
    .flatMap(linesOf)
    .flatMap(([, address = '', , state]) => (state === LISTENING ? Number.parseInt(address.slice(-4), 16) : []));
  const sockets = linesOf('unix').flatMap(({ 7: socket = '' }) =>
    DATABASE_SOCKET.test(socket) ? socket.replace(/^\/var\/run\//, '/run/') : [],
  );
  return [...new Set([...ports, ...sockets])];
}

export function hostFactsOf({ folder, env }: HostApp, image: string): HostFacts {
  const isFolder = (entry: string): boolean => existsSync(entry) && statSync(entry).isDirectory();
  const topFolders = readdirSync('/')
    .map((name) => `/${name}`)
    .flatMap((entry) =>
      isFolder(entry) && ![entry, realpathSync(entry)].some((form) => SYSTEM_FOLDER.test(form))
        ? [[entry, realpathSync(entry)] as const]
        : [],
    );
  // A package has no Node of its own: Electron cannot run as Node there. Its image is built on the base that it ships.
  const node = findLinuxNode() ?? UNHIDDEN_NODE;
  const needed = [folder, node, env['HOME'] ?? '', ...(env['PATH'] ?? '').split(path.delimiter)]
    .flatMap((entry) => (path.isAbsolute(entry) && existsSync(entry) ? realpathSync(entry) : []))
    .concat(
      topFolders.flatMap(([topFolder, real]) => (/^\/(?:usr|etc|opt|var|tmp|home)$/.test(topFolder) ? real : [])),
    );
  const mountPoints = readFileSync('/proc/self/mounts', 'utf8')
    .split('\n')
    .map((line) =>
      (line.split(' ')[1] ?? '').replaceAll(/\\(\d{3})/g, (_, octal: string) =>
        String.fromCodePoint(Number.parseInt(octal, 8)),
      ),
    )
    .filter((entry) => entry !== '' && !SYSTEM_FOLDER.test(entry) && !SEPARATOR.test(entry) && isFolder(entry));
  return {
    image,
    node,
    user: `${process.getuid?.()}:${process.getgid?.()}`,
    topFolders: Object.fromEntries(topFolders),
    servers: serversOfHost(),
    fileSystems: [
      ...new Set(['/', ...mountPoints.filter((point) => needed.some((neededFolder) => isWithin(neededFolder, point)))]),
    ],
  };
}
