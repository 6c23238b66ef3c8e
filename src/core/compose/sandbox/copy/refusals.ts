/** Finds what a copy cannot isolate from the original or from the world. Pure. */
import { OrreryError } from '#protocol/errors.ts';
import { translator } from '../../../shared/texts.ts';
import type { DataMount } from '../../../shared/services/original.ts';
import { message, type ResilienceMessage } from '../../resilience/message.ts';
import type { ServiceModel } from './compose-model.ts';
import { isHarmlessDevice } from './layout.ts';
import { isUp, namesOf, type CopiedService, type Original } from './services.ts';
import { copyTexts } from './texts.ts';

/** The default ports of databases and brokers, also behind the poolers of hosting providers. */
const STORE_PORTS = new Set([
  1433, 1521, 2379, 3306, 3307, 4222, 5432, 5433, 5671, 5672, 5984, 6379, 6380, 6432, 6543, 7687, 9042, 9092, 9200,
  11211, 25060, 26257, 27017, 27018, 27019,
]);
const STORE_URL =
  /\b(?:postgres(?:ql)?|postgis|mysql2?|mariadb|mongodb|rediss?|valkeys?|amqps?|sqlserver|mssql)(?:\+\w+)?:\/\/(?:[^\s/]*@)?([^\s/?;]+)/gi;
const STORE_HOST_VARIABLE =
  /(^|_)(DB|DATABASE|PG|POSTGRES(QL|DB)?|(MY)?SQL|MARIADB|MONGO(DB)?|REDIS|VALKEY|RABBITMQ)_*(HOST(NAME)?|SERVER|ADDR(ESS)?)$/i;
