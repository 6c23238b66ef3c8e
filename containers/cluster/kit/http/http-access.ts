/**
 * Access control for the cluster's HTTP servers, by the Host header and by the origin of the requesting web page. The
 * Host check is needed because another site can point its own domain at this machine (DNS rebinding), and browsers omit
 * Origin and Sec-Fetch-Site from some requests.
 */
import type { IncomingHttpHeaders } from 'node:http';
import { isIP } from 'node:net';
import { foreignPage } from '../../../shared/protocol/browser-origin.ts';
import { OrreryError } from '../../../shared/protocol/errors.ts';
import { WEBHOOK_AGENT } from '../../../shared/protocol/external.ts';

/** Names under which containers reach the host, where the nodes' ports are published. */
const HOST_NAMES = ['localhost', 'host.docker.internal', 'gateway.docker.internal', 'host.containers.internal'];
const HOST = /^(\[[0-9a-f:.]+\]|[a-z0-9_.-]+?)\.?(?::\d{0,5})?$/;
/** Fully qualified names of a Kubernetes service. */
const SERVICE = /^([a-z0-9-]+)\.[a-z0-9-]+\.svc(?:\.cluster\.local)?$/;
/**
 * Matches `0.0.0.0` and `::`, which are rejected in the Host header. These addresses reach this machine, but browsers
 * do not mark requests to them as cross-site.
 */
const UNSPECIFIED = /^[0:.]+$/;
const IPV4_MAPPED = /^::ffff:/;

/**
 * Whether browsers may call a GET route that has side effects. `never`: always rejected. `typed`: accepted only if the
 * user typed the URL, or the request comes from a page of the same origin.
 */
export type BrowserPolicy = 'never' | 'typed';

export class HttpAccess {
  /** Origins whose pages may call the cluster. */
  origins: ReadonlySet<string>;
  readonly #names: ReadonlySet<string>;

  constructor({ names = [], origins = [] }: { names?: readonly string[]; origins?: readonly string[] } = {}) {
    this.#names = new Set([...HOST_NAMES, ...names.map((name) => name.toLowerCase())]);
    this.origins = new Set(origins);
  }

  /**
   * Whether a Host header refers to this node. IP addresses are accepted, because DNS rebinding needs a domain name. A
   * missing header is accepted, because browsers always send one.
   */
  isKnownHost(header: string | undefined): boolean {
    if (header === undefined) return true;
    const name = HOST.exec(header.toLowerCase())?.[1];
    if (name === undefined) return false;
    const address = name.replace(/^\[|\]$/g, '');
    if (isIP(address) !== 0) return !UNSPECIFIED.test(address) && !IPV4_MAPPED.test(address);
    return this.#names.has(name) || name.endsWith('.localhost') || this.#names.has(SERVICE.exec(name)?.[1] ?? '');
  }

  /**
   * Checks a request's Host and Origin, and returns the origin to allow in CORS headers, or null if none is needed.
   * Throws `foreign-host`, `foreign-page`.
   * @param authority the host in the request target, if the target is an absolute URL
   */
  admit(headers: IncomingHttpHeaders, authority?: string): string | null {
    const { host, origin } = headers;
    for (const name of [authority, host]) {
      if (!this.isKnownHost(name)) throw new OrreryError('foreign-host', { host: String(name).slice(0, HOST_SHOWN) });
    }
    // Reject Orrery's own calls to webhook workers. Otherwise a worker could register a node's URL and make Orrery call
    // that node.
    if (headers['user-agent'] === WEBHOOK_AGENT) throw new OrreryError('foreign-page', { origin: 'a webhook' });
    if (origin !== undefined && this.origins.has(origin)) return origin;
    const foreign = foreignPage(headers);
    if (foreign !== null) throw new OrreryError('foreign-page', { origin: foreign.slice(0, HOST_SHOWN) });
    return null;
  }
}

const HOST_SHOWN = 100;

/** Whether the request comes from a browser and the `browsers` policy forbids it. */
export function isForbiddenBrowserRequest(headers: IncomingHttpHeaders, browsers: BrowserPolicy): boolean {
  const { 'sec-fetch-site': site, 'user-agent': agent = '', origin, referer } = headers;
  const isBrowser = site !== undefined || origin !== undefined || referer !== undefined || agent.startsWith('Mozilla/');
  return isBrowser && !(browsers === 'typed' && (site === 'none' || site === 'same-origin'));
}
