/**
 * Browser sessions of the web host. A one-time link gives the browser a cookie and a key. The cookie alone is not
 * enough, because browsers send cookies to every port on this machine. Only a page from the panel's origin can hold the
 * key.
 */
import { randomBytes } from 'node:crypto';
import { equalSecrets } from './access.ts';

/**
 * One browser's credentials. After login, the page exchanges `code` for `key`. The code stays valid until the key is
 * first used, so that the page can retry if the response is lost.
 */
type BrowserSession = { cookie: string; key: string; code: string | null };

/** Limits on unused links and on sessions; the oldest is evicted first. */
const LINKS_MAX = 20;
const SESSIONS_MAX = 100;

const secret = (): string => randomBytes(24).toString('base64url');

export class BrowserSessions {
  readonly #links: string[] = [];
  readonly #sessions: BrowserSession[] = [];

  /** Creates the token of a one-time link. */
  newLink(): string {
    const token = secret();
    this.#links.push(token);
    if (this.#links.length > LINKS_MAX) this.#links.shift();
    return token;
  }

  /** Redeems a one-time link and starts a session. Null for an unknown token. */
  redeem(token: string | null): { cookie: string; code: string } | null {
    const at = this.#links.findIndex((link) => equalSecrets(token, link));
    if (at < 0) return null;
    this.#links.splice(at, 1);
    const session = { cookie: secret(), key: secret(), code: secret() };
    this.#sessions.push(session);
    if (this.#sessions.length > SESSIONS_MAX) this.#sessions.shift();
    return session;
  }

  /** Exchanges the code for the key. Null if the cookie or code is wrong, or the key is already in use. */
  claimKey(cookie: string | null, code: string): string | null {
    const session = this.#find(cookie);
    if (session === undefined || session.code === null || !equalSecrets(code, session.code)) return null;
    return session.key;
  }

  /**
   * Whether the cookie belongs to a session. Without the session's key, a cookie grants access only to static files,
   * which hold no cluster data.
   */
  hasCookie(cookie: string | null): boolean {
    return this.#find(cookie) !== undefined;
  }

  /**
   * Whether the cookie and key match a session, which grants API access. On success, invalidates the session's code.
   */
  hasKey(cookie: string | null, key: string | null): boolean {
    const session = this.#find(cookie);
    if (session === undefined || !equalSecrets(key, session.key)) return false;
    session.code = null;
    return true;
  }

  #find(cookie: string | null): BrowserSession | undefined {
    return this.#sessions.find((session) => equalSecrets(cookie, session.cookie));
  }
}
