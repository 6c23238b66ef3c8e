/** Finds the address at which a published port is reached. Pure. */

/** `hostIps` are the addresses that the port is bound to. Returns nothing if 127.0.0.1 reaches it. */
export function publishedAddress(hostIps: readonly string[]): { address?: string } {
  const [first] = hostIps;
  if (first === undefined || hostIps.some((ip) => ['', '0.0.0.0', '127.0.0.1'].includes(ip))) return {};
  return { address: first === '::' ? '::1' : first };
}
