/** Finds the file on the host to which a log entry points, through a service's bind mounts and its build context. */
import { readdir, readFile, stat } from 'node:fs/promises';
import path from 'node:path';
import { isGeneratedFolder, isHostState } from '#core/compose/project/update.ts';
import type { Entry } from '#core/compose/resilience/logs/entry.ts';
import type { Frame, SourceRoots } from '#core/compose/resilience/logs/frames.ts';
import type { LogPattern } from '#core/compose/resilience/recording/log-events.ts';
import { hostPathOf } from '../project/changed-mounts.ts';

/** The folders that are listed under one root, and the frames that are looked up for one entry. */
const [FOLDERS_MAX, FRAMES_MAX] = [1_000, 30];
/** A compiled file has other lines than a source file of the same name. */
const COMPILED = /^\/.+\/(?:dist|build|out|\.next)\//;
const SOURCE = /\.(?:[cm]?[jt]s|py|rb|php|go|java|kt|cs|exs?|conf|cfg|ini|toml|ya?ml|properties)$/;
const SOURCES = { count: 300, bytesEach: 100_000 };

const isFile = (file: string): Promise<boolean> =>
  stat(file).then(
    (stats) => stats.isFile(),
    () => false,
  );

/** Breadth first, so that a huge subfolder does not hide the files near the top. A root that is a file lists itself. */
async function listFiles(root: string): Promise<string[]> {
  if (await isFile(root)) return [root];
  const [folders, files]: [string[], string[]] = [[root], []];
  for (const folder of folders)
    for (const child of await readdir(folder, { withFileTypes: true }).catch(() => []))
      if (child.isFile()) files.push(path.join(folder, child.name));
      else if (child.isDirectory() && !isGeneratedFolder(child.name) && folders.length < FOLDERS_MAX)
        folders.push(path.join(folder, child.name));
  return files;
}

/** The source and configuration files of a service that lie in the project's folder, those near the top first. */
export async function readSources({ mounts, context }: SourceRoots, folder: string): Promise<string[]> {
  const roots = [context ?? [], mounts.map(({ source }) => hostPathOf(source))].flat();
  const own = [...new Set(roots)].filter((root) => path.join(root, path.sep).startsWith(path.join(folder, path.sep)));
  const files = (await Promise.all(own.map(listFiles))).flat().filter((file) => SOURCE.test(file));
  const texts: string[] = [];
  for (const file of files.slice(0, SOURCES.count))
    if ((await stat(file)).size <= SOURCES.bytesEach) texts.push(await readFile(file, 'utf8'));
  return texts;
}

export class SourceFiles {
  readonly #service: string;
  readonly #load: () => Promise<SourceRoots>;
  readonly #listings = new Map<string, Promise<string[]>>();
  #roots: Promise<SourceRoots> | null = null;

  constructor(service: string, load: () => Promise<SourceRoots>) {
    [this.#service, this.#load] = [service, load];
  }

  /** The first frame in the application's own code, or else the library that has them all. Never rejects. */
  async originOf({
    frames,
    caller,
  }: Pick<Entry, 'frames' | 'caller'>): Promise<Pick<LogPattern, 'source' | 'library'>> {
    const own = [frames, caller ?? []].flat().filter(({ library }) => library === null);
    for (const { file, line } of own.slice(0, FRAMES_MAX)) {
      const found = await this.#find(path.posix.normalize(file));
      if (found !== null) return { source: `${found}:${line}` };
    }
    if (own[0] !== undefined) return { source: `${own[0].file}:${own[0].line}` };
    // An application that is installed as a package usually gives its name to the service.
    const words = this.#service.toLowerCase().split(/[-_.]/);
    const { library } = frames.find((frame) => words.includes(frame.library ?? '')) ?? frames.at(-1) ?? {};
    const frame = frames.find((one) => one.library === library) ?? caller;
    return { ...(frame?.file && { source: withinLibrary(frame) }), ...(library && { library }) };
  }

  async #find(file: string): Promise<string | null> {
    const { mounts: all, context } = await (this.#roots ??= this.#load().catch(() => ({ mounts: [], context: null })));
    const mounts = all
      .map((mount) => ({ ...mount, source: hostPathOf(mount.source) }))
      .filter((one) => !isHostState(one));
    if (!file.startsWith('/')) return this.#onlyMatch([context ?? [], mounts.map(({ source }) => source)].flat(), file);
    const [mount] = mounts
      .filter(({ target }) => `${file}/`.startsWith(`${target}/`))
      .toSorted((a, b) => b.target.length - a.target.length);
    if (mount !== undefined) {
      const mounted = path.join(mount.source, file.slice(mount.target.length));
      return (await isFile(mounted)) ? mounted : null;
    }
    if (context === null) return null;
    // The image has a part of the context in some folder, so drop leading folders until the rest exists.
    const segments = file.split('/').slice(1);
    const droppedMax = (COMPILED.exec(file)?.[0].split('/').length ?? Infinity) - 3;
    const tails = segments.map((_, index) => segments.slice(index).join('/')).slice(0, droppedMax + 1);
    for (const tail of tails) {
      const found = (await isFile(path.join(context, tail)))
        ? path.join(context, tail)
        : await this.#onlyMatch([context], tail);
      if (found !== null) return found;
    }
    return null;
  }

  async #onlyMatch(roots: readonly string[], tail: string): Promise<string | null> {
    const matches = new Set<string>();
    const ending = path.sep + path.normalize(tail);
    for (const root of roots) {
      const listing = this.#listings.get(root) ?? listFiles(path.normalize(root));
      this.#listings.set(root, listing);
      for (const file of await listing) if (file.endsWith(ending)) matches.add(file);
    }
    return matches.size === 1 ? ([...matches][0] ?? null) : null;
  }
}

const withinLibrary = ({ file, line }: Frame): string =>
  `${file.replace(/^.*\/(?:node_modules|(?:site|dist)-packages|gems|pkg\/mod|vendor)\//, '')}:${line}`;
