/** Serves the built renderer, for the web host and the desktop's app:// scheme. */
import { randomBytes } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import path from 'node:path';

/** Placeholder in the built index.html for each response's CSP nonce. */
const NONCE_PLACEHOLDER = '__CSP_NONCE__';

/** The Content-Security-Policy: same-origin resources only; inline scripts and styles need the nonce. */
function contentPolicy(nonce: string): string {
  return [
    "default-src 'none'",
    `script-src 'self' 'nonce-${nonce}'`,
    `style-src 'self' 'nonce-${nonce}'`,
    "img-src 'self' data:",
    "font-src 'self'",
    "connect-src 'self'",
    "base-uri 'none'",
    "form-action 'none'",
    "frame-ancestors 'none'",
  ].join('; ');
}

/** Security headers of every response. */
export const SECURITY_HEADERS = {
  'X-Content-Type-Options': 'nosniff',
  'Referrer-Policy': 'no-referrer',
  'Cross-Origin-Opener-Policy': 'same-origin',
  'Cross-Origin-Resource-Policy': 'same-origin',
} as const;

export type FileResponse = { status: number; headers: Record<string, string>; body: string | Uint8Array<ArrayBuffer> };

const TYPES: Readonly<Record<string, string>> = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.json': 'application/json; charset=utf-8',
  '.svg': 'image/svg+xml',
  '.png': 'image/png',
  '.jpg': 'image/jpeg',
  '.ico': 'image/x-icon',
  '.woff2': 'font/woff2',
  '.woff': 'font/woff',
  '.gz': 'application/gzip',
  '.orrery': 'application/octet-stream',
};

/**
 * Maps a URL path to a file in the renderer's folder; null if it is invalid. Only plain names are accepted, which rules
 * out path traversal in any encoding.
 */
export function fileNameOf(urlPath: string): string | null {
  if (urlPath === '/') return 'index.html';
  const segments = urlPath.slice(1).split('/');
  if (!urlPath.startsWith('/') || !segments.every((segment) => /^[A-Za-z0-9_-][A-Za-z0-9._-]*$/.test(segment))) {
    return null;
  }
  return Object.hasOwn(TYPES, path.extname(urlPath)) ? segments.join('/') : null;
}

/** Responds with a file from `folder`, or 404. Each page gets a fresh nonce. */
export async function readRendererFile(folder: string, urlPath: string): Promise<FileResponse> {
  const name = fileNameOf(urlPath);
  const content = name === null ? null : await readBuilt(folder, name);
  if (name === null || content === null) {
    const headers = { ...SECURITY_HEADERS, 'Content-Type': 'text/plain; charset=utf-8', 'Cache-Control': 'no-store' };
    return { status: 404, headers, body: 'There is no such file.\n' };
  }
  const nonce = randomBytes(16).toString('base64url');
  const extension = path.extname(name);
  const headers = {
    ...SECURITY_HEADERS,
    'Content-Type': TYPES[extension] ?? 'application/octet-stream',
    'Content-Security-Policy': contentPolicy(nonce),
    // Files under assets/ can be cached indefinitely, because their names include a hash of their content.
    'Cache-Control': name.startsWith('assets/') ? 'private, max-age=31536000, immutable' : 'no-store',
  };
  const body = extension === '.html' ? content.toString('utf8').replaceAll(NONCE_PLACEHOLDER, nonce) : content;
  return { status: 200, headers, body };
}

/** The npm package holds the guide's screenshots, its schema and the sample recording only once, among its sources. */
function sourceOf(name: string): string | undefined {
  if (name.startsWith('recordings/')) return `src/renderer/public/${name}`;
  const inDocs = /^guide\/(pages\/[\w-]+\.\w+|[\w-]+\.(?:png|schema\.json))$/.exec(name)?.[1];
  return inDocs && `docs/${inDocs}`;
}

async function readBuilt(folder: string, name: string) {
  const [built, source] = [await readFile(path.join(folder, name)).catch(nullIfMissing), sourceOf(name)];
  if (built !== null || source === undefined) return built;
  return readFile(path.join(folder, '../..', source)).catch(nullIfMissing);
}

function nullIfMissing(error: unknown): null {
  const code = error instanceof Error && 'code' in error ? error.code : undefined;
  if (code === 'ENOENT' || code === 'EISDIR' || code === 'ENOTDIR') return null;
  throw error;
}
