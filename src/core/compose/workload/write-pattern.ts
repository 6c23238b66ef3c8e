/** The patterns of `--write`: `POST /orders/*`, `POST web:8000/orders`, a URL, the name of an action, or `*` for all. Pure. */

/** One way to name a request. `target` is its path and query, and `names` tell apart the requests that share those. */
type WriteName = { method: string; hosts: string[]; target: string; names: string[] };

const REQUEST = /^([a-z]+)\s+(?:https?:\/\/)?([\w.-]+(?::\d+)?)?(\/[^\s?#]*)(\?[^\s#]*)?(?:(?:\s+#?|#)([\w*.-]+))?$/i;
const OPERATION = /^(?:mutation\s+|#)?(?!(?:get|post|put|patch|delete)$)([a-z_][\w*.-]*|\*)$/i;

export const isWritePattern = (pattern: string): boolean =>
  [REQUEST, OPERATION].some((form) => form.test(pattern.trim()));

const decoded = (text: string): string =>
  text.replaceAll(/(?:%(?!2f)[\da-f]{2})+/gi, (bytes) => new URLSearchParams(`v=${bytes}`).get('v') ?? '').normalize();

function matches(glob: string, text: string, flags = ''): boolean {
  const source = decoded(glob)
    .replaceAll(/[^\w*/]/g, '\\$&')
    .replaceAll(/\*+/g, '[^/?]*');
  return new RegExp(`^${source}$`, flags).test(decoded(text));
}

/** `*` stands for one path segment or a part of one. A pattern without a host, query or operation matches any. */
export function matchesWrite(pattern: string, request: WriteName): boolean {
  const isAmong = (glob: string | undefined, texts: string[]): boolean =>
    glob === undefined || texts.some((text) => matches(glob, text, 'i'));
  const operation = OPERATION.exec(pattern.trim())?.[1];
  if (operation !== undefined) return operation === '*' || isAmong(operation, request.names);
  const [, method = '', host, path = '', query, name] = REQUEST.exec(pattern.trim()) ?? [];
  const ownPath = request.target.replace(/\?.*/, '');
  const local = (address: string): string => address.replace(/^127\.0\.0\.1\b/, 'localhost');
  return (
    method.toUpperCase() === request.method &&
    isAmong(host && local(host), request.hosts.map(local)) &&
    (matches(path, ownPath) || matches(path.replace(/\/$/, ''), ownPath.replace(/\/$/, ''))) &&
    (query === undefined || matches(query, request.target.slice(ownPath.length))) &&
    isAmong(name, request.names)
  );
}
