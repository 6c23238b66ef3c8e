/** Parses a webhook worker's URL and translates it for calls from the master. */
import { WEBHOOK_URL_LENGTH_MAX } from '../../../shared/protocol/external.ts';
import { isOwnHost } from '../../../shared/protocol/own-addresses.ts';

/** Whether a hostname refers to the host machine. */
const isOnHost = (hostname: string): boolean => isOwnHost(hostname) || hostname === 'host.docker.internal';

export type WebhookUrl = { ok: true; url: string } | { ok: false; reason: string };

/** Validates a worker's base URL and returns it without a trailing slash. */
export function readWebhookUrl(text: string): WebhookUrl {
  if (text.length > WEBHOOK_URL_LENGTH_MAX) {
    return { ok: false, reason: `webhook_url has more than ${WEBHOOK_URL_LENGTH_MAX} characters` };
  }
  if (!URL.canParse(text)) return { ok: false, reason: 'webhook_url must be like http://host:port' };
  const url = new URL(text);
  if (url.protocol !== 'http:') return { ok: false, reason: 'webhook_url must begin with http://' };
  if (url.username !== '' || url.password !== '') return { ok: false, reason: 'webhook_url may hold no password' };
  if (url.search !== '' || url.hash !== '') return { ok: false, reason: 'webhook_url may hold no ? and no #' };
  return { ok: true, url: `${url.origin}${url.pathname}`.replace(/\/+$/, '') };
}

/**
 * Returns the URL at which the master reaches a worker. Inside a container, `localhost` is the container itself, so it
 * is replaced by `hostGateway`, the hostname of the host machine. `hostGateway` is null if the master does not run in a
 * container.
 */
export function reachableUrl(url: string, hostGateway: string | null): string {
  const parsed = new URL(url);
  const isWildcard = parsed.hostname === '0.0.0.0' || parsed.hostname === '[::]';
  // A wildcard listen address is not a valid destination, so use loopback instead.
  const host = hostGateway ?? (isWildcard ? '127.0.0.1' : null);
  if (host === null || !isOnHost(parsed.hostname)) return url;
  parsed.hostname = host;
  return parsed.href.replace(/\/+$/, '');
}

/** Returns the URL's port if it refers to the host machine, otherwise null. */
export function portOnHost(url: string): number | null {
  const { hostname, port } = new URL(url);
  return isOnHost(hostname) ? Number(port || 80) : null;
}
