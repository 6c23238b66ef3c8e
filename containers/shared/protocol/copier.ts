/** What the panel and the copier exchange. The copier prints one line of JSON, or its error on stderr. */

/** The n-th source is mounted read-only at `/from/n`, and the volume that receives it at `/to/n`. */
export const COPIER_FOLDERS = { from: '/from', to: '/to' } as const;
/** The name under which a volume holds a source that is a single file. */
export const SINGLE_FILE = 'file';

/** When a job began to read and when it had finished writing, on the engine's clock. */
export type CopyTimes = { sinceMs: number; copiedAtMs: number };

export type CopierJob =
  | { kind: 'measure' }
  /** `shared`: the indexes of the sources whose owners are made up by Docker Desktop's file sharing. */
  | { kind: 'copy'; shared: number[] }
  /** Gives each volume only the owner and mode of its source. */
  | { kind: 'root' }
  /** Applies what changed in the sources since the `last` job, and keeps all else. */
  | { kind: 'sync'; shared: number[]; last: CopyTimes }
  /** Reads the TCP sockets of the network namespace that the copier has joined. */
  | { kind: 'sockets' }
  | { kind: 'interfaces' }
  /** Has the Redis in that namespace write its snapshot, if it keeps one. */
  | { kind: 'save-keys'; passwords: string[] };

export type CopierResults = {
  measure: { sources: { bytes: number; kind: 'folder' | 'file' | 'special' }[]; freeBytes: number };
  root: object;
  copy: { times: CopyTimes };
  /** `changed` has the paths within each source, each with a leading slash; empty for the source itself. */
  sync: { times: CopyTimes; changed: string[][] };
  /** `port` is the server's. */
  sockets: { listening: number[] } & Record<'called' | 'clients', { peer: string; port: number }[]>;
  /** The IPv4 address of each interface of that namespace, by name. */
  interfaces: { addresses: Record<string, string> };
  'save-keys': { isSaved: boolean };
};
