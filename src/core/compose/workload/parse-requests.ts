/**
 * Parses the requests that users type or paste. Each is a curl command, or a line such as `GET web:8000/orders` that may end with
 * curl's options. Error messages name the host at most, because everything else may be secret.
 */
import { requestFromOptions, type ReadFile } from './curl-options.ts';
import { throwUsageError } from '../../shared/input/parse-values.ts';
import { REQUEST_LIMITS, splitAddress, type RequestSpec } from '../../shared/input/request-spec.ts';
import { fromByteString, splitCommand, toByteString } from './shell-words.ts';

const EXAMPLE = 'GET web:8000/orders';
const METHODS: ReadonlySet<string> = new Set(
  'GET HEAD POST PUT PATCH DELETE OPTIONS TRACE QUERY SEARCH PURGE REPORT PROPFIND PROPPATCH MKCOL MKCALENDAR ACL COPY MOVE LOCK UNLOCK'.split(
    ' ',
  ),
);

/** White space, byte order marks and comment lines between requests, as bytes. */
const BLANK = /^(?:[ \t\r\n]|\xc2\xa0|\xef\xbb\xbf|#[^\n]*)+/;
/** The start of a curl command, with an optional shell prompt. */
const CURL = /^(?:[$>] +)?curl(?:\.exe)?(?=[ \t\r\n]|\xc2\xa0|$)/i;
/**
 * Matches a request line: an optional method and an address. Shell quoting rules do not apply to the address, because
 * URLs can contain `$`, `&` and `'`.
 */
const LINE = /^(?:([A-Za-z]+)(?:[ \t]|\xc2\xa0)+(?=[^ \t\r\n-]))?((?:(?!\xc2\xa0)[^ \t\r\n])+)(?: HTTP\/[\d.]+)?/;
const OTHER_FORMAT = /^(?:(?:await )?fetch\(|\$session\b|Invoke-(?:WebRequest|RestMethod)|wget )/i;

const refuseFile: ReadFile = () => throwUsageError('files can be read only on the command line; paste the content');

/**
 * Parses all requests in a text. Throws `bad-usage` if one is invalid. Without `readFile`, curl options that name a
 * file are rejected.
 */
export function parseRequests(text: string, readFile: ReadFile = refuseFile): RequestSpec[] {
  const requests: RequestSpec[] = [];
  // A carriage return ends a line only in a text without line feeds. Elsewhere it may be part of a body.
  let rest = toByteString(text.includes('\n') ? text : text.replaceAll('\r', '\n')).replace(BLANK, '');
  while (rest !== '') {
    if (requests.length === REQUEST_LIMITS.count) refuseCount();
    const next = parseFirst(rest, readFile);
    requests.push(validated(next.request));
    rest = next.rest.replace(BLANK, '');
  }
  return requests;
}

export const refuseCount = (): never => throwUsageError(`a run can repeat at most ${REQUEST_LIMITS.count} requests`);

function parseFirst(text: string, readFile: ReadFile): { request: RequestSpec; rest: string } {
  if (OTHER_FORMAT.test(text)) throwUsageError('this is not a curl command; in the browser, use “Copy as cURL”');
  if (text.startsWith('{')) throwUsageError('this is JSON, not a request; a HAR file is opened by its name');
  if (text.startsWith('-'))
    throwUsageError('a line starts with an option; end the line before it with a backslash, or join the two');
  const [command] = CURL.exec(text) ?? [];
  if (command !== undefined) {
    const { words, rest } = splitCommand(text.slice(command.length));
    return { request: { ...requestFromOptions(words, readFile), source: 'curl' }, rest };
  }
  const [line = '', method, address = ''] = LINE.exec(text) ?? [];
  const { words, rest } = splitCommand(text.slice(line.length));
  const options = [...(method === undefined ? [] : ['-X', method]), address.replace(/^(['"])(.*)\1$/, '$2'), ...words];
  return { request: { ...requestFromOptions(options, readFile), source: 'line' }, rest };
}

function validated(request: RequestSpec): RequestSpec {
  const method = request.method.toUpperCase();
  if (!METHODS.has(method))
    throwUsageError(`${fromByteString(method.slice(0, 12))} is not an HTTP method; write a request like ${EXAMPLE}`);
  const { scheme, host, port, path } = splitAddress(request.address);
  if (request.address.length > REQUEST_LIMITS.addressLength)
    throwUsageError('an address is longer than 8,000 characters');
  if (scheme !== null && scheme !== 'http' && scheme !== 'https')
    throwUsageError(`${scheme}:// is not supported; only HTTP and HTTPS requests can be repeated`);
  if (host === '' && port === null) throwUsageError(`a request needs a service and a port, like ${EXAMPLE}`);
  if (METHODS.has(host) && port === null && path === '')
    throwUsageError(`${host} has no address; write a request like ${EXAMPLE}`);
  if (port !== null && !(/^\d{1,5}$/.test(port) && Number(port) > 0 && Number(port) < 65_536))
    throwUsageError(`the port of ${host} is not a number from 1 to 65535`);
  return { ...request, method };
}
