/**
 * Makes a service of the copy from each command of `--app`. Its container has the host's own programs and files, through
 * overlays that keep every change. Pure.
 */
import type { HostAppJob } from '#protocol/host-app.ts';
import { isWithin } from '../../project/update.ts';
import type { DataMount } from '../../../shared/services/original.ts';
import { networksOf } from './networks.ts';
import { copyPorts } from './ports.ts';
import { isStorePort } from './refusals.ts';
import type { CopiedService } from './services.ts';

/** The first command listens on `port`. */
export type HostApp = { commands: string[]; port: number; folder: string; env: Record<string, string> };

/** Null unless the user has typed a port. */
export function portOf(typed: string): number | null {
  const port = /^\d+$/.test(typed.trim()) ? Number(typed) : 0;
  return port >= 1 && port <= 65_535 ? port : null;
}

export type HostFacts = {
  /** Orrery's image, for its launcher, and the Node.js that runs it. */
  image: string;
  node: string;
  user: string;
  /** Each entry of `/` that is no part of the running system, with the folder to which it leads. */
  topFolders: Record<string, string>;
  /** The mount points of the file systems that the commands need, `/` first. */
  fileSystems: string[];
  /** The ports on which its programs listen, and the sockets of its databases. */
  servers: (number | string)[];
};

/** These name the terminal's session, or sockets that the copy lacks. */
const SESSION_VARIABLE = /^(?:_|PWD|OLDPWD|SHLVL|HOSTNAME|SSH_AUTH_SOCK|DBUS_\w+|XDG_RUNTIME_DIR|BASH_FUNC_.*)$/;

export function hostServicesOf(
  { commands, port, folder, env }: HostApp,
  { image, node, user, servers }: HostFacts,
  projectServices: readonly CopiedService[],
  isAsRunning: boolean,
): CopiedService[] {
  const stem = projectServices.some(({ name }) => /^app(?:-\d+)?$/.test(name)) ? 'host-app' : 'app';
  const published = copyPorts('', projectServices, isAsRunning).flatMap(({ original, service, target }) =>
    original === null ? [] : { listen: original, host: service, port: target, isAwaited: isStorePort(target) },
  );
  const routes = [...new Map(published.map((route) => [route.listen, route])).values()];
  const unreachable = servers.filter((server) => server !== port && routes.every(({ listen }) => listen !== server));
  // No overlay covers /run, so a socket's folder there must be made.
  const tmpfs = [...new Set(servers.flatMap((server) => /^\/run\/[^/]+(?=\/[^/]+$)/.exec(String(server)) ?? []))];
  const networks = projectServices.flatMap(({ model }) => (model.network_mode ? [] : Object.keys(networksOf(model))));
  const isChecked = ({ model: { healthcheck }, containers: [first] }: CopiedService): boolean =>
    !healthcheck?.disable && (healthcheck?.test ?? first?.healthTest ?? []).length > 1;
  return commands.map((command, index) => {
    const job: HostAppJob = {
      command: command.replaceAll('{port}', String(port)),
      port: index === 0 ? port : null,
      routes: index === 0 ? routes : [...routes, { listen: port, host: stem, port, isAwaited: false }],
      unreachable,
    };
    const variables = Object.entries(env).filter(([name]) => !SESSION_VARIABLE.test(name));
    const model = {
      image,
      entrypoint: [node, '/orrery/host-app'],
      command: [JSON.stringify(job)],
      user,
      working_dir: folder,
      ...(tmpfs.length > 0 && { tmpfs: tmpfs.map((target) => `${target}:mode=1777`) }),
      // Null unsets the image's own.
      environment: { NODE_ENV: null, ...Object.fromEntries(variables), PORT: String(port) },
      ports: index === 0 ? [{ target: port, published: String(port), host_ip: '127.0.0.1' }] : [],
      networks: Object.fromEntries((networks.length > 0 ? networks : ['default']).map((key) => [key, null])),
      depends_on: Object.fromEntries(
        projectServices.map((service) => [
          service.name,
          { condition: isChecked(service) ? 'service_healthy' : 'service_started' },
        ]),
      ),
    };
    const name = index === 0 ? stem : `${stem}-${index + 1}`;
    return { name, model, image, replicas: 1, containers: [], single: null, mounts: [], hostFolder: folder };
  });
}

export const overlayName = (copy: string, index: number): string => `${copy}-host-${index + 1}`;

/** Mounts the host's `folder` at `target`, from the overlay of its file system. */
export function hostMountOf(copy: string, { fileSystems }: HostFacts, folder: string, target = folder): DataMount {
  const [root = '/'] = fileSystems
    .filter((fileSystem) => isWithin(folder, fileSystem))
    .toSorted((a, b) => b.length - a.length);
  const subpath = folder.slice(root.length).replace(/^\//, '') || undefined;
  return { kind: 'volume', source: overlayName(copy, fileSystems.indexOf(root)), subpath, target, isWritable: true };
}

export function hostMountsOf(copy: string, facts: HostFacts): DataMount[] {
  const folders = new Map([
    ...facts.fileSystems.slice(1).map((fileSystem) => [fileSystem, fileSystem] as const),
    ...Object.entries(facts.topFolders),
  ]);
  return [...folders].map(([target, folder]) => hostMountOf(copy, facts, folder, target));
}

/** What has been written to each overlay. */
export const uppersOf = (copy: string, { fileSystems }: HostFacts): DataMount[] =>
  fileSystems.map((target, index) => ({
    kind: 'volume',
    source: `${overlayName(copy, index)}-upper`,
    target,
    isWritable: false,
  }));
