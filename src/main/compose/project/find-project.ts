/** Resolves a requested name or path to a Compose project and its location. */
import { existsSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { OrreryError } from '#protocol/errors.ts';
import type { DiscoveredProject, OpenProjectInput } from '#contract/contract.ts';
import type { Variables } from '#core/compose/project/interpolate.ts';
import { nameOfFolder, projectNameAt, type ProjectName } from './project-name.ts';
import { typedPath } from './typed-path.ts';
import {
  COMPOSE_FILES,
  hasDefaultFile,
  isComposeFolder,
  locationFromLabels,
  locateProject,
  type ProjectLocation,
} from './compose-tool.ts';

export type ResolvedProject = {
  name: string;
  /** The project as the engine knows it, if it has containers. */
  found: DiscoveredProject | undefined;
  /** Its folder and files, if it was given by path. */
  place: ProjectLocation | null;
  /** The other projects that have containers from that folder. */
  neighbours: string[];
};

/**
 * Resolves a name or path that the user typed to a project. A path means the project that Compose would choose there.
 * Throws `project-not-found`, `project-unclear`, and `project-ambiguous` if that project is not running but another one
 * is, unless the caller's variables chose the name.
 */
export function resolveProject(
  projects: readonly DiscoveredProject[],
  request: OpenProjectInput,
  variables: Variables = process.env,
): ResolvedProject {
  if ('name' in request) {
    const found = projects.find(({ name }) => name === request.name);
    if (found !== undefined) return { name: found.name, found, place: null, neighbours: [] };
    throw new OrreryError('project-not-found', { path: request.name, reason: 'no container belongs to it' });
  }
  const target = path.resolve(typedPath(request.path));
  const env = request.project === undefined ? variables : { ...variables, COMPOSE_PROJECT_NAME: request.project };
  const resolved = (name: string, found: DiscoveredProject | undefined, place: ProjectLocation): ResolvedProject => {
    const others = projects.filter((other) => other.name !== name && isSameFolder(other.folder, place.folder));
    return { name, found, place, neighbours: others.map((other) => other.name) };
  };
  // A folder also stands for a project that was started there with `-f`. Its own files name it if Compose finds none.
  const inFolder = projects.filter(({ folder, running }) => running > 0 && isSameFolder(folder, target));
  const [only, ...further] = inFolder.flatMap((found) => {
    const place = isComposeFolder(target, env)
      ? locateProject(target, env)
      : (locationFromLabels(found) ?? { folder: target, files: [] });
    return hasName(found, projectNameAt(place, env)) ? resolved(found.name, found, place) : [];
  });
  if (only !== undefined && further.length === 0) return only;
  if (inFolder.length > 0 && !isComposeFolder(target, env) && !env['COMPOSE_PROJECT_NAME'])
    throw ambiguous(target, inFolder, nameOfFolder(target));
  const place = locateProject(target, env);
  const chosen = projectNameAt(place, env);
  const atPlace = projectsAt(projects, place);
  const found = atPlace.find((project) => hasName(project, chosen));
  const running = [...new Set([...inFolder, ...atPlace])].filter((project) => project.running > 0);
  // Probably started with `-p`. A second copy would share its ports and bind mounts.
  if (running.length > 0 && !found?.running && chosen.source !== 'environment')
    throw ambiguous(target, running, chosen.name);
  return resolved(found?.name ?? chosen.name, found, place);
}

/** Whether the project's folder would mean another project, or none. */
export function needsName(
  projects: readonly DiscoveredProject[],
  { name, folder }: Pick<DiscoveredProject, 'name' | 'folder'>,
): boolean {
  try {
    return folder === null || resolveProject(projects, { path: folder }).name !== name;
  } catch {
    // The folder is ambiguous, gone or unreadable.
    return true;
  }
}

/** A project that was started through a symlink to its folder is named after the link. */
const hasName = ({ name, folder }: DiscoveredProject, chosen: ProjectName): boolean =>
  name === chosen.name || (chosen.source === 'folder' && name === nameOfFolder(folder ?? ''));

const ambiguous = (target: string, running: readonly DiscoveredProject[], name: string): OrreryError =>
  new OrreryError('project-ambiguous', { path: target, name, running: running.map((one) => one.name).join(', ') });

/** Whether two paths name the same folder, allowing for symlinks and case-insensitive file systems. */
export function isSameFolder(one: string | null, other: string): boolean {
  if (one === null) return false;
  if (one === path.resolve(other)) return true;
  return existsSync(one) && existsSync(other) && realpathSync.native(one) === realpathSync.native(other);
}

/** The projects whose containers were created from this location, according to their Compose labels. */
function projectsAt(projects: readonly DiscoveredProject[], location: ProjectLocation): DiscoveredProject[] {
  const inFolder = projects.filter(({ folder }) => isSameFolder(folder, location.folder));
  const usesDefaultFile = location.files.length === 0 && hasDefaultFile(location.folder);
  return inFolder.filter(({ files }) => {
    // Exclude projects in this folder that were started from a non-default file.
    if (usesDefaultFile) return files.some((file) => COMPOSE_FILES.includes(path.basename(file)));
    const known = new Set(files.map((file) => path.resolve(location.folder, file)));
    return location.files.every((file) => known.has(file));
  });
}

/**
 * Returns a project's state before Orrery brings it up, so that closing can restore that state. Compose matches
 * containers by project name alone, so containers from another folder count too. Throws `project-name-taken` if
 * containers from another folder are running, because Compose would replace them.
 */
export function stateBefore(
  projects: readonly DiscoveredProject[],
  { found, place, name }: { found: DiscoveredProject | undefined; place: ProjectLocation; name: string },
): 'running' | 'stopped' | 'absent' {
  const sameName = projects.filter((one) => one.name === name);
  const other = sameName.find(({ running }) => running > 0);
  if (other === undefined) return found === undefined && sameName.length === 0 ? 'absent' : 'stopped';
  if (isSameFolder(other.folder, place.folder)) return 'running';
  throw new OrreryError('project-name-taken', { name: other.name, folder: other.folder ?? 'another folder' });
}

/**
 * Returns the folder and files from which to bring a project up. Prefers the files that it was last started from,
 * because it may have used more files than the request names. Throws `project-not-found`.
 */
export function locationOf({ found, place }: ResolvedProject): ProjectLocation {
  const known = (found && locationFromLabels(found)) ?? place;
  if (known === null)
    throw new OrreryError('project-not-found', { path: found?.name ?? '', reason: 'its folder is not known' });
  return known;
}
