/** Header checks that decide which browser requests a local server accepts. */

const LOOPBACK_NAMES: ReadonlySet<string> = new Set(['127.0.0.1', 'localhost', '[::1]']);

/** Whether a Host header names this machine, to block DNS rebinding. Any port is allowed, so port forwarding works. */
export function isLoopbackHost(host: string | undefined): boolean {
  const name = host?.match(/^(\[::1\]|[A-Za-z0-9.-]+)(?::\d{1,5})?$/)?.[1];
  return name !== undefined && LOOPBACK_NAMES.has(name.toLowerCase());
}

/** Whether the request is same-origin. Unlike cookies, origins include the port. */
export function isOwnOrigin(origin: string | undefined, host: string | undefined): boolean {
  return origin !== undefined && host !== undefined && origin === `http://${host}`;
}

type BrowserHeaders = {
  host?: string | undefined;
  origin?: string | undefined;
  'sec-fetch-site'?: string | string[] | undefined;
};

/**
 * Detects cross-site browser requests. Returns the offending site, or null if the request is allowed. Browsers always
 * send Origin or Sec-Fetch-Site with a page's requests, so a request with neither comes from another program and is
 * allowed. `Sec-Fetch-Site: none` means that the user typed the address.
 */
export function foreignPage({ host, origin, 'sec-fetch-site': site }: BrowserHeaders): string | null {
  if (origin === undefined && site === undefined) return null;
  if (!isLoopbackHost(host)) return host ?? 'nowhere';
  if (origin !== undefined) return isOwnOrigin(origin, host) ? null : origin;
  return site === 'none' || site === 'same-origin' ? null : 'another site';
}
