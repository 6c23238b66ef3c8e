/** One of the user's requests, with the place in the project to which it goes. */
import { brotliDecompressSync, unzipSync, zstdDecompressSync } from 'node:zlib';
import type { ResponseEnd } from '#contract/inputs.ts';
import { splitAddress, type RequestSpec } from '#core/shared/input/request-spec.ts';
import {
  hostPortOf,
  isLocalAddress,
  mappingOf,
  publishedHostOf,
  type RequestTarget,
} from '#core/shared/input/request-targets.ts';
import { pageRequestOf } from '#core/compose/workload/redirect-page.ts';
import { HOST } from '#core/compose/resilience/edge.ts';
import { serviceOf } from '#core/compose/resilience/recording/recorder.ts';
import type { HttpResponse } from '#core/compose/resilience/recording/response-classifier.ts';
import type { NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { sendRequest, type SendOptions } from '../../shared/system/http-client.ts';
import { AddressedRequest } from '#core/compose/workload/addressed-request.ts';

/** A larger body is not read. */
const BODY_BYTES_MAX = 2 * 1_048_576;
const PAGE_TIMEOUT_MS = 10_000;
const DECOMPRESSORS = new Map<string, (bytes: Buffer, options: { maxOutputLength: number }) => Buffer>([
  ['gzip', unzipSync],
  ['deflate', unzipSync],
  ['br', brotliDecompressSync],
  ['zstd', zstdDecompressSync],
]);

export class ProjectRequest extends AddressedRequest {
  /** The service that receives it, or `HOST`. */
  readonly service: string;

  constructor(spec: RequestSpec, target: RequestTarget, nodes: readonly NodeSnapshot[]) {
    super(spec, target);
    const node = nodes.find((one) =>
      target.service === null ? one.service?.hostNetwork : one.node === target.service,
    );
    this.service = node === undefined ? HOST : serviceOf(node);
  }

  isReachable(nodes: readonly NodeSnapshot[]): boolean {
    return hostPortOf(this.target, nodes) !== null;
  }

  /** Sends `copy`, which is the request with its mark. Rejects if the service is down, or if the signal aborts. */
  async send(
    copy: RequestSpec,
    nodes: readonly NodeSnapshot[],
    options: Partial<SendOptions> & Pick<SendOptions, 'signal'>,
  ): Promise<ResponseEnd> {
    const hostPort = hostPortOf(this.target, nodes);
    if (hostPort === null) throw new Error(`${this.target.service} is down`);
    const { url, hostHeader } = destinationOf(copy, this.target, hostPort, nodes);
    const defaultHeaders = {
      ...options.defaultHeaders,
      ...(hostHeader !== null && { host: hostHeader }),
      accept: '*/*',
      'user-agent': 'node',
    };
    return sendRequest(url, copy.sign?.(copy) ?? copy, { ...options, defaultHeaders });
  }

  /** Like `send`, but resolves with the whole response, or with null if none arrived. */
  async fetch(...[copy, nodes, options]: Parameters<ProjectRequest['send']>): Promise<HttpResponse | null> {
    const chunks: Buffer[] = [];
    let bytes = 0;
    let headers: HttpResponse['headers'] = {};
    const { outcome, status } = await this.send(copy, nodes, {
      ...options,
      onStatus(status, received = {}) {
        headers = received;
        options.onStatus?.(status, received);
      },
      onData(chunk) {
        bytes += chunk.length;
        if (bytes <= BODY_BYTES_MAX) chunks.push(chunk);
      },
    });
    if (outcome !== 'complete' || status === null) return null;
    return { status, headers, body: bytes > BODY_BYTES_MAX ? null : decodeBody(Buffer.concat(chunks), headers) };
  }

  /** The response to `copy`, with the page to which it redirects. That is empty if it could not be read. Never rejects. */
  async withPage(
    copy: RequestSpec,
    response: HttpResponse,
    nodes: readonly NodeSnapshot[],
    signal: AbortSignal,
  ): Promise<HttpResponse> {
    const request = pageRequestOf(copy, response);
    const limited = AbortSignal.any([signal, AbortSignal.timeout(PAGE_TIMEOUT_MS)]);
    const page = request && (await this.fetch(request, nodes, { signal: limited }).catch(() => null));
    return { ...response, page: page?.body ?? '' };
  }
}

export function decodeBody(bytes: Buffer, headers: HttpResponse['headers']): string | null {
  const decompress = DECOMPRESSORS.get(String(headers['content-encoding']).toLowerCase());
  const charset = /charset="?([\w-]+)/i.exec(String(headers['content-type']))?.[1];
  try {
    const content = decompress && bytes.length > 0 ? decompress(bytes, { maxOutputLength: BODY_BYTES_MAX }) : bytes;
    return new TextDecoder(charset).decode(content);
  } catch {
    return null;
  }
}

/**
 * Returns the URL to connect to. `hostHeader` keeps the host name from the user's URL, because proxies use that name
 * for routing and sites use it for redirects. For that reason, a copy gets the original's port in it.
 */
function destinationOf(
  { address }: RequestSpec,
  target: RequestTarget,
  hostPort: number,
  nodes: readonly NodeSnapshot[],
) {
  const { scheme, userinfo, host, port, path, query } = splitAddress(address);
  // For a program on this machine, use `localhost`, which tries both IPv4 and IPv6. For a container, use 127.0.0.1,
  // unless its port is published on another address.
  const connectTo =
    publishedHostOf(target, nodes) ??
    (host.startsWith('127.') && isLocalAddress(host) ? host : target.service === null ? 'localhost' : '127.0.0.1');
  const keepsName = isLocalAddress(host) && host !== '' && host !== '::1';
  const original = mappingOf(target, nodes)?.original;
  return {
    url: `${scheme ?? 'http'}://${userinfo}${connectTo}:${hostPort}${path}${query}`,
    hostHeader: keepsName ? [host, port ?? []].flat().join(':') : original ? `${connectTo}:${original}` : null,
  };
}
