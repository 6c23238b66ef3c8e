/** A worker's scratch folder: the function's code, the file that is its input, and the files that it writes. */
import { createHash } from 'node:crypto';
import {
  closeSync,
  openSync,
  writeFileSync,
  createReadStream,
  createWriteStream,
  existsSync,
  mkdirSync,
  readdirSync,
  rmSync,
} from 'node:fs';
import { mkdir, realpath, rm, symlink, writeFile } from 'node:fs/promises';
import path from 'node:path';
import type { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { ARCHIVE, type FunctionLaunch, type StagedFile } from '../../../shared/protocol/functions.ts';
import { Refused, textOf, type PanelClient } from './panel-client.ts';

export class Workspace {
  readonly root: string;
  /** The copy of the function's folder, and its working directory. */
  readonly folder: string;
  /** ORRERY_OUTPUT. It is the same for every input, because a function may read the variable when it loads. */
  readonly output: string;
  readonly #panel: PanelClient;

  /** Empties `scratch`, and unpacks the code into it. Throws `Refused` unless the code has the expected digest. */
  static async open(scratch: string, launch: FunctionLaunch, panel: PanelClient): Promise<Workspace> {
    await rm(scratch, { recursive: true, force: true });
    await mkdir(scratch, { recursive: true, mode: 0o700 });
    const workspace = new Workspace(await realpath(scratch), panel);
    const { root, output } = workspace;
    const archive = await panel.request({
      method: 'GET',
      path: `/code/${launch.digest}`,
      read: async (response) => Buffer.concat(await response.toArray()),
      signal: new AbortController().signal,
    });
    if (createHash('sha256').update(archive).digest('hex') !== launch.digest)
      throw new Refused('the code is not what Orrery has loaded');
    await unpack(archive, root);
    await mkdir(output);
    // Keeps Node from taking the module type from a package.json further up.
    await writeFile(path.join(root, 'package.json'), '{}');
    if (launch.packages !== null) await symlink(launch.packages, path.join(root, 'node_modules'), 'junction');
    return workspace;
  }

  private constructor(root: string, panel: PanelClient) {
    this.root = root;
    this.folder = path.join(root, ARCHIVE.folder);
    this.output = path.join(root, 'output');
    this.#panel = panel;
  }

  /**
   * Fetches an input file, calls `use` with its path, and deletes it. The path is the user's own if it is free and
   * within the working directory, so that a result which mentions it is the same as without Orrery.
   */
  async withInput<Result>(
    { run, position, given }: { run: string; position: number; given: string },
    signal: AbortSignal,
    use: (file: string) => Promise<Result>,
  ): Promise<Result> {
    const asGiven = path.resolve(this.folder, given);
    const isUsable = !path.isAbsolute(given) && asGiven.startsWith(this.folder + path.sep) && !existsSync(asGiven);
    const file = isUsable ? asGiven : path.join(this.root, 'input', path.win32.basename(given));
    try {
      mkdirSync(path.dirname(file), { recursive: true });
      const read = (response: Readable) => save(response, file);
      await this.#panel.request({ method: 'GET', path: `/runs/${run}/inputs/${position}`, read, signal });
      return await use(isUsable ? given : file);
    } finally {
      rmSync(file, { force: true });
    }
  }

  /** Sends the files that the function has written to the panel, which stages them. */
  async stageOutputs(run: string, signal: AbortSignal): Promise<StagedFile[]> {
    const staged: StagedFile[] = [];
    for (const entry of readdirSync(this.output, { recursive: true, withFileTypes: true })) {
      if (entry.isDirectory()) continue;
      const file = path.join(entry.parentPath, entry.name);
      if (!entry.isFile()) throw new Refused(`the output ${entry.name} is not a regular file`);
      const body = () => createReadStream(file);
      const id = await this.#panel.request({
        method: 'POST',
        path: `/runs/${run}/outputs`,
        body,
        read: textOf,
        signal,
      });
      staged.push([path.relative(this.output, file).replaceAll(path.sep, '/'), id]);
    }
    return staged;
  }

  /** Deletes the function's output files, and returns whether there were any. Folders stay, as it may have made them on loading. */
  clearOutputs(): boolean {
    mkdirSync(this.output, { recursive: true });
    const entries = readdirSync(this.output, { recursive: true, withFileTypes: true });
    const files = entries.filter((entry) => !entry.isDirectory());
    for (const { parentPath, name } of files) rmSync(path.join(parentPath, name));
    return files.length > 0;
  }
}

/** Writes synchronously, because passing each part to another thread takes longer than copying it into the page cache. */
async function save(content: Readable, file: string): Promise<void> {
  const descriptor = openSync(file, 'w');
  try {
    for await (const part of content as AsyncIterable<Buffer>) writeFileSync(descriptor, part);
  } finally {
    closeSync(descriptor);
  }
}

async function unpack(archive: Buffer, root: string): Promise<void> {
  const entries = (await import('tar-stream')).extract();
  entries.end(archive);
  for await (const entry of entries) {
    const file = path.join(root, entry.header.name);
    await mkdir(path.dirname(file), { recursive: true });
    await pipeline(entry, createWriteStream(file, { mode: entry.header.mode }));
  }
}
