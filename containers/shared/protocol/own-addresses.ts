type NetworkInterfaces = Record<string, readonly { address: string; internal: boolean }[] | undefined>;

/** Returns the IP addresses at which other machines can reach this machine. `interfaces` comes from node:os. */
export function ownAddresses(interfaces: NetworkInterfaces): string[] {
  const all = Object.values(interfaces).flatMap((addresses) => addresses ?? []);
  // Skip loopback and IPv6 link-local addresses.
  return all.filter(({ address, internal }) => !internal && !/^fe80:/i.test(address)).map(({ address }) => address);
}

/** Regex source for the wildcard addresses, which programs print when they listen on all interfaces. */
const WILDCARD = String.raw`0\.0\.0\.0|\[::\]`;
const LOOPBACK = String.raw`localhost|.+\.localhost|127(?:\.\d{1,3}){3}|\[::1\]|\[::ffff:7f[\da-f]{2}:[\da-f]{1,4}\]`;
const OWN_HOST = new RegExp(`^(?:${LOOPBACK}|${WILDCARD})\\.?$`, 'i');

/** Whether a URL's hostname, as normalized by `URL`, refers to the local machine. */
export const isOwnHost = (hostname: string): boolean => OWN_HOST.test(hostname);
