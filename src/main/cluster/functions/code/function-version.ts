/** Turns a function's files into what its workers need: an image or an interpreter, and the archive of the code. */
import { hash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { OrreryError } from '#protocol/errors.ts';
import { ARCHIVE, type FunctionLaunch, type FunctionRuntime } from '#protocol/functions.ts';
import { FUNCTION_MEMORY_MIB, type FunctionRequest } from '#contract/function-schema.ts';
import { tarOf, type TarEntry } from '../../../shared/engine/docker/tar-entries.ts';
import type { ContainerEngine } from '../../../shared/engine/engine.ts';
import type { FunctionImage, FunctionRecipe } from '../../../shared/engine/function-image.ts';
import { findBundlesFolder, findDockerfilesFolder } from '../../../shared/own-files.ts';
import { refusal } from '../refusal.ts';
import { installPackages, installRequirements, locateNode, type Installer } from './dependencies.ts';
import { hashOfFiles, withNamedFiles, type CodeFile } from './function-folder.ts';
import type { FunctionSource } from './function-source.ts';

/** It also has the shell and tools that a script expects. */
const PYTHON_IMAGE = 'python:3-slim';
const NODE_FLAGS = ['--experimental-transform-types', '--disable-warning=ExperimentalWarning'];

export type FunctionVersion = {
  /** Differs whenever the workers have to be replaced. */
  id: string;
  /** Differs whenever the results could. */
  identity: string;
  archive: Buffer;
  launch: Omit<FunctionLaunch, 'name' | 'version' | 'relay' | 'servesBuiltIns'>;
  /** Null on an engine without images. */
  image: FunctionImage | null;
  memoryBytes: number;
};

export type VersionInput = { source: FunctionSource; files: CodeFile[]; request: FunctionRequest };

/** Throws `function-refused`, `function-failed`, and the errors of an image build. */
export async function prepareVersion(
  input: VersionInput,
  engine: ContainerEngine,
  installer: Installer,
): Promise<FunctionVersion> {
  const { source, files, request } = input;
  const { language, file, entry } = source;
  const [{ image, runtime }, archive] = await Promise.all([prepareRuntime(input, engine, installer), archiveOf(input)]);
  const launch = { ...runtime, language, file, entry, digest: hash('sha256', archive) };
  const memoryBytes = (request.memoryMiB ?? FUNCTION_MEMORY_MIB.default) * 1024 * 1024;
  return {
    id: hash('sha256', JSON.stringify([launch, image, memoryBytes])).slice(0, 12),
    identity: hashOfFiles(files, request.image && image?.baseId).slice(0, 16),
    archive,
    launch,
    image,
    memoryBytes,
  };
}

async function prepareRuntime(
  input: VersionInput,
  engine: ContainerEngine,
  installer: Installer,
): Promise<{ image: FunctionImage | null; runtime: FunctionRuntime }> {
  if (engine.prepareFunction === undefined) return { image: null, runtime: await localRuntime(input, installer) };
  const { file, language } = input.source;
  const recipe = await recipeOf(input, engine, installer);
  const image = await engine.prepareFunction(recipe, installer).catch((error: unknown) => {
    const isOwnBuild = error instanceof OrreryError && error.code === 'function-failed';
    throw isOwnBuild ? new OrreryError(error.code, { ...error.details, file }) : error;
  });
  // Native packages in a user's image were built for its own Node.
  const imageNode = language === 'javascript' && recipe.base !== null ? [['node']] : [];
  const interpreters =
    language === 'python' ? [['python3'], ['python']] : [...imageNode, [...image.node, ...NODE_FLAGS]];
  return { image, runtime: { interpreters, packages: image.packages, scratch: '/tmp/orrery' } };
}

async function recipeOf(
  { source, files, request }: VersionInput,
  engine: ContainerEngine,
  installer: Installer,
): Promise<FunctionRecipe> {
  const context = request.image === undefined ? withNamedFiles('Dockerfile', files) : [];
  if (context.length > 0) return { base: context.map(entryOf), requirements: [], packages: null };
  if (source.language !== 'javascript') {
    const requirements = withNamedFiles('requirements.txt', files).map(entryOf);
    return { base: request.image ?? PYTHON_IMAGE, requirements, packages: null };
  }
  const { architecture = 'amd64' } = await engine.info();
  return {
    base: request.image ?? null,
    requirements: [],
    packages: await installPackages(files, architecture, installer),
  };
}

async function localRuntime({ source, files, request }: VersionInput, installer: Installer): Promise<FunctionRuntime> {
  if (request.image !== undefined) throw refusal('An image needs Docker, but this cluster runs as processes');
  if (source.language === 'python')
    return { interpreters: [[await installRequirements(files, installer)]], packages: null, scratch: null };
  const node = await locateNode(installer);
  const installed = source.language === 'javascript' ? await installPackages(files, null, installer) : null;
  const interpreters = [node === process.execPath ? [node, ...NODE_FLAGS] : [node]];
  return { interpreters, packages: installed && path.join(installed, 'node_modules'), scratch: null };
}

const entryOf = ({ path: name, mode, content }: CodeFile): TarEntry => ({
  kind: 'text',
  path: name,
  mode,
  text: content,
});

async function archiveOf({ source, files }: VersionInput): Promise<Buffer> {
  const [name, runner] =
    source.language === 'python'
      ? [ARCHIVE.python, path.join(findDockerfilesFolder(), 'cluster/runner/runner.py')]
      : [ARCHIVE.node, path.join(findBundlesFolder(), 'runner.mjs')];
  const entries: TarEntry[] = [
    { kind: 'text', path: name, mode: 0o644, text: await readFile(runner) },
    ...files.map((file) => ({ ...entryOf(file), path: `${ARCHIVE.folder}/${file.path}` })),
  ];
  return Buffer.concat(await tarOf(entries).toArray());
}
