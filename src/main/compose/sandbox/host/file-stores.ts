/** The stores in a copy's volumes: its files, and each SQLite database among them. Their calls cross no network. */
import { clauseOf } from '#protocol/errors.ts';
import { FILES, type FileCall, type FileCalls, type FileListing, type FileStep } from '#protocol/file-client.ts';
import { keepsOwnFiles } from '#core/compose/failover/programs.ts';
import type { ProjectSession } from '../../project/project-session.ts';
import { CallChannel } from '../../store-client/call-channel.ts';
import type { CopyAccess } from '../copy/copy-service.ts';
import type { FileAccess } from '../copy/project-copy.ts';
import type { Files } from '#core/compose/sandbox/host.ts';

export class FileStores implements Files {
  readonly listing: FileListing = { databases: [], tables: [], untracked: [], unmanaged: [] };
  #access: (Pick<FileAccess, 'roots'> & { channel: CallChannel }) | null = null;

  /** Never rejects: the listing then has the cause. */
  static async start(
    session: ProjectSession,
    copy: Pick<CopyAccess, 'startFileClient'>,
    mirrors: boolean,
  ): Promise<FileStores> {
    const files = new FileStores();
    const services = await Promise.all(
      session.containers.map(async ({ node, container }) =>
        keepsOwnFiles(await session.stores.processesOf(node)) ? [] : container.service,
      ),
    );
    try {
      const access = await copy.startFileClient(services.flat(), mirrors);
      if (access === null) return files;
      files.#access = { roots: access.roots, channel: new CallChannel(access.process) };
      files.#list(await files.call('start', { roots: access.roots }));
    } catch (error) {
      await files.close();
      files.listing.untracked.push({ service: FILES, cause: clauseOf(error) });
    }
    return files;
  }

  get names(): string[] {
    return this.#access ? [...this.listing.databases, FILES] : [];
  }

  async call<Call extends FileCall>(call: Call, input: FileCalls[Call][0]): Promise<FileCalls[Call][1] | undefined> {
    return (await this.#access?.channel.call(call, input)) as FileCalls[Call][1] | undefined;
  }

  async save(state: number): Promise<void> {
    this.#list(await this.call('save', { state }));
  }

  async steps(): Promise<(FileStep & { services: string[] })[]> {
    const steps = (await this.call('steps', {})) ?? [];
    return steps.map((step) => ({ ...step, services: this.#access?.roots[step.root]?.services ?? [] }));
  }

  async close(): Promise<void> {
    const channel = this.#access?.channel;
    this.#access = null;
    await channel?.close();
  }

  #list(listing: FileListing | undefined): void {
    if (listing) Object.assign(this.listing, listing, { tables: [...this.listing.tables, ...listing.tables] });
  }
}
