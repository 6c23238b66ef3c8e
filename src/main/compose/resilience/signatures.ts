/** Signs the copies of a webhook as its sender would. A secret is used only if it reproduces the signature that was captured. */
import { createHmac } from 'node:crypto';
import { signingTimeOf, isSignatureHeader } from '#core/compose/workload/delivery-identity.ts';
import type { Captured } from '#core/compose/workload/learned-requests.ts';
import type { RequestSpec, Signer } from '#core/shared/input/request-spec.ts';
import { bodyBytes } from '../../shared/load/request-bytes.ts';

/** What precedes the body in the signed text. */
type Prefix = (time: string, id: string) => string;
type Scheme = { digest: string; algorithm: string; encoding: 'hex' | 'base64'; key: Buffer; prefix: Prefix };

/** Those of GitHub and Shopify, Stripe, Paddle, Slack, and Standard Webhooks. */
const PREFIXES: Prefix[] = [
  () => '',
  (time) => `${time}.`,
  (time) => `${time}:`,
  (time) => `v0:${time}:`,
  (time, id) => `${id}.${time}.`,
];
const DIGESTS = { hex: /\b[\da-f]{40,}\b/g, base64: /[a-z\d+/]{27,}={1,2}/gi };
/** By the bytes of a digest. */
const ALGORITHMS: Partial<Record<number, string>> = { 20: 'sha1', 32: 'sha256', 64: 'sha512' };

const keysOf = (secret: string): Buffer[] => [
  Buffer.from(secret),
  ...(secret.startsWith('whsec_') ? [Buffer.from(secret.slice('whsec_'.length), 'base64')] : []),
];

const idIn = (headers: readonly (readonly [string, unknown])[]): string =>
  String(headers.find(([name]) => /^(?:webhook|svix)-id$/i.test(name))?.[1] ?? '');

const digestOf = ({ algorithm, key, prefix, encoding }: Scheme, time: string, id: string, body: Buffer): string =>
  createHmac(algorithm, key).update(prefix(time, id)).update(body).digest(encoding);

function* schemesFor(header: string, keys: readonly Buffer[]): Generator<Scheme> {
  for (const encoding of ['hex', 'base64'] as const)
    for (const digest of header.match(DIGESTS[encoding]) ?? []) {
      const algorithm = ALGORITHMS[Buffer.byteLength(digest, encoding)];
      if (algorithm === undefined) continue;
      for (const key of keys) for (const prefix of PREFIXES) yield { digest, algorithm, encoding, key, prefix };
    }
}

/** Undefined if the request has no signature, or none of `secrets` explains it. */
export function signerOf(captured: Captured, secrets: readonly string[], now = Date.now): Signer | undefined {
  const signatures = captured.headers.filter(([name]) => isSignatureHeader(name));
  if (signatures.length === 0) return undefined;
  const [time = '', id, body] = [signingTimeOf(captured), idIn(captured.headers), Buffer.from(captured.body, 'latin1')];
  const schemes = signatures
    .flatMap(([, value]) => [...schemesFor(value, secrets.flatMap(keysOf))])
    .filter((scheme) => digestOf(scheme, time, id, body) === scheme.digest);
  if (schemes.length === 0) return undefined;
  // A time that the signature does not cover may be a part of the event.
  const isTimed = schemes.some(({ prefix }) => prefix(time, id) !== '');
  return (request: RequestSpec) => {
    const headers = Object.entries(request.headers);
    // The leading digits give it the original's unit.
    const fresh = isTimed ? String(now()).slice(0, time.length) : time;
    const [freshId, freshBody] = [idIn(headers), bodyBytes(request) ?? Buffer.alloc(0)];
    const renew = (value: string): string =>
      schemes.reduce(
        (text, scheme) => text.replace(scheme.digest, digestOf(scheme, fresh, freshId, freshBody)),
        value.replace(time, fresh),
      );
    const signed = headers.filter(([name]) => isSignatureHeader(name) || /timestamp/i.test(name));
    const renewed = signed.map(([name, value]) => [name, typeof value === 'string' ? renew(value) : value.map(renew)]);
    return { ...request, headers: { ...request.headers, ...Object.fromEntries(renewed) } };
  };
}
