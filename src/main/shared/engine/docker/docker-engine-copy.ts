/** Copies the node image from the panel's engine to a remote host, without a registry. */
import { Transform } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { isDeepStrictEqual } from 'node:util';
import type { DockerClient } from './docker-engine-client.ts';
import { buildError } from './docker-engine-image.ts';
import { dockerError } from './docker-errors.ts';
import { followProgress } from './docker-progress.ts';
import type { PrepareProgress } from '../engine.ts';

export type ImageSource = {
  client: DockerClient;
  /** Builds the image if needed; resolves to its tag. */
  tag(): Promise<string>;
};

const COPY_LIMIT_MS = 1_800_000;

/**
 * Copies the image unless the host has one with the same tag and layers.
 * @returns its tag
 * @throws image-build-failed, engine-unavailable
 */
export async function copyImage(
  to: DockerClient,
  { client: from, tag }: ImageSource,
  report: (progress: PrepareProgress) => void,
): Promise<string> {
  const name = await tag();
  const { layers, bytes } = await contentOf(from, name);
  const existing = await contentOf(to, name).catch((error: unknown) => {
    // `engine-failed` here means that the destination host does not have the image.
    if (dockerError(error).code === 'engine-failed') return null;
    throw error;
  });
  if (!isDeepStrictEqual(existing?.layers, layers)) {
    const source = await from.call(from.docker.getImage(name).get());
    let done = 0;
    const counted = new Transform({
      transform(chunk: Uint8Array, _, next) {
        done += chunk.length;
        report({ step: 'copy', done: Math.min(done, bytes), total: bytes });
        next(null, chunk);
      },
    });
    const sent = pipeline(source, counted);
    const loaded = to.call(to.docker.loadImage(counted), { limitMs: COPY_LIMIT_MS });
    await Promise.all([sent, loaded.then((response) => followProgress(response, () => undefined))]).catch((error) => {
      throw buildError(error);
    });
  }
  report({ step: 'ready', done: 1, total: 1 });
  return name;
}

/**
 * Returns an image's layer digests and size. Images are compared across engines by their layers, because an image's id
 * depends on the engine's image store.
 */
async function contentOf({ docker, call }: DockerClient, name: string): Promise<{ layers: string[]; bytes: number }> {
  const { RootFS, Size } = await call(docker.getImage(name).inspect());
  return { layers: RootFS.Layers ?? [], bytes: Size };
}
