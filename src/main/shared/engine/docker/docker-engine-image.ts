/**
 * Builds the node image in two layers. The `base` image holds Node and its libraries, and is built once. The `roles`
 * image adds the bundled node programs, so that a code change rebuilds in a second. Each image is tagged and labelled
 * with its content hash, and is reused if it exists.
 */
import { createHash, hash as hashOf } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import type { Readable } from 'node:stream';
import type Docker from 'dockerode';
import { OrreryError, messageOf } from '#protocol/errors.ts';
import { IMAGE_PROGRAMS } from '#protocol/roles.ts';
import type { ImageState, PrepareProgress, PrepareStep } from '../engine.ts';
import type { DockerClient } from './docker-engine-client.ts';
import { dockerError } from './docker-errors.ts';
import { findBundledBase, unpackBase, type BundledBase } from './bundled-base.ts';
import { planOfflineBase, stripped, type OfflineBase } from './docker-base.ts';
import { followProgress, PullBytes } from './docker-progress.ts';
import { findLinuxNode } from '../../own-files.ts';
import { bytesOf, tarOf, type TarEntry } from './tar-entries.ts';

const BASE_PULLED = 'node:24-slim';
/** A pull is aborted after this long without progress. */
const PULL_STALL_MS = 20_000;
/**
 * After a build, Orrery's images older than this are removed. Newer images are kept, because they may be needed soon.
 */
const OLD_AFTER_MS = 24 * 3_600_000;

export type ImageOptions = {
  client: DockerClient;
  /** Platform of the images that the engine runs. */
  platform(): Promise<{ os: string; processor: string }>;
  /** Prefix of the images' label keys, such as `dev.orrery`. Image names are derived from it too. */
  labelPrefix: string;
  bundlesFolder: string;
  /** The containers/ folder, which holds the Dockerfiles and base/etc. */
  recipesFolder: string;
  cacheFolder: string;
};

type ImageKind = 'base' | 'roles' | 'function';
type Report = (progress: PrepareProgress) => void;
/**
 * Where the base image comes from, in order of preference: bundled with the release package, built offline from this
 * machine's files, or pulled from a registry.
 */
type Base = BundledBase | OfflineBase | PulledBase;
/**
 * A base image built from a registry image. `whyPulled` is the reason why it cannot be built from this machine's files.
 * `koffi` says whether the build fails if koffi, the native FFI package, cannot be installed.
 */
type PulledBase = { hash: string; whyPulled: string; koffi: 'required' | 'optional' };

const isBundled = (base: Base): base is BundledBase => 'file' in base;
const isOffline = (base: Base): base is OfflineBase => 'entries' in base;
const isPulled = (base: Base): base is PulledBase => 'whyPulled' in base;

/** Content hash of the `roles` image, which covers its base and its programs. */
const rolesHash = (base: Base, programsHash: string): string => sha256(`${base.hash}\n${programsHash}`);

/**
 * Builds the image unless it exists.
 * @returns its tag
 * @throws image-build-failed, engine-unavailable
 */
export async function ensureImage(options: ImageOptions, report: Report): Promise<string> {
  try {
    report({ step: 'check', done: 0, total: null });
    const planned = await planBase(options);
    // Build a registry-based base image before computing the node image's hash. If that build fails, a fallback base is
    // used, which changes the hash.
    const base = isPulled(planned) ? await makePulledBase(options, planned, report) : planned;
    const bundles = await rolesContext(options);
    const hash = rolesHash(base, bundles.hash);
    const tag = `${repositoryOf(options)}:${hash.slice(0, 12)}`;
    if (!(await exists(options, 'roles', hash))) {
      const from = await makeBase(options, base, report);
      await buildRoles(options, { from, tag, hash, entries: bundles.entries }, report);
      await removeImages(options, OLD_AFTER_MS, [base.hash, hash]);
    }
    report({ step: 'ready', done: 1, total: 1 });
    return tag;
  } catch (cause) {
    const error = cause instanceof OrreryError ? cause : buildError(cause);
    if (error.code !== 'engine-failed') throw error;
    throw new OrreryError('image-build-failed', { reason: String(error.details['reason']) }, { cause });
  }
}

