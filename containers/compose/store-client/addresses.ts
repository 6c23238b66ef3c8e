/** Maps the host names and addresses reported by database servers to cluster members. */
import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';
import type { StoreLeader, StoreServer, StoreTarget } from '../../shared/protocol/store-client.ts';

/** How long DNS results are cached. Without a cache, polling the servers would send several DNS queries a second. */
const CACHE_MS = 10_000;
const resolved = new Map<string, { address: string; atMs: number }>();

/** Returns the IPv4 address of a host, or the name itself if it does not resolve. */
async function resolve(host: string): Promise<string> {
  if (isIP(host) !== 0) return host;
  const cached = resolved.get(host);
  if (cached !== undefined && Date.now() - cached.atMs < CACHE_MS) return cached.address;
  const found = await lookup(host, 4).catch(() => null);
  if (found === null) return host;
  resolved.set(host, { address: found.address, atMs: Date.now() });
  return found.address;
}

export const endpointOf = async (host: string, port: string | number): Promise<string> =>
  `${await resolve(host)}:${port}`;

/** The running member at a host name or address, or null. */
export async function memberAt({ members }: StoreTarget, host: string | null | undefined): Promise<string | null> {
  if (!host) return null;
  const address = await resolve(host);
  return members.find(({ addresses }) => addresses.includes(address))?.node ?? null;
}

export function memberNamed({ members }: StoreTarget, node: string): StoreServer {
  const member = members.find((candidate) => candidate.node === node);
  if (member === undefined) throw new Error(`${node} is not a member`);
  return member;
}

export const leaderOf = ({ target, leader }: StoreLeader): StoreServer => memberNamed(target, leader);
