/**
 * The type of an entry in the tables of recommended settings. Each setting was checked against the page in its `docs`
 * field. The values given for the settings are examples.
 */
import type { Text } from '../../../shared/texts.ts';

/**
 * The kind of problem that a setting fixes. `timeout` is a timeout that is missing or too short. `address` is a stale
 * IP address after a restart. `subscription` is a subscriber that reconnects without subscribing again. `lost-work` is a
 * job that is lost when its worker is stopped or killed.
 */
export type SettingTopic =
  | 'timeout'
  | 'address'
  | 'no-recovery'
  | 'subscription'
  | 'caller-ends'
  | 'retry-storm'
  | 'repeated-write'
  | 'lost-work'
  | 'ignores-stop'
  | 'drops-requests'
  | 'fails-at-start';

export type Setting = {
  topics: readonly SettingTopic[];
  /** Empty for a setting of the whole program, which no connection's protocol decides. */
  protocols: readonly string[];
  /** Limits the setting to the findings of a service's own checks, or to those of a connection. */
  subject?: 'service' | 'connection';
  /** Leaves the setting out if any connection of the caller has this protocol. */
  unlessUses?: string;
  /** Limits the setting to connections that carry blocking calls. */
  needsBlocking?: true;
  /** Set if it configures the driver's own pool, which a framework may replace. */
  isOfPool?: true;
  /** Limits the setting to one variant of the program, by what identified it. */
  evidence?: RegExp;
  /**
   * The setting as it is written in configuration or code. `{to}` and `{port}` are placeholders for the callee's name
   * and port. `{5 s}` and `{5000 ms}` are timeouts in that unit, which are lowered to fit the callers upstream,
   * and raised above the connection's blocking calls. `{5 s to connect}` is not raised.
   */
  code: string;
  note?: Text;
  docs: string;
};

export type KnownCaller = {
  /** Stable identifier, which is stored in reports. */
  id: string;
  name: string;
  /** Matches the name of a process or an image. For a library, it matches the language runtime. */
  process?: RegExp;
  /**
   * Patterns that identify a library. `file` matches a file or module that the process uses, and `client` the name that
   * the library sends to the server.
   */
  library?: { file?: RegExp; client?: RegExp };
  /**
   * Matches a competing library that has no entry in the settings tables. If the container has both libraries, either
   * could be making the calls, so a match of `library.file` proves nothing.
   */
  rival?: RegExp;
  /** Set if it can be configured to resolve its upstreams' names when it starts, before it connects to any. */
  resolvesAtStart?: true;
  settings: readonly Setting[];
};

/**
 * Software with settings of its own that runs on top of a driver, such as a job queue or a connection pool. A caller can
 * have several.
 */
export type Framework = Pick<KnownCaller, 'id' | 'name' | 'settings'> & {
  /** Matches the name of a process or of a library file. */
  marker: RegExp;
  /** Set if it pools the driver's connections itself. */
  replacesPool?: true;
};

export const PYTHON = /^(?:python[\d.]*|gunicorn|uvicorn|uwsgi|celeryd?|flask)$/;
export const NODE = /^(?:node|nodejs|bun|next-server)$/;
export const JAVA = /^java$/;

export const IN_URL: Text = ['in the connection URL', 'dans l’URL de connexion', 'en la URL de conexión'];
export const IN_EACH_CALL: Text = ['in each call', 'dans chaque appel', 'en cada llamada'];
export const IN_OPTIONS: Text = [
  'in the client’s options',
  'dans les options du client',
  'en las opciones del cliente',
];

export const joinNotes = (first: Text | undefined, second: Text): Text =>
  first === undefined
    ? second
    : [`${first[0]}; ${second[0]}`, `${first[1]} ; ${second[1]}`, `${first[2]}; ${second[2]}`];

/** A response timeout on a database connection also ends the queries that are meant to be slow. */
export const queryTimeout = (protocol: string, code: string, docs: string, note?: Text): Setting =>
  timeout(
    [protocol],
    code,
    docs,
    joinNotes(note, [
      'migrations and long reports need a longer timeout',
      'les migrations et les longs rapports exigent un timeout plus long',
      'las migraciones y los informes largos necesitan un timeout mayor',
    ]),
  );

export const timeout = (protocols: string[], code: string, docs: string, note?: Text): Setting => ({
  topics: ['timeout'],
  protocols,
  code,
  docs,
  ...(note && { note }),
});
