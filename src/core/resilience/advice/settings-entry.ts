/**
 * The type of an entry in the tables of recommended settings. Each setting was checked against the page in its `docs`
 * field. The values given for the settings are examples.
 */
import type { Text } from '../../texts.ts';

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
  /** Limits the setting to one variant of the program, by what identified it. */
  evidence?: RegExp;
  /**
   * The setting as it is written in configuration or code. `{to}` and `{port}` are placeholders for the callee's name
   * and port. `{5 s}` and `{5000 ms}` are timeouts in that unit, which are lowered to fit the callers upstream.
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

export const timeout = (protocols: string[], code: string, docs: string, note?: Text): Setting => ({
  topics: ['timeout'],
  protocols,
  code,
  docs,
  ...(note && { note }),
});
