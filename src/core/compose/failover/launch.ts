/** Reads credentials and options from the command line and environment of a store's container. */
import type { Login, StoreSystem } from '#protocol/store-client.ts';
import type { ContainerLaunch } from '../../shared/services/container.ts';

/** The credentials that the user gave. `sentinel` is for Redis Sentinels that have a login of their own. */
export type GivenLogins = Login & { sentinel?: Login };

/** The names of the environment variables that hold the parts of one login. */
type LoginSource = { password: string; user?: string; defaultUser?: string; database?: string };

/**
 * The environment variables that hold credentials in the official, Bitnami, Patroni and Spilo images, most privileged
 * login first.
 */
const LOGIN_VARIABLES: Record<StoreSystem, LoginSource[]> = {
  redis: ['REDIS', 'VALKEY'].flatMap((product) =>
    ['_PASSWORD', '_MASTER_PASSWORD', '_PRIMARY_PASSWORD', '_SENTINEL_PASSWORD', 'CLI_AUTH'].map((name) => ({
      password: product + name,
    })),
  ),
  etcd: [{ password: 'ETCD_ROOT_PASSWORD' }],
  postgres: [
    { password: 'PATRONI_SUPERUSER_PASSWORD', user: 'PATRONI_SUPERUSER_USERNAME' },
    { password: 'PGPASSWORD_SUPERUSER', user: 'PGUSER_SUPERUSER' },
    { password: 'POSTGRESQL_POSTGRES_PASSWORD' },
    { password: 'POSTGRES_POSTGRES_PASSWORD' },
    { password: 'POSTGRES_PASSWORD', user: 'POSTGRES_USER', database: 'POSTGRES_DB' },
    { password: 'POSTGRESQL_PASSWORD', user: 'POSTGRESQL_USERNAME', database: 'POSTGRESQL_DATABASE' },
    { password: 'PGPASSWORD', user: 'PGUSER', database: 'PGDATABASE' },
  ],
  mongodb: [
    { password: 'MONGO_INITDB_ROOT_PASSWORD', user: 'MONGO_INITDB_ROOT_USERNAME' },
    { password: 'MONGODB_INITDB_ROOT_PASSWORD', user: 'MONGODB_INITDB_ROOT_USERNAME' },
    { password: 'MONGODB_ROOT_PASSWORD', user: 'MONGODB_ROOT_USER' },
    { password: 'MONGODB_INITIAL_PRIMARY_ROOT_PASSWORD', user: 'MONGODB_INITIAL_PRIMARY_ROOT_USER' },
  ],
};

/** Variables whose value is appended to the server's command line. */
const ARGUMENT_VARIABLES = ['REDIS_ARGS', 'REDIS_EXTRA_FLAGS', 'VALKEY_EXTRA_FLAGS'];
/** A Redis password in a shell command, or in a configuration file that the command writes. */
const REDIS_PASSWORD =
  /(?:requirepass|masterauth|primaryauth|auth-pass\s+\S+)\s+(?:"([^"]*)"|'([^']*)'|([^\s"'\\;]+))/g;

export const isLoginVariable = (name: string): boolean =>
  Object.values(LOGIN_VARIABLES).some((sources) => sources.some((source) => Object.values(source).includes(name)));

function redisPasswordsIn({ command, env }: ContainerLaunch): string[] {
  const asArguments = command.filter((_, index) =>
    /^--(requirepass|masterauth|primaryauth)$/.test(command[index - 1] ?? ''),
  );
  const scripts = [...command, ...ARGUMENT_VARIABLES.map((name) => env[name] ?? '')];
  const expand = (text: string) => text.replace(/\$\{?(\w+)\}?/g, (whole, name: string) => env[name] ?? whole);
  const inScripts = scripts.flatMap((script) =>
    [...script.matchAll(REDIS_PASSWORD)].map(([, double, single, bare]) => single ?? expand(double ?? bare ?? '')),
  );
  return [...asArguments, ...inScripts];
}

export function loginsIn(system: StoreSystem, launch: ContainerLaunch): Login[] {
  const valueOf = (variable: string | undefined) => (variable && launch.env[variable]) || undefined;
  const fromVariables = LOGIN_VARIABLES[system].flatMap((source): Login[] => {
    const [user, password, database] = [source.user, source.password, source.database].map(valueOf);
    if (user === undefined && password === undefined) return [];
    return [{ ...(user && { user }), ...(password && { password }), ...(database && { database }) }];
  });
  const fromCommand = system === 'redis' ? redisPasswordsIn(launch).filter(Boolean) : [];
  return [...fromVariables, ...fromCommand.map((password) => ({ password }))];
}

/**
 * Returns the logins to try on a server, in order. `launches` holds the command and environment of each container of
 * this system, starting with the server's own. The others are needed because a replica often has no credentials. Fields
 * in `given` override the discovered ones. Redis also gets the discovered logins, because its Sentinels and data
 * servers may have different ones.
 */
export function loginsFor(
  system: StoreSystem,
  launches: readonly ContainerLaunch[],
  { sentinel, ...given }: GivenLogins = {},
): Login[] {
  const found = launches.flatMap((launch) => loginsIn(system, launch));
  const overridden = (fields: Login = {}): Login[] =>
    Object.keys(fields).length === 0 ? found : [...found, {}].map((login) => ({ ...login, ...fields }));
  const logins = [...overridden(given), ...(system === 'redis' ? [...overridden(sentinel), ...found] : [])];
  // The empty login `{}` has no credentials. For PostgreSQL, try it last, because PostgreSQL logs every failed attempt.
  // For the other systems, try it first, because they reject a password when none is required.
  const ordered = system === 'postgres' ? [...logins, {}] : [{}, ...logins];
  return [
    ...new Map(ordered.map((login) => [JSON.stringify([login.user, login.password, login.database]), login])).values(),
  ];
}

/** Reads etcd's election timeout from its command line or `ETCD_ELECTION_TIMEOUT`, because etcd does not report it. */
export function flagsOf({ command, env }: ContainerLaunch): Record<string, string> {
  const timeout = /--election-timeout[= ](\d+)/.exec(command.join(' '))?.[1] ?? env['ETCD_ELECTION_TIMEOUT'] ?? '';
  return /^\d+$/.test(timeout) ? { 'election-timeout': timeout } : {};
}

/** Whether a container is set up for Patroni, which may not be running yet. `SPILO_…` belongs to its usual image. */
export const mentionsPatroni = ({ command, env }: ContainerLaunch): boolean =>
  command.some((word) => /(^|[\s/])patroni(\.py)?(\s|$)/.test(word)) ||
  Object.keys(env).some((name) => /^(PATRONI|SPILO)_/.test(name));
