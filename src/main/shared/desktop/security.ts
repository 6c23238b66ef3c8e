/** Security policy for the desktop's windows, as pure functions. Enforced in window.ts and app-scheme.ts. */

export const SCHEME = 'app';
/** URL of the renderer's page. Unlike an HTTP port, this custom scheme cannot be served by another program. */
export const PAGE = `${SCHEME}://ui/`;

/** Whether a URL has the renderer's origin. The app's windows may show only this origin, and no other is served. */
export function isOwnPage(address: string): boolean {
  const url = URL.parse(address);
  return url !== null && url.protocol === `${SCHEME}:` && url.host === 'ui' && url.username === '';
}

/** Base URL of the user guide, which is served from the renderer's origin. */
export const GUIDE = `${PAGE}guide/`;

/** How to handle a URL that the page opens in a new window. `ask`: confirm, then open it in the browser. */
export function decideOpen(address: string): 'guide' | 'ask' | 'deny' {
  const url = URL.parse(address);
  if (url?.href.startsWith(GUIDE)) return 'guide';
  return url !== null && (url.protocol === 'https:' || url.protocol === 'http:') ? 'ask' : 'deny';
}

/** Grants only clipboard writes, for the copy buttons. Reading the clipboard is a separate permission. */
export function isPermitted(permission: string, requester: string): boolean {
  return permission === 'clipboard-sanitized-write' && isOwnPage(requester);
}

/** Whether a message comes from our page itself, not from a frame within it or from elsewhere. */
export function isTrustedSender(sender: { url: string; parent: unknown } | null): boolean {
  return sender !== null && sender.parent === null && isOwnPage(sender.url);
}
