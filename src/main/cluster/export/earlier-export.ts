/** Reads what a new export has to respect from the files that it replaces, whose cluster may be running. */
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { parseEnv } from 'node:util';
import { ensureString } from 'ensure-string';
import { parseAllDocuments } from 'yaml';
import { z } from 'zod';
import { exportRequest } from '#contract/inputs.ts';
import type { ExportedFile, ExportFormat } from '#core/cluster/export/exported-cluster.ts';

/** `secret` is undefined, and `datanodes` 0, if the files do not tell. */
export type ExportFacts = { exists: boolean; secret: string | undefined; datanodes: number };

const FILES: Record<ExportFormat, string[]> = { compose: ['compose.yaml', '.env'], kubernetes: ['orrery.yaml'] };

const composeFile = z.object({ services: z.record(z.string(), z.unknown()) });
const secretManifest = z.object({ kind: z.literal('Secret'), stringData: z.object({ secret: z.string() }) });
const datanodeManifest = z.object({
  metadata: z.object({ name: z.literal('datanode') }),
  spec: z.object({ replicas: z.number() }),
});

export async function readEarlierExport(format: ExportFormat, folder: string): Promise<ExportFacts> {
  const read = async (name: string): Promise<ExportedFile> => {
    const bytes = await readFile(path.join(folder, name)).catch(() => new Uint8Array());
    return { name, text: ensureString(bytes) };
  };
  return factsOf(await Promise.all(FILES[format].map(read)));
}

/** The facts of a YAML file, followed for Compose by its `.env`. */
export function factsOf([yaml, environment]: readonly ExportedFile[]): ExportFacts {
  const documents = documentsIn(yaml?.text ?? '');
  const find = <Shape>(shape: z.ZodType<Shape>): Shape | undefined =>
    documents.map((document) => shape.safeParse(document).data).find(Boolean);
  const secret = find(secretManifest)?.stringData.secret ?? parseEnv(environment?.text ?? '')['ORRERY_SECRET'];
  const services = Object.keys(find(composeFile)?.services ?? {});
  return {
    exists: Boolean(yaml?.text),
    secret: exportRequest.shape.secret.safeParse(secret).data,
    datanodes: find(datanodeManifest)?.spec.replicas ?? services.filter((name) => /^datanode-\d+$/.test(name)).length,
  };
}

/** Skips documents that are not valid, so that a damaged file can still be replaced. */
function documentsIn(text: string): unknown[] {
  return parseAllDocuments(text).flatMap((document): unknown[] => {
    try {
      return [document.toJS()];
    } catch {
      return [];
    }
  });
}