/**
 * Reports whether the current image exists. If it does, `bytes` is its size. Otherwise `bytes` is the size of the base
 * image that must be built first, or null if that is unknown.
 */
export async function findImage(options: ImageOptions): Promise<ImageState> {
  const base = await planBase(options);
  const { hash: programsHash } = await rolesContext(options);
  // A registry-based base image has a fallback variant, which an earlier build may have used. Look for a node image
  // built on either.
  const baseVariants = isPulled(base) ? [base, fallbackOf(base)] : [base];
  for (const variant of baseVariants) {
    const [rolesImage] = await imagesOf(options, 'roles', rolesHash(variant, programsHash));
    if (rolesImage !== undefined) return { present: true, bytes: rolesImage.Size };
  }
  const [baseImage] = await imagesOf(options, 'base', base.hash);
  if (baseImage !== undefined) return { present: false, bytes: 0 };
  if (isPulled(base)) return { present: false, bytes: null };
  return { present: false, bytes: isBundled(base) ? base.bytes : await bytesOf(base.entries) };
}

/**
 * Removes Orrery's unused images that are older than `olderThanMs`, except those whose content hash is in `keep`.
 * Returns how many were removed.
 */
export async function removeImages(options: ImageOptions, olderThanMs = 0, keep: string[] = []): Promise<number> {
  const { client, labelPrefix } = options;
  const images = await client.call(client.docker.listImages({ filters: { label: [`${labelPrefix}.image`] } }));
  // Remove the newest images first, because a base image cannot be removed while a node image is built on it.
  images.sort((a, b) => b.Created - a.Created);
  let removed = 0;
  for (const image of images) {
    const hash = image.Labels?.[`${labelPrefix}.hash`] ?? '';
    if (keep.includes(hash) || Date.now() - image.Created * 1_000 < olderThanMs) continue;
    const tags = image.RepoTags?.filter((tag) => tag !== '<none>:<none>') ?? [];
    // Remove an image by its tags, or by its id if it has none. Two concurrent builds of the same tag leave one image
    // untagged.
    for (const name of tags.length > 0 ? tags : [image.Id]) {
      try {
        await client.call(client.docker.getImage(name).remove());
        removed += 1;
      } catch (error) {
        // Ignore an image that is in use or already removed.
        if (dockerError(error).code === 'engine-unavailable') throw error;
      }
    }
  }
  return removed;
}

/** Converts a build error. Socket errors mean that the engine is unavailable; anything else is a failed build. */
export function buildError(error: unknown): OrreryError {
  const syscall: unknown = error instanceof Error ? Reflect.get(error, 'syscall') : null;
  const isSocketError = syscall === 'connect' || syscall === 'read' || syscall === 'write';
  if (isSocketError) return dockerError(error);
  const reason = messageOf(error);
  return new OrreryError('image-build-failed', { reason }, { cause: error });
}

async function planBase(options: ImageOptions): Promise<Base> {
  const { recipesFolder, cacheFolder } = options;
  const { os, processor } = await options.platform();
  const bundled = os === 'linux' ? await findBundledBase(recipesFolder, processor) : null;
  if (bundled !== null) return bundled;
  const baseOrReason = await offlineBase(`${os}/${processor}`, path.join(recipesFolder, 'base/etc'), cacheFolder);
  if (typeof baseOrReason !== 'string') return baseOrReason;
  return { hash: sha256(await pulledRecipe(options)), whyPulled: baseOrReason, koffi: 'required' };
}

/**
 * Returns a variant of a registry-based base image in which koffi, the native FFI package, is optional. It is the
 * fallback if koffi cannot be installed. It has a different hash, so that it is never mistaken for the complete base
 * image.
 */
