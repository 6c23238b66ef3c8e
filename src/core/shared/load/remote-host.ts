/** Parses URLs as users type them, and tells local from remote hosts. */
import { isOwnHost } from '#protocol/own-addresses.ts';
import type { LoadTarget } from './load-plan.ts';

/** An address without a scheme, as curl and browsers accept it: localhost, a dotted name or an IP address. */
const BARE_ADDRESS = /^(?:localhost|[\w-]+(?:\.[\w-]+)+|\[[\da-f:.]+\])(?::\d+)?(?:[/?#]|$)/i;
/** `::1` without brackets, with or without a port. */
const BARE_LOOPBACK = /^(https?:\/\/)?::1(?=[:/?#]|$)/i;
const HOST = /^(\w+:\/\/(?:[^@/?#]*@)?)(?:\[[^\]]*\]|[^:/?#]*)/;
/** Hosts that `asLocalhost` leaves unchanged: `localhost` itself and 127.x addresses. */
const PLAIN_LOCALHOST = /localhost\.?$|^127\./i;

/** Normalises a typed address to a URL: `Localhost:8000`, `HTTP://localhost`, `:8000/path`, `[::1]:8000`. */
export function parseAddress(text: string): string | null {
  const input = text
    .trim()
    .replace(/^:(?=\d)/, 'localhost:')
    .replace(BARE_LOOPBACK, (_, scheme = '') => `${scheme}[::1]`);
  const url = BARE_ADDRESS.test(input)
    ? `http://${input}`
    : input.replace(/^https?:/i, (scheme) => scheme.toLowerCase());
  return /^https?:\/\//.test(url) && URL.canParse(url) ? asLocalhost(url) : null;
}

/**
 * Rewrites other spellings of this machine, such as `[::1]`, to `localhost`, so that the client tries both loopback
 * addresses. Containers publish their ports on 127.0.0.1, while some programs listen on ::1.
 */
export function asLocalhost(url: string): string {
  if (!URL.canParse(url)) return url;
  const { hostname } = new URL(url);
  return isOwnHost(hostname) && !PLAIN_LOCALHOST.test(hostname) ? url.replace(HOST, '$1localhost') : url;
}

/** Returns the URL's host name if it is remote; null if it refers to this machine. */
export function remoteHostOf(url: string): string | null {
  const { hostname } = new URL(url);
  return isOwnHost(hostname) ? null : hostname;
}

/** Returns the remote host of a load target; null for a local URL or the built-in cluster. */
export const remoteHost = (target: LoadTarget): string | null =>
  target.kind === 'http' ? remoteHostOf(target.url) : null;
