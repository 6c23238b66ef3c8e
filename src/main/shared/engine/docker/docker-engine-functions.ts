/** Builds the images of users' functions. Each is tagged with the hash of its recipe, and reused if it exists. */
import { createHash } from 'node:crypto';
import { readdir, readlink, stat } from 'node:fs/promises';
import path from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { messageOf, OrreryError } from '#protocol/errors.ts';
import { IMAGE_NODE, type BuildWatch, type FunctionImage, type FunctionRecipe } from '../function-image.ts';
import {
  build,
  buildError,
  exists,
  imageLabels,
  pullImage,
  repositoryOf,
  type ImageOptions,
} from './docker-engine-image.ts';
import { dockerError } from './docker-errors.ts';
import { followProgress } from './docker-progress.ts';
import type { TarEntry } from './tar-entries.ts';

const LINES_SHOWN = 20;
const PACKAGES = '/orrery/packages';

/**
 * Copies Node, its libraries and the worker out of Orrery's image. Started through its own loader, this Node runs in any
 * Linux image, whichever C library that has.
 */
const PACK_RUNTIME = `
const { copyFileSync: copy, mkdirSync } = require('fs');
mkdirSync('/tmp/orrery/lib', { recursive: true });
for (const file of process.report.getReport().sharedObjects.filter((name) => name.startsWith('/')))
  copy(file, '/tmp/orrery/lib/' + file.split('/').pop().replace(/^ld-.*/, 'ld.so'));
for (const file of [process.execPath, '/orrery/worker', '/orrery/package.json'])
  copy(file, '/tmp/orrery/' + file.split('/').pop());`;
const PACKED_NODE = ['/orrery/lib/ld.so', '--library-path', '/orrery/lib', '/orrery/node'];

/** `ownImage` is the tag of Orrery's image. Throws `function-failed`, without its file, and `engine-unavailable`. */
export async function ensureFunctionImage(
  options: ImageOptions,
  ownImage: string,
  { base, requirements, packages }: FunctionRecipe,
  watch: BuildWatch,
): Promise<FunctionImage> {
  const ensure = (
    lines: string[],
    context: () => Promise<TarEntry[]>,
    key: readonly TarEntry[] = [],
  ): Promise<string> => {
    const dockerfile: TarEntry = { kind: 'text', path: '.orrery', mode: 0o644, text: lines.join('\n') };
    return ensureBuilt(options, [dockerfile, ...key], async () => [dockerfile, ...(await context())], '.orrery', watch);
  };
  const context = async (): Promise<TarEntry[]> => (packages === null ? requirements : folderEntries(packages));
  const copyPackages = packages === null ? [] : [`# ${path.basename(packages)}`, `COPY . ${PACKAGES}`];
  const installed = packages === null ? null : `${PACKAGES}/node_modules`;
  if (base === null) {
    const name = packages === null ? null : await ensure([`FROM ${ownImage}`, ...copyPackages], context);
    return { name, baseId: ownImage, node: IMAGE_NODE, packages: installed };
  }
  const from =
    typeof base === 'string' ? base : await ensureBuilt(options, base, async () => base, 'Dockerfile', watch);
  const { Id: baseId, Config: config } = await inspectOrPull(options, from, watch);
  const runtime = await ensure(
    [`FROM ${ownImage}`, `RUN ${JSON.stringify([...IMAGE_NODE, '-e', PACK_RUNTIME])}`],
    async () => [],
  );
  const pip = ['python3', '-m', 'pip', 'install', '--no-cache-dir', '-r', 'requirements.txt'];
  const install = [
    'WORKDIR /orrery/requirements',
    'COPY . .',
    'ENV PIP_BREAK_SYSTEM_PACKAGES=1',
    `RUN ${JSON.stringify(pip)}`,
  ];
  const lines = [
    `FROM ${baseId}`,
    'USER 0',
    ...(requirements.length > 0 ? install : copyPackages),
    `COPY --from=${runtime} /tmp/orrery /orrery`,
    'WORKDIR /orrery',
    'USER 10001:10001',
    'ENV HOME=/tmp',
    'HEALTHCHECK NONE',
    `ENTRYPOINT ${JSON.stringify(PACKED_NODE)}`,
  ];
  const name = await ensure(lines, context, requirements);
  return {
    name,
    baseId,
    node: PACKED_NODE,
    packages: installed ?? path.posix.join(config.WorkingDir || '/', 'node_modules'),
  };
}

/** `key` determines the image's content. */
async function ensureBuilt(
  options: ImageOptions,
  key: readonly TarEntry[],
  context: () => Promise<TarEntry[]>,
  dockerfile: string,
  { onLine, signal }: BuildWatch,
): Promise<string> {
  const hasher = createHash('sha256');
  for (const entry of key)
    if (entry.kind === 'text') hasher.update(`\n${entry.path} ${entry.mode}\n`).update(entry.text);
  const hash = hasher.digest('hex');
  const tag = `${repositoryOf(options)}-function:${hash.slice(0, 12)}`;
  if (await exists(options, 'function', hash)) return tag;
  const output: string[] = [];
  try {
    const settings = { t: tag, dockerfile, labels: imageLabels(options, 'function', hash), abortSignal: signal };
    await followProgress(await build(options, await context(), settings), ({ stream = '' }) => {
      const lines = stripVTControlCharacters(stream).split('\n');
      for (const line of lines.filter((text) => text.trim() !== '' && !text.startsWith(' --->'))) {
        output.push(line);
        onLine(line);
      }
    });
    return tag;
  } catch (cause) {
    signal.throwIfAborted();
    const error = cause instanceof OrreryError ? cause : buildError(cause);
    if (error.code === 'engine-unavailable') throw error;
    const reason = ['Its image was not built:', ...output.slice(-LINES_SHOWN), error.details['reason']].join('\n');
    throw new OrreryError('function-failed', { reason }, { cause });
  }
}

async function inspectOrPull(options: ImageOptions, image: string, { onLine }: BuildWatch) {
  const { docker, call } = options.client;
  try {
    return await call(docker.getImage(image).inspect());
  } catch (error) {
    if (dockerError(error).code === 'engine-unavailable') throw error;
  }
  onLine(`pulling ${image}`);
  // Without a tag, the API pulls every tag of the repository.
  await pullImage(options, /[:@][^/]*$/.test(image) ? image : `${image}:latest`, () => undefined).catch(
    (cause: unknown) => {
      const reason = `Its image ${image} could not be pulled: ${messageOf(cause)}\nPull it with docker, or name another with --image.`;
      throw new OrreryError('function-failed', { reason }, { cause });
    },
  );
  return call(docker.getImage(image).inspect());
}

async function folderEntries(folder: string): Promise<TarEntry[]> {
  const entries: TarEntry[] = [];
  for (const found of await readdir(folder, { recursive: true, withFileTypes: true })) {
    const source = path.join(found.parentPath, found.name);
    const name = path.relative(folder, source).replaceAll(path.sep, '/');
    if (found.isDirectory()) entries.push({ kind: 'folder', path: name, mode: 0o755 });
    else if (found.isSymbolicLink())
      entries.push({ kind: 'link', path: name, mode: 0o777, to: await readlink(source) });
    else entries.push({ kind: 'file', path: name, mode: (await stat(source)).mode & 0o100 ? 0o755 : 0o644, source });
  }
  return entries;
}
