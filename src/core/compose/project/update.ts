/**
 * Decides which changed files in a bind mount call for a restart, and reports what an update did. A file system does
 * not record who wrote a file, so a user's edit is told from a container's own data by its place and name.
 */
import type { ProjectContainer, BindMount } from '../../shared/services/container.ts';
import type { ProjectChanges } from '../../shared/services/project-changes.ts';

export type MountScan = Pick<ProjectChanges, 'restarted' | 'unchecked'>;

export const isWithin = (path: string, folder: string): boolean =>
  `${path}/`.startsWith(folder.endsWith('/') ? folder : `${folder}/`);

/** Parts of the host that monitoring agents mount. They change all the time. */
const HOST_STATE = /^\/($|(proc|sys|dev|run(?!\/(media|desktop)\/)|var\/(run|log|lib\/docker))(\/|$))/;
/** Where images conventionally keep their data. */
const DATA_TARGET = /^\/(var\/(lib|log|cache|run|spool|opt)|run|tmp|bitnami|prometheus)(\/|$)|[/_-](pg)?data(\/db)?$/;
/** Files that identify a data folder at any target: PostgreSQL, MongoDB, MySQL, Redis, Kafka. */
const DATA_MARKERS = new Set(['PG_VERSION', 'WiredTiger', 'ibdata1', 'appendonlydir', 'meta.properties']);
const GENERATED_FOLDER = /^(\.|(node_modules|__pycache__|venv)$)/;
/** Logs, embedded databases, documents, and the temporary files of editors and file managers. */
const NEVER_LOADED = /\.(log(\.\d+)?|pid|db|sqlite3?|rdb|aof|md|sw[a-p]|tmp|bak)$|(~|-wal|-shm|-journal|\.DS_Store)$/i;
const SOURCE_OR_SETTINGS =
  /\.([cm]?[jt]sx?|py|rb|php|go|rs|java|kt|scala|jar|war|cs|dll|exs?|erl|lua|pl|sh|c|cc|cpp|h|conf|cfg|cnf|ini|env|toml|ya?ml|xml|properties|vcl|template)$|(config|settings|package)[^/]*\.json$|(^|\/)(\.env[^/]*|[A-Z][a-z]+file)$/;

export const isHostState = ({ source }: BindMount): boolean => HOST_STATE.test(source);

/** Whether a container keeps its data in this mount. A mount of the whole project holds code, whatever its target. */
export const isDataMount = ({ source, target, isWritable }: BindMount, projectFolder: string): boolean =>
  isWritable && DATA_TARGET.test(target) && !isWithin(projectFolder, source);

export const isDataFolder = (entries: readonly string[]): boolean => entries.some((name) => DATA_MARKERS.has(name));

export const isGeneratedFolder = (name: string): boolean => GENERATED_FOLDER.test(name);

/**
 * Whether a change of `file` is taken as the user's edit. Where any container of the project can write, only source
 * and configuration files count, because the rest may be uploads or state.
 * @param mounts the bind mounts of all containers
 */
export function isEdit(file: string, mounts: readonly BindMount[]): boolean {
  if (NEVER_LOADED.test(file)) return false;
  return (
    SOURCE_OR_SETTINGS.test(file) || !mounts.some(({ source, isWritable }) => isWritable && isWithin(file, source))
  );
}

type Listed = { node: string; container: Pick<ProjectContainer, 'id' | 'startedAtMs'> };

/** Compares the containers before and after an update. Each node appears in at most one list. */
export function changesBetween(before: readonly Listed[], after: readonly Listed[], scan: MountScan): ProjectChanges {
  const previous = new Map(before.map(({ node, container }) => [node, container]));
  const changes: ProjectChanges = { recreated: [], restarted: [], started: [], removed: [], unchecked: [] };
  for (const { node, container } of after.toSorted((a, b) => a.node.localeCompare(b.node))) {
    const old = previous.get(node);
    const restart = scan.restarted.find((one) => one.node === node);
    if (old !== undefined && old.id !== container.id) changes.recreated.push(node);
    else if (restart !== undefined) changes.restarted.push(restart);
    else if (old?.startedAtMs !== container.startedAtMs) changes.started.push(node);
    else if (scan.unchecked.includes(node)) changes.unchecked.push(node);
    previous.delete(node);
  }
  return { ...changes, removed: [...previous.keys()] };
}
