/** Finds the logins for a store that Orrery tracks: in its own container, and in the settings of its callers. */
import type { Login } from '#protocol/store-client.ts';
import type { ReadableSystem } from '#protocol/store-reading.ts';
import type { ContainerLaunch } from '../../shared/services/container.ts';
import { loginsIn } from './launch.ts';

/** A login in a container's settings. `system` and `host` are null if the settings do not name them. */
type Mention = { system: ReadableSystem | null; host: string | null; login: Login };

/** Servers log each rejected login, and some block the client after many. */
const LOGINS_MAX = 12;

const SYSTEM_WORDS: [ReadableSystem, RegExp][] = [
  ['postgres', /postgres|postgis|pgsql|psql|^pg/i],
  ['mysql', /mysql|maria/i],
  ['mongodb', /mongo/i],
  ['redis', /redis|valkey/i],
];
const STORE_WORD = /db|database|datasource|sql|postgres|^pg|maria|mongo|redis|valkey/i;
const URL_PATTERN =
  /\b([a-z][\w+]*):\/\/(?:([^\s:/]*)(?::(\S*))?@)?([\w.-]+)[^\s/?;]*(?:\/([^\s?;"']*))?(?:\?([^\s"']*))?/gi;
/** The data source name of Go's MySQL driver. */
const GO_MYSQL = /([^\s:=]+)(?::(\S*))?@tcp\(([\w.-]+)[^)]*\)\/([^\s?]*)/;

/** How the name of a variable or of a connection string's key ends, without punctuation and in upper case. */
const ENDINGS = {
  password: ['PASSWORD', 'PASSWD', 'PASS', 'PWD'],
  user: ['USER', 'USERNAME', 'USERID', 'UID'],
  database: ['DATABASE', 'DBNAME', 'NAME', 'DB'],
  host: ['HOST', 'HOSTNAME', 'SERVER', 'ADDR', 'ADDRESS', 'URL', 'URI'],
};

const systemIn = (text: string): ReadableSystem | null => SYSTEM_WORDS.find(([, word]) => word.test(text))?.[0] ?? null;

/** Whether a variable may hold a part of a store's login, so that its `_FILE` form is worth reading. */
export const isStoreVariable = (name: string): boolean =>
  STORE_WORD.test(name) &&
  /(PASS(WORD|WD)?|PWD|USER(NAME)?|NAME|DB|DATABASE|HOST|UR[LI]|DSN|AUTH|SUPERUSER)$/i.test(name);

const loginOf = (
  fields: Record<keyof Login, string | null | undefined> | Partial<Record<keyof Login, string | undefined>>,
): Login => Object.fromEntries(Object.entries(fields).filter(([, value]) => value));

function decoded(text: string | undefined): string | undefined {
  try {
    return text && decodeURIComponent(text);
  } catch {
    return text;
  }
}

function inUrls(text: string): Mention[] {
  const urls = [...text.matchAll(URL_PATTERN)].flatMap(([, scheme = '', user, password, host = null, path, query]) => {
    const [system, options] = [systemIn(scheme), new URLSearchParams(query)];
    const database = system === 'redis' ? undefined : decoded(path);
    const login = loginOf({
      user: decoded(user) || options.get('user'),
      password: decoded(password) || options.get('password'),
      database,
      authSource: system === 'mongodb' ? (options.get('authSource') ?? database) : null,
    });
    return system === null ? [] : [{ system, host, login }];
  });
  const [, user, password, host, database] = GO_MYSQL.exec(text) ?? [];
  return host === undefined ? urls : [...urls, { system: 'mysql', host, login: loginOf({ user, password, database }) }];
}

/** Finds groups of settings that share a stem, such as `DB_HOST`, `DB_USER` and `DB_PASSWORD`. */
function inGroups(settings: readonly (readonly [string, string])[], isStem: (stem: string) => boolean): Mention[] {
  const values = new Map(settings.map(([name, value]) => [name.toUpperCase().replace(/[^A-Z0-9]/g, ''), value]));
  const stems = [...values.keys()].flatMap((name) =>
    [...ENDINGS.password, ...ENDINGS.user].flatMap((ending) =>
      name.endsWith(ending) ? name.slice(0, -ending.length) : [],
    ),
  );
  return [...new Set(stems)].filter(isStem).map((stem) => {
    const valueOf = (part: keyof typeof ENDINGS) =>
      ENDINGS[part].map((ending) => values.get(stem + ending)).find(Boolean);
    const address = valueOf('host');
    const [url] = inUrls(address ?? '');
    const login = loginOf({ user: valueOf('user'), password: valueOf('password'), database: valueOf('database') });
    const host = url?.host ?? address?.replace(/^\w+:\/\//, '').split(/[:,/]/)[0] ?? null;
    return { system: url?.system ?? systemIn(stem), host, login: { ...url?.login, ...login } };
  });
}

/** Reads `host=db user=app password=…` as libpq writes it, and `Host=db;Username=app;Password=…` as .NET does. */
function inConnectionString(text: string): Mention[] {
  const pair = text.includes(';') ? /([a-z][a-z ]*)=([^;]*)/gi : /([a-z]+)=('[^']*'|\S*)/gi;
  const pairs = [...text.matchAll(pair)].map(
    ([, key = '', value = '']) => [key, value.replace(/^'(.*)'$/, '$1')] as const,
  );
  return inGroups(pairs, (stem) => stem === '').filter(({ host }) => host !== null);
}

function mentionsIn({ env, command }: ContainerLaunch): Mention[] {
  const texts = [...Object.values(env), ...command];
  return [
    ...inGroups(Object.entries(env), (stem) => STORE_WORD.test(stem)),
    ...texts.flatMap(inUrls),
    ...texts.flatMap(inConnectionString),
  ];
}

/** The administrator's login in the variables of the usual images. The users' logins are ordinary groups of variables. */
function imageLogins(system: ReadableSystem, launch: ContainerLaunch): Login[] {
  if (system !== 'mysql') return loginsIn(system, launch);
  return ['MARIADB', 'MYSQL'].flatMap((product) => {
    const [user, password, database] = ['ROOT_USER', 'ROOT_PASSWORD', 'DATABASE'].map(
      (name) => launch.env[`${product}_${name}`],
    );
    return password ? loginOf({ user, password, database }) : [];
  });
}

/** PostgreSQL names the user and the database of each connection in a process title. It may trust that user without a password. */
const connectedLogins = (processes: readonly string[]): Login[] =>
  processes.flatMap((title) => {
    const [, user, database] = /^postgres: (?:\S+: )?(\S+) (\S+) [\da-f.:]+\(\d+\)/.exec(title) ?? [];
    return user === undefined || user === 'walsender' ? [] : loginOf({ user, database });
  });

/** The system that other containers expect at one of these host names, or null. */
export const systemExpectedAt = (
  hosts: readonly string[],
  launches: readonly ContainerLaunch[],
): ReadableSystem | null =>
  launches.flatMap(mentionsIn).find(({ system, host }) => system !== null && hosts.includes(host ?? ''))?.system ??
  null;

export type LoginSources = {
  /** The names and addresses of the store's container. */
  hosts: readonly string[];
  own: ContainerLaunch;
  /** The other containers that run the same system. A replica often has no credentials of its own. */
  peers: readonly ContainerLaunch[];
  others: readonly ContainerLaunch[];
  /** The titles of its own processes, and of its peers'. */
  processes?: readonly string[];
};

/**
 * The logins to try on a store, in order: the given one, the store's own, and its callers'. A login for a host outside the
 * project, which has a dot in its name, is never tried.
 */
export function storeLogins(
  system: ReadableSystem,
  { hosts, own, peers, others, processes = [] }: LoginSources,
  given: Login,
): Login[] {
  // Settings that name no system, such as `DB_PASSWORD`, are for Redis only if they name its host.
  const fits = (mention: Mention) => mention.system === system || (mention.system === null && system !== 'redis');
  const isHere = ({ host }: Mention) => hosts.includes(host ?? '');
  const isInProject = ({ host }: Mention) =>
    !host?.includes('.') || /^(127\.0\.0\.1|host\.docker\.internal)$/.test(host);
  const loginsOf = (mentions: Mention[]) => mentions.map(({ login }) => login);
  const callers = [...peers, ...others].flatMap(mentionsIn);
  const found = [
    ...imageLogins(system, own),
    ...loginsOf(mentionsIn(own).filter((mention) => fits(mention) && (isHere(mention) || isInProject(mention)))),
    ...loginsOf(callers.filter((mention) => isHere(mention) && (mention.system ?? system) === system)),
    ...peers.flatMap((launch) => imageLogins(system, launch)),
    // A caller may reach the store through a proxy.
    ...loginsOf(callers.filter((mention) => fits(mention) && isInProject(mention))),
    ...(system === 'postgres' ? connectedLogins(processes) : []),
  ];
  const withGiven = Object.keys(given).length === 0 ? [] : [...found, {}].map((login) => ({ ...login, ...given }));
  const variants = (logins: Login[]) =>
    distinct(logins.flatMap((login) => variantsOf(system, login))).slice(0, LOGINS_MAX);
  // Redis and MongoDB reject a login when they require none, without a trace in their logs if they do. With a given login
  // that comes first, because their default user may have fewer rights.
  const isOpenByDefault = system === 'redis' || system === 'mongodb';
  return distinct([...variants(withGiven), ...(isOpenByDefault ? [{}] : []), ...variants(found), {}]);
}

/** A MongoDB user is defined in `admin` or in the application's database. Redis has no named databases. */
function variantsOf(system: ReadableSystem, { database, ...credentials }: Login): Login[] {
  if (system === 'redis' || database === undefined) return [credentials];
  const login = { ...credentials, database };
  return system === 'mongodb' && login.authSource === undefined ? [login, { ...login, authSource: database }] : [login];
}

const distinct = (logins: readonly Login[]): Login[] => [
  ...new Map(
    logins.map((login) => [JSON.stringify([login.user, login.password, login.database, login.authSource]), login]),
  ).values(),
];