/** A connection string of .NET, libpq or PDO has both of these. */
const HOST_SETTING = /\b(?:host|server|data source) *= *(?:tcp:)?(\w[\w.-]*)/gi;
const DATABASE_SETTING = /\b(?:database|dbname|initial catalog) *=/i;
/** A user's name and password are followed by `@`. */
const ADDRESS = /(?<![\w.-])([\w.-]+):(\d+)(?=$|[\s,;/)?"])/g;
const LOCAL_HOST = /^(localhost|127\.[\d.]+|0\.0\.0\.0|\[?::1?\]?)$/;
const ADVERTISED = /ADVERTISED?_\w*(?:LISTENERS|URLS|ADDRESS)$/i;
const DOCKER_HOST = /\.(?:docker|containers)\.internal$|^172\.17\.0\.1$/;
/** Where the host's daemons have their sockets, which a read-only mount does not protect. */
const SOCKET_FOLDER = /^(\/var)?\/run(\/(?!media\/|desktop\/|secrets\/)|$)|^\/+\.\/pipe\/|\.sock$/;
const SYSTEM_FOLDER = /^\/($|(proc|sys|dev|var\/lib\/(docker|containers))(\/|$))/;

export const isStorePort = (port: number): boolean => STORE_PORTS.has(port);

const english = translator<ResilienceMessage['text']>(copyTexts, 'en');

export function sandboxRefusal(project: string, refusals: readonly ResilienceMessage[]): OrreryError {
  const reason = [...new Set(refusals.map(({ text, values }) => english(text, values)))].join('. ');
  return new OrreryError('sandbox-refused', { project, reason });
}

export function refusalsOf(original: Original, services: readonly CopiedService[]): ResilienceMessage[] {
  return [
    ...original.containers.filter(isUp).flatMap(({ name, service, state, isOneOff, isRemovedAtStop }) => {
      if (state === 'paused') return message('resilience.copy.paused', { name });
      const isKnown = !isOneOff && !isRemovedAtStop && service in original.model.services;
      return isKnown ? [] : message('resilience.copy.stray', { name });
    }),
    ...services.flatMap((service) => [
      ...hostAccessOf(service),
      ...service.mounts.flatMap((mount) =>
        mount.kind === 'volume' ? volumeRefusals(service.name, mount, original) : [],
      ),
      ...hostedStores(service, services, original),
    ]),
  ];
}

/** The settings and mounts through which a service reaches the host. */
export function hostAccessOf({ name: service, model, mounts }: CopiedService): ResilienceMessage[] {
  const reachesHost = ({ kind, source, isWritable }: DataMount): boolean =>
    kind === 'folder' &&
    (SOCKET_FOLDER.test(source) || (isWritable && SYSTEM_FOLDER.test(source) && !isHarmlessDevice(source)));
  return [
    ...unsafeSettings(model).map((setting) => message('resilience.copy.setting', { service, setting })),
    ...mounts.filter(reachesHost).map(({ source }) => message('resilience.copy.host-mount', { service, source })),
  ];
}

const needs = ({ model }: CopiedService, dependency: string): boolean =>
  (model.depends_on?.[dependency] !== undefined && model.depends_on[dependency].required !== false) ||
  [model.network_mode, model.pid, model.ipc].includes(`service:${dependency}`) ||
  [...(model.links ?? []), ...(model.volumes_from ?? [])].some((link) => link.split(':')[0] === dependency);

/**
 * Those of the `unsafe` services that no other needs. One that runs in the host's network keeps its ports while it is paused, and
 * would serve the smoke test's requests afterwards.
 */
export function dispensableAmong(
  services: readonly CopiedService[],
  unsafe: readonly CopiedService[],
): CopiedService[] {
  const isNeeded = (service: CopiedService): boolean =>
    (service.model.network_mode === 'host' && service.containers.some(isUp)) ||
    services.some((dependent) => !unsafe.includes(dependent) && needs(dependent, service.name));
  const left = unsafe.filter((service) => !isNeeded(service));
  if (left.length < unsafe.length) return dispensableAmong(services, left);
  return left.length < services.length ? left : [];
}

function unsafeSettings(model: ServiceModel): string[] {
  const outside = (key: 'network_mode' | 'pid' | 'ipc'): string[] =>
    /^(host$|container:)/.test(model[key] ?? '') ? [`${key}: ${model[key]}`] : [];
  const entries = model.volumes?.filter(({ type }) => !['bind', 'volume', 'tmpfs', 'image'].includes(type)) ?? [];
  return [
    ...(['network_mode', 'pid', 'ipc'] as const).flatMap(outside),
    ...(['privileged', 'use_api_socket', 'provider'] as const).filter((key) => model[key]),
    ...(model.devices?.length ? ['devices'] : []),
    ...(model.volumes_from ?? [])
      .filter((from) => from.startsWith('container:'))
      .map((from) => `volumes_from: ${from}`),
    ...entries.map(({ type, target }) => `${type}: ${target}`),
  ];
}

function volumeRefusals(service: string, { source, isWritable }: DataMount, original: Original): ResilienceMessage[] {
  const volume = original.volumes.find(({ name }) => name === source);
  if (volume === undefined) {
    const declared = Object.values(original.model.volumes ?? {}).find(({ name }) => name === source);
    const { external, driver = 'local', driver_opts: { type = 'tmpfs' } = {} } = declared ?? {};
    // Such a volume may have data that only its creation would show.
    const isElsewhere = external || driver !== 'local' || type !== 'tmpfs';
    return isElsewhere ? [message('resilience.copy.no-volume', { service, volume: source })] : [];
  }
  return volume.users
    .filter(({ id }) => isWritable && !original.containers.some((container) => container.id === id))
    .map(({ name }) => message('resilience.copy.shared-volume', { volume: source, name }));
}

/** A broker advertises its own addresses. Its clients may reach it through the host, at one of the `published` ports. */
function storesIn(variable: string, value: string, published: readonly string[]): string[] {
  const isOwn = (host: string, port: string): boolean =>
    ADVERTISED.test(variable) || (DOCKER_HOST.test(host) && published.includes(port));
  if (STORE_HOST_VARIABLE.test(variable) && /^[\w.-]+(:\d+)?$/.test(value)) return [value];
  return [
    ...value.matchAll(STORE_URL),
    ...(DATABASE_SETTING.test(value) ? value.matchAll(HOST_SETTING) : []),
    ...[...value.matchAll(ADDRESS)].filter(
      ([, host = '', port = '']) => host.includes('.') && isStorePort(Number(port)) && !isOwn(host, port),
    ),
  ].flatMap(([, list = '']) => list.split(','));
}

/** The databases outside the project that a service's variables name. Values can be secret, so only hosts are shown. */
function hostedStores(service: CopiedService, all: readonly CopiedService[], original: Original): ResilienceMessage[] {
  const { model, containers } = service;
  const env = (original.isAsRunning ? containers[0]?.env : model.environment) ?? {};
  const inside = new Set(all.flatMap(namesOf).map((name) => name.toLowerCase()));
  const published = all.flatMap((copied) => copied.model.ports?.flatMap((port) => port.published ?? []) ?? []);
  const networks = Object.keys(model.networks ?? {}).map((key) => original.model.networks?.[key]);
  const extraHosts = Array.isArray(model.extra_hosts) ? model.extra_hosts : Object.keys(model.extra_hosts ?? {});
  // A name without a dot means nothing in the project's own networks, unless it is a service's.
  const resolves = (host: string): boolean =>
    /[.:]/.test(host) ||
    networks.some((network) => network?.external) ||
    extraHosts.some((entry) => entry.split(/[=:]/)[0]?.toLowerCase() === host);
  return Object.entries(env).flatMap(([variable, value]) => {
    const hosts = storesIn(variable, value ?? '', published).map((address) =>
      address.replace(/:\d*$/, '').toLowerCase(),
    );
    const host = hosts.find(
      (candidate) =>
        /^[\w.:[\]-]+$/.test(candidate) && !inside.has(candidate) && !LOCAL_HOST.test(candidate) && resolves(candidate),
    );
    return host === undefined
      ? []
      : message('resilience.copy.hosted-variable', { service: service.name, host, variable });
  });
}