const fallbackOf = (base: PulledBase): PulledBase => ({
  ...base,
  hash: sha256(`${base.hash} fallback`),
  koffi: 'optional',
});

/** Plans a base image from this machine's Node. Returns the plan, or the reason why that is impossible. */
async function offlineBase(platform: string, etcFolder: string, cacheFolder: string): Promise<OfflineBase | string> {
  const nodeBinary = findLinuxNode();
  if (nodeBinary === null) return 'there is no Linux Node on this machine';
  const localPlatform = { x64: 'linux/amd64', arm64: 'linux/arm64' }[String(process.arch)];
  if (platform !== localPlatform) return 'Docker runs on a different CPU architecture';
  return planOfflineBase({ nodeBinary, cacheFolder, etcFolder });
}

const pulledRecipe = ({ recipesFolder }: ImageOptions) => readFile(path.join(recipesFolder, 'base/Dockerfile'), 'utf8');

/** Returns the build context of the `roles` image (its Dockerfile and the node programs) and the context's hash. */
async function rolesContext(options: ImageOptions): Promise<{ hash: string; entries: TarEntry[] }> {
  const files = [['Dockerfile', path.join(options.recipesFolder, 'Dockerfile')]].concat(
    IMAGE_PROGRAMS.map((role) => [`roles/${role}`, path.join(options.bundlesFolder, `${role}.mjs`)]),
  );
  const entries: TarEntry[] = [{ kind: 'text', path: 'roles/package.json', mode: 0o644, text: '{"type":"module"}' }];
  const hash = createHash('sha256');
  for (const [name = '', source = ''] of files) {
    entries.push({ kind: 'file', path: name, mode: 0o644, source });
    hash.update(`\n${name}\n`).update(await readFile(source));
  }
  return { hash: hash.digest('hex'), entries };
}

/**
 * Returns the base image's tag. If the image is missing, imports it from the release package or from this machine's
 * files. A registry-based image must already have been built by `makePulledBase`.
 */
async function makeBase(options: ImageOptions, base: Base, report: Report): Promise<string> {
  const tag = baseTag(options, base);
  if (await exists(options, 'base', base.hash)) return tag;
  if (isBundled(base)) {
    await importBase(options, base.hash, unpackBase(base, progressCounter('base', base.bytes, report)), tag);
  } else if (isOffline(base)) {
    report({ step: 'strip', done: 0, total: 1 });
    const { entries } = await stripped(base, options.cacheFolder);
    await importBase(options, base.hash, tarOf(entries, progressCounter('base', await bytesOf(entries), report)), tag);
  }
  return tag;
}

/**
 * Builds the registry-based base image if it is missing, and returns it. If the build fails, for example because npm is
 * unreachable, returns the fallback image (see `fallbackOf`). If the pull fails, returns the fallback image only if it
 * already exists.
 */
async function makePulledBase(options: ImageOptions, base: PulledBase, report: Report): Promise<PulledBase> {
  if (await exists(options, 'base', base.hash)) return base;
  const entries: TarEntry[] = [{ kind: 'text', path: 'Dockerfile', mode: 0o644, text: await pulledRecipe(options) }];
  const buildBase = async (variant: PulledBase): Promise<PulledBase> => {
    const labels = imageLabels(options, 'base', variant.hash);
    const response = await build(options, entries, {
      t: baseTag(options, variant),
      labels,
      buildargs: { KOFFI: variant.koffi },
    });
    await followProgress(response, () => report({ step: 'base', done: 0, total: null }));
    return variant;
  };
  const fallback = fallbackOf(base);
  const hasFallback = await exists(options, 'base', fallback.hash);
  try {
    await pullImage(options, BASE_PULLED, report);
  } catch (cause) {
    if (hasFallback) return fallback;
    const reason = `${BASE_PULLED} could not be pulled (${messageOf(cause)}), and no base can be made here: ${base.whyPulled}`;
    throw new OrreryError('image-build-failed', { reason }, { cause });
  }
  return buildBase(base).catch(() => (hasFallback ? fallback : buildBase(fallback)));
}

