/** Matches requests to routes. Static paths are looked up in a map, and paths with parameters with find-my-way. */
import findMyWay from 'find-my-way';
import { OrreryError } from '../../../shared/protocol/errors.ts';
import type { HttpMethod, Route } from './http-types.ts';

const NO_PARAMS: Record<string, string> = Object.freeze({});
const PATH_BYTES_MAX = 8 * 1024;
const METHODS = ['GET', 'POST', 'PUT', 'DELETE', 'HEAD'] as const;

export type Match = { route: Route; params: Record<string, string> };

export const unknownPath = (path: string): OrreryError =>
  new OrreryError('unknown-path', { path, instead: 'a path that /docs lists' });

/** Finds the route for a method and path. A GET route also serves HEAD, unless the path has its own HEAD route. */
export class Router {
  readonly #staticRoutes = new Map<string, Map<string, Match>>(METHODS.map((method) => [method, new Map()]));
  readonly #patternRoutes = findMyWay({ maxParamLength: PATH_BYTES_MAX, caseSensitive: true });

  constructor(routes: readonly Route[]) {
    for (const route of routes) this.#add(route.method, route);
    for (const route of routes) {
      const hasHeadRoute = routes.some((other) => other.method === 'HEAD' && other.path === route.path);
      if (route.method === 'GET' && !hasHeadRoute) this.#add('HEAD', route);
    }
  }

  /** The route for a method and a path without query. Throws `bad-request`, `unknown-path`, `method-not-allowed`. */
  find(method: string, path: string): Match {
    const match = this.#lookup(method, path);
    if (match !== null) return match;
    if (!isWellEncoded(path))
      throw new OrreryError('bad-request', { reason: 'the path is not valid percent-encoded UTF-8' });
    const allow = this.methodsOf(path);
    if (allow.length === 0) throw unknownPath(path);
    throw new OrreryError('method-not-allowed', { method, allow: allow.join(', ') });
  }

  /** The methods that have a route for a path. */
  methodsOf(path: string): string[] {
    return METHODS.filter((method) => this.#lookup(method, path) !== null);
  }

  #add(method: HttpMethod, route: Route): void {
    if (/[:*]/.test(route.path)) this.#patternRoutes.on(method, route.path, () => {}, route);
    else this.#staticRoutes.get(method)?.set(route.path, { route, params: NO_PARAMS });
  }

  #lookup(method: string, path: string): Match | null {
    const match = this.#staticRoutes.get(method)?.get(path);
    if (match !== undefined) return match;
    const knownMethod = METHODS.find((candidate) => candidate === method);
    const routeMatch = knownMethod === undefined ? null : this.#patternRoutes.find(knownMethod, path);
    if (routeMatch === null) return null;
    const params: Record<string, string> = {};
    for (const [name, value] of Object.entries(routeMatch.params)) if (value !== undefined) params[name] = value;
    return { route: routeMatch.store as Route, params };
  }
}

function isWellEncoded(path: string): boolean {
  try {
    // `decodeURIComponent` throws for an invalid path. The result must be used, because the bundler would otherwise
    // remove the call.
    return decodeURIComponent(path).length > 0;
  } catch {
    return false;
  }
}
