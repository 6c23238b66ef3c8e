/**
 * Finds the base image shipped with release packages. Each architecture has a zstd-compressed tar and a file with its
 * hash, both written by scripts/release/offline-base.ts. With this image, the first start works offline on every
 * platform, because containers always run Linux.
 */
import { createReadStream } from 'node:fs';
import { readFile, stat } from 'node:fs/promises';
import path from 'node:path';
import type { Readable } from 'node:stream';
import { createZstdDecompress } from 'node:zlib';
import { z } from 'zod';

const metadataSchema = z.strictObject({ hash: z.string().regex(/^[0-9a-f]{64}$/), bytes: z.number().int().positive() });

export type BundledBase = {
  /** Content hash, as computed by docker-base.ts. */
  hash: string;
  /** Size of the tar, unpacked. */
  bytes: number;
  file: string;
};

/**
 * Returns the file name of the base image's archive for a Docker architecture, such as `amd64`. The archive's metadata
 * file has the same name with `.json` in place of `.tar.zst`.
 */
export const bundledBaseName = (architecture: string): string => `linux-${architecture}.tar.zst`;

/** The bundled base for `architecture`; null if this installation has none. */
export async function findBundledBase(recipesFolder: string, architecture: string): Promise<BundledBase | null> {
  const file = path.join(recipesFolder, 'base', bundledBaseName(architecture));
  try {
    const { hash, bytes } = metadataSchema.parse(
      JSON.parse(await readFile(file.replace(/\.tar\.zst$/, '.json'), 'utf8')),
    );
    await stat(file);
    return { hash, bytes, file };
  } catch {
    return null;
  }
}

/** Streams the uncompressed tar. A corrupt archive ends the stream with an error. */
export function unpackBase({ file }: BundledBase, onBytes: (bytes: number) => void): Readable {
  const packed = createReadStream(file, { highWaterMark: 1_048_576 });
  const tar = createZstdDecompress();
  packed.on('error', (error) => tar.destroy(error));
  tar.on('data', (chunk: Buffer) => onBytes(chunk.length));
  return packed.pipe(tar);
}
