/** The images of one Docker engine: Orrery's own, and those of users' functions. */
import { KeyedMutex } from '../concurrency.ts';
import type { ImageState, PrepareProgress } from '../engine.ts';
import type { BuildWatch, FunctionImage, FunctionRecipe } from '../function-image.ts';
import { copyImage, type ImageSource } from './docker-engine-copy.ts';
import { ensureFunctionImage } from './docker-engine-functions.ts';
import { ensureImage, findImage, removeImages, type ImageOptions } from './docker-engine-image.ts';

const ignoreProgress = (): void => undefined;

export class DockerImages {
  readonly #options: ImageOptions;
  /** Set for a remote host, which copies images instead of building them. */
  readonly #source: ImageSource | undefined;
  /** A concurrent caller waits for the lock, then finds the image already built. */
  readonly #mutex = new KeyedMutex();
  #own: Promise<string> | null = null;

  constructor(options: ImageOptions, source: ImageSource | undefined) {
    this.#options = options;
    this.#source = source;
  }

  /** Builds Orrery's image unless it exists, and resolves with its tag. */
  prepare(onProgress: (progress: PrepareProgress) => void): Promise<string> {
    const source = this.#source;
    const image = this.#mutex.run('own', () =>
      source === undefined
        ? ensureImage(this.#options, onProgress)
        : copyImage(this.#options.client, source, onProgress),
    );
    this.#own = image;
    // Do not cache a failure: the next launch retries the build.
    image.catch(() => {
      if (this.#own === image) this.#own = null;
    });
    return image;
  }

  async prepareFunction(recipe: FunctionRecipe, watch: BuildWatch): Promise<FunctionImage> {
    const own = await this.prepare(({ step }) => {
      if (step !== 'check' && step !== 'ready') watch.onLine("building Orrery's image");
    });
    return this.#mutex.run('function', () => ensureFunctionImage(this.#options, own, recipe, watch));
  }

  /** Resolves with the tag for a launch, once the engine has that image. `name` is a function's, or null for Orrery's. */
  async obtain(name: string | null): Promise<string> {
    const source = this.#source;
    if (name === null) return this.#own ?? this.prepare(ignoreProgress);
    if (source === undefined) return name;
    return this.#mutex.run(name, () =>
      copyImage(this.#options.client, { ...source, tag: async () => name }, ignoreProgress),
    );
  }

  state(): Promise<ImageState> {
    return findImage(this.#options);
  }

  /** Resolves with their number. */
  async removeUnused(): Promise<number> {
    const count = await removeImages(this.#options);
    this.#own = null;
    return count;
  }
}
