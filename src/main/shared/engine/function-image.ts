/** The image in which a user's function runs. It has the dependencies and Orrery's worker, but not the code. */
import type { TarEntry } from './docker/tar-entries.ts';

export type FunctionRecipe = {
  /** An image's name, the context of a Dockerfile, or null for Orrery's own image. */
  base: string | TarEntry[] | null;
  /** A requirements.txt with the files that it names; empty if there is none. */
  requirements: TarEntry[];
  /** A folder on this machine with installed `node_modules`, named after its content. */
  packages: string | null;
};

export type FunctionImage = {
  /** Null for Orrery's own image. */
  name: string | null;
  /** Identifies the content of the recipe's base. */
  baseId: string;
  /** The command that starts Orrery's Node in the image. */
  node: string[];
  /** The image's `node_modules`. */
  packages: string | null;
};

/** `onLine` gets the output of the build. */
export type BuildWatch = { onLine(line: string): void; signal: AbortSignal };

export const IMAGE_NODE = ['/usr/local/bin/node'];
