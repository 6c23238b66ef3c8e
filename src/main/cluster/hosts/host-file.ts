/** Reads and writes the list of remote hosts in the data folder. */
import { readFileSync } from 'node:fs';
import { z } from 'zod';
import { OrreryError } from '#protocol/errors.ts';
import { DATA_VERSION, rejectNewerFormat, writeAtomically } from '../../shared/store/private-file.ts';

const hostFile = z.object({
  /** Whether this panel created the Swarm. If so, the Swarm is dissolved when the last host is removed. */
  isOwnSwarm: z.boolean(),
  hosts: z.array(
    z.object({
      name: z.string(),
      /** A docker context, or an address as in DOCKER_HOST. */
      docker: z.string(),
      /**
       * Folder of the TLS certificates, or null for no TLS. Missing in files of older releases, in which case the
       * environment variables decide.
       */
      certificates: z.string().nullable().optional(),
      /** The ID that the host's Docker engine reports. Missing in files of older releases. */
      engine: z.string().optional(),
      /** The address at which the other hosts reach this host. */
      address: z.string(),
      /** Whether this panel joined the host to the Swarm. If so, the host leaves the Swarm when it is removed. */
      hasJoined: z.boolean(),
    }),
  ),
});

export type HostFile = z.infer<typeof hostFile>;
export type HostEntry = HostFile['hosts'][number];

export function readHosts(file: string): HostFile {
  try {
    const json: unknown = JSON.parse(readFileSync(file, 'utf8'));
    rejectNewerFormat(file, json);
    return hostFile.parse(json);
  } catch (error) {
    if (error instanceof OrreryError) throw error;
    if (error instanceof Error && Reflect.get(error, 'code') === 'ENOENT') return { isOwnSwarm: false, hosts: [] };
    throw new OrreryError('home-unwritable', { reason: `${file} cannot be read: ${String(error)}` }, { cause: error });
  }
}

export const writeHosts = (file: string, hosts: HostFile): void =>
  writeAtomically(file, { version: DATA_VERSION, ...hosts });