async function importBase(options: ImageOptions, hash: string, tar: Readable, tag: string): Promise<void> {
  const { client } = options;
  const labels = Object.entries(imageLabels(options, 'base', hash)).map(([key, value]) => `LABEL ${key}=${value}`);
  const changes = [...labels, 'ENV PATH=/usr/local/bin:/bin'];
  // The tag goes in `repo`, because Podman ignores the `tag` parameter.
  const response = await client.call(client.docker.importImage(tar, { repo: tag, changes }), { limitMs: 120_000 });
  await followProgress(response, () => undefined);
}

/** Rejects with the reason as the message. */
export async function pullImage({ client }: ImageOptions, image: string, report: Report): Promise<void> {
  const stall = new AbortController();
  const timer = setTimeout(() => stall.abort(), PULL_STALL_MS);
  const bytes = new PullBytes();
  try {
    const response = await client.docker.pull(image, { abortSignal: stall.signal });
    await followProgress(response, (line) => {
      timer.refresh();
      report({ step: 'pull', ...bytes.add(line) });
    });
  } catch (error) {
    throw stall.signal.aborted ? new Error(`no progress for ${PULL_STALL_MS} ms`) : error;
  } finally {
    clearTimeout(timer);
  }
}

type RolesImage = { from: string; tag: string; hash: string; entries: TarEntry[] };

async function buildRoles(options: ImageOptions, image: RolesImage, report: Report): Promise<void> {
  const response = await build(options, image.entries, {
    t: image.tag,
    buildargs: { BASE: image.from },
    labels: imageLabels(options, 'roles', image.hash),
  });
  await followProgress(response, (line) => {
    const step = /^Step (\d+)\/(\d+)/.exec(line.stream ?? '');
    if (step) report({ step: 'image', done: Number(step[1]) - 1, total: Number(step[2]) });
  });
}

export function build(
  options: ImageOptions,
  entries: TarEntry[],
  settings: Docker.ImageBuildOptions,
): Promise<NodeJS.ReadableStream> {
  const { docker, call } = options.client;
  // `rm` and `forcerm` remove the intermediate containers whether or not the build succeeds.
  return call(docker.buildImage(tarOf(entries), { rm: true, forcerm: true, ...settings }), { limitMs: 120_000 });
}

export function imageLabels(options: ImageOptions, kind: ImageKind, hash: string): Record<string, string> {
  return { [`${options.labelPrefix}.image`]: kind, [`${options.labelPrefix}.hash`]: hash };
}

export async function exists(options: ImageOptions, kind: ImageKind, hash: string): Promise<boolean> {
  return (await imagesOf(options, kind, hash)).length > 0;
}

async function imagesOf(options: ImageOptions, kind: ImageKind, hash: string): Promise<Docker.ImageInfo[]> {
  const { docker, call } = options.client;
  // Filter by the hash label only, and check the other label below. Podman finds nothing with two label filters.
  const images = await call(docker.listImages({ filters: { label: [`${options.labelPrefix}.hash=${hash}`] } }));
  return images.filter(
    ({ Labels: labels, RepoTags: tags }) =>
      labels?.[`${options.labelPrefix}.image`] === kind && tags?.some((tag) => tag.includes(hash.slice(0, 12))),
  );
}

function progressCounter(step: PrepareStep, total: number, report: Report): (bytes: number) => void {
  let done = 0;
  return (bytes) => {
    done += bytes;
    report({ step, done, total });
  };
}

const baseTag = (options: ImageOptions, { hash }: Base): string => `${repositoryOf(options)}-base:${hash.slice(0, 12)}`;
export const repositoryOf = ({ labelPrefix }: ImageOptions): string => labelPrefix.replace(/^[^.]*\./, '');
const sha256 = (text: string): string => hashOf('sha256', text);
