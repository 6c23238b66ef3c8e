/** Reads the HTTP paths from the command of a container's health check. Pure. */

const OWN_NAME = String.raw`localhost|127(?:\.\d+){3}|0\.0\.0\.0|\[::1?\]|\$\(hostname[^)]*\)|\$\{?HOSTNAME\}?`;
const PORT = String.raw`:(?:\d+|\$\{[^}]*\}|\$\w+)`;
/** A path with a query or a variable does not match: it may hold a secret, and the paths are stored in the journal. */
const ADDRESS = new RegExp(
  String.raw`(?<=^|[\s'"\`(=])(https?://)?(${OWN_NAME}|[\w.-]+)(?:${PORT})?(/[\w./~%-]*)(?=$|[\s'"\`),;|&])`,
  'g',
);
const IS_OWN_NAME = new RegExp(`^(?:${OWN_NAME})$`);
/** The ways in which curl, wget and HTTP libraries send something other than a GET. */
const NOT_A_READ =
  /\s-[a-zA-Z]*[dFT](?:\s+|['"@])(?!\d+\s)|\s--(?:data|json|form|upload|post|body)|(?:-X|--request|method)\W*(?:POST|PUT|PATCH|DELETE)|\.(?:post|put|patch|delete)\(|\bdata\s*=/;

/** The paths that the check reads from its own container. `test` is the `test` of Docker's health check. */
export function healthPathsIn(test: readonly string[], service: string): string[] {
  const command = test.slice(1).join(' ');
  if (NOT_A_READ.test(command)) return [];
  // Database clients also take addresses without a scheme, such as `localhost:27017/test`.
  const isHttpClient = /\b(?:curl|wget)\b/.test(command);
  const paths = [...command.matchAll(ADDRESS)].flatMap(([, scheme, host = '', path = '']) =>
    (scheme !== undefined || isHttpClient) && (host === service || IS_OWN_NAME.test(host)) ? path : [],
  );
  return [...new Set(paths)];
}
