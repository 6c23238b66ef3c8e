/** Whoever ends Orrery must warn a user who is clicking through a project's copy. */
import type { Client } from '#contract/contract.ts';

/** The URLs that lead to a copy now, and to the real project once it is closed. */
export async function lentAddresses(client: Client): Promise<string[]> {
  for await (const { hasPorts, addresses } of client.stream('learning.follow', undefined, new AbortController().signal))
    return hasPorts ? addresses : [];
  return [];
}
