/** Parses the `target` of a guarantee, and decides which protocol a request is sent with. */
import type { Login } from '#protocol/store-client.ts';

export type GuaranteeProtocol = 'http' | 'redis' | 'postgres' | 'mongodb';

const PROTOCOLS_BY_SCHEME = new Map<string, GuaranteeProtocol>([
  ['http', 'http'],
  ['https', 'http'],
  ['redis', 'redis'],
  ['valkey', 'redis'],
  ['tcp', 'redis'],
  ['postgres', 'postgres'],
  ['postgresql', 'postgres'],
  ['mongodb', 'mongodb'],
]);

export const schemeOf = (target: string): string | undefined => /^([^/]*):\/\//.exec(target.trim())?.[1]?.toLowerCase();

/** Returns the protocol that the target's scheme names; undefined if the scheme is missing or unsupported. */
export const protocolOfTarget = (target: string): GuaranteeProtocol | undefined =>
  PROTOCOLS_BY_SCHEME.get(schemeOf(target) ?? '');

/**
 * Returns the protocol of a request. SQL and MongoDB are recognised only by the scheme of the target. Otherwise, a
 * request is HTTP if its second word is a path, and Redis if not.
 */
export function protocolOf(target: string | readonly string[], request: string): GuaranteeProtocol {
  const declared = protocolOfTarget([target].flat()[0] ?? '');
  if (declared === 'postgres' || declared === 'mongodb') return declared;
  return /^\S+ +\//.test(request.trim()) ? 'http' : 'redis';
}

/**
 * A parsed target. `login` holds only the credentials that appear in the target itself. `path` is empty or starts with
 * a slash.
 */
export type TargetAddress = { scheme: string | null; host: string; port: number | null; path: string; login: Login };

const ADDRESS = /^(?:\w+:\/\/)?(?:([^:/@]*)(?::([^/]*))?@)?([a-z0-9][\w.-]*)(?::(\d{1,5}))?(\/.*)?$/di;

/** Parses `[scheme://][user:password@]host[:port][/path]`, keeping the case of the host. Null for anything else. */
export function parseTargetAddress(target: string): TargetAddress | null {
  const [, user, password, host, port, path = ''] = ADDRESS.exec(target.trim()) ?? [];
  if (host === undefined) return null;
  const login = { ...(user && { user: decoded(user) }), ...(password && { password: decoded(password) }) };
  return { scheme: schemeOf(target) ?? null, host, port: port === undefined ? null : Number(port), path, login };
}

/** Replaces the host of a target that `parseTargetAddress` accepts. */
export function withHost(target: string, host: string): string {
  const text = target.trim();
  const [from, to] = ADDRESS.exec(text)?.indices?.[3] ?? [0, 0];
  return text.slice(0, from) + host + text.slice(to);
}

/** Percent-decodes text. A percent sign that starts no escape is literal. */
export function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

/**
 * Removes the user and password from every address in a text. This includes addresses that have no scheme, and
 * passwords that contain `/`.
 */
export const withoutCredentials = (text: string): string =>
  text.replace(/:\/\/\S*@/g, '://').replace(/(^|\s)[^\s:/]*:(?!\/\/)\S*@/g, '$1');
