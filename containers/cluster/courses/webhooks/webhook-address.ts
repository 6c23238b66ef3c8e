/**
 * SSRF protection: restricts the addresses that webhook workers may register. The master calls these addresses from
 * inside the cluster's network. From there it can reach hosts that the registering program cannot, such as cloud
 * metadata services, routers and the cluster's own nodes.
 */
import { BlockList, isIP } from 'node:net';

const family = (address: string): 'ipv4' | 'ipv6' => (isIP(address) === 4 ? 'ipv4' : 'ipv6');

function listOf(subnets: readonly [address: string, prefixBits: number][]): BlockList {
  const list = new BlockList();
  for (const [address, prefixBits] of subnets) list.addSubnet(address, prefixBits, family(address));
  return list;
}

/** Loopback and private networks (RFC 1918, 4193, 6598). */
const PRIVATE = listOf([
  ['127.0.0.0', 8],
  ['10.0.0.0', 8],
  ['172.16.0.0', 12],
  ['192.168.0.0', 16],
  ['100.64.0.0', 10],
  ['::1', 128],
  ['fc00::', 7],
]);
/**
 * Cloud metadata addresses within the private ranges (AWS over IPv6, Alibaba). Other providers use link-local
 * addresses, which are rejected anyway because they are not in `PRIVATE`.
 */
const METADATA = listOf([
  ['fd00:ec2::254', 128],
  ['100.100.100.200', 32],
]);

/**
 * Whether a webhook worker may have this address.
 * @param address a resolved IP address, never a name
 * @param hostAddresses addresses of the cluster's host, which are public on many campus networks
 */
export function isProgramAddress(address: string, hostAddresses: readonly string[]): boolean {
  const plain = address.replace(/^::ffff:(?=\d+\.)/i, '');
  if (isIP(plain) === 0) return false;
  if (hostAddresses.includes(plain)) return true;
  return PRIVATE.check(plain, family(plain)) && !METADATA.check(plain, family(plain));
}

/** Whether the host of `url` is an IP address that may not be called. Names are checked when they are resolved. */
export function isForbiddenLiteral(url: string, isAllowed: (address: string) => boolean): boolean {
  const host = new URL(url).hostname.replace(/^\[|\]$/g, '');
  return isIP(host) !== 0 && !isAllowed(host);
}

/** Whether `url` points to a node of the cluster. `nodes` lists the nodes' addresses as `host:port`. */
export function isOwnNode(url: string, nodes: readonly string[]): boolean {
  const { hostname, port } = new URL(url);
  return nodes.some((address) => {
    const colon = address.lastIndexOf(':');
    const host = address.slice(0, colon);
    // A node on loopback shares its address with other programs, so the port must match too.
    if (isLoopback(host)) return isLoopback(hostname) && address.slice(colon + 1) === (port || '80');
    return host.toLowerCase() === hostname;
  });
}

const isLoopback = (host: string): boolean => /^(?:localhost|127\.[\d.]+|\[::1\])$/.test(host);
