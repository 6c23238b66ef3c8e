/**
 * Derives a project's name as Compose does. Compose itself cannot be asked: it may be missing, and it rejects the files
 * of a running project if a variable that they require was set only for `up`.
 */
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { parseDocument } from 'yaml';
import { interpolate, withDotEnv, type Variables } from '#core/compose/project/interpolate.ts';
import { COMPOSE_FILES, type ProjectLocation } from './compose-tool.ts';

/** In Compose's order of preference. */
const OVERRIDE_FILES = [
  'compose.override.yml',
  'compose.override.yaml',
  'docker-compose.override.yml',
  'docker-compose.override.yaml',
];

/** `source` is `environment` if the caller's variables decide the name, and `files` for `.env` or a Compose file. */
export type ProjectName = { name: string; source: 'environment' | 'files' | 'folder' };

export function projectNameAt(location: ProjectLocation, env: Variables): ProjectName {
  const name = statedName(location, env);
  // Compose runs in the folder, so it sees the path without symlinks.
  const folder = existsSync(location.folder) ? realpathSync(location.folder) : location.folder;
  if (name === '') return { name: nameOfFolder(folder), source: 'folder' };
  const isFromEnvironment = Boolean(env['COMPOSE_PROJECT_NAME']) || name !== statedName(location, {});
  return { name, source: isFromEnvironment ? 'environment' : 'files' };
}

export const nameOfFolder = (folder: string): string => normalize(path.basename(folder));

const normalize = (name: string): string =>
  name
    .toLowerCase()
    .replace(/[^a-z0-9_-]/g, '')
    .replace(/^[_-]+/, '');

/** COMPOSE_PROJECT_NAME, or else the last top-level `name`; empty if there is neither. */
function statedName(location: ProjectLocation, env: Variables): string {
  const variables = variablesAt(location, env);
  const inFiles = filesAt(location, variables).map((file) => nameIn(readText(file)));
  return normalize(variables['COMPOSE_PROJECT_NAME'] || interpolate(inFiles.findLast(Boolean) ?? '', variables));
}

function nameIn(yaml: string): string {
  const name: unknown = parseDocument(yaml.replace(/\r\n?/g, '\n'), { schema: 'failsafe' }).get('name');
  return typeof name === 'string' ? name : '';
}

export function variablesAt({ folder, envFiles = [] }: ProjectLocation, env: Variables): Variables {
  const files = envFiles.length > 0 ? envFiles : (env['COMPOSE_ENV_FILES'] || '.env').split(',');
  const text = files.map((file) => readText(path.resolve(folder, file))).join('\n');
  // `locateProject` has applied the caller's COMPOSE_FILE, and Compose does not get it.
  const { COMPOSE_FILE: _, ...passed } = env;
  return withDotEnv(text, passed);
}

/** The files that Compose merges, in order. */
function filesAt({ folder, files }: ProjectLocation, variables: Variables): readonly string[] {
  if (files.length > 0) return files;
  const inFolder = (names: readonly string[]): string[] => names.map((name) => path.resolve(folder, name));
  const listed = variables['COMPOSE_FILE'];
  if (listed) return inFolder(listed.split(variables['COMPOSE_PATH_SEPARATOR'] || path.delimiter));
  return [COMPOSE_FILES, OVERRIDE_FILES].flatMap((names) => inFolder(names).find((file) => existsSync(file)) ?? []);
}

/** Empty if the file cannot be read, which Compose reports when it needs the file. */
function readText(file: string): string {
  try {
    return readFileSync(file, 'utf8').replace(/^\uFEFF/, '');
  } catch {
    return '';
  }
}
