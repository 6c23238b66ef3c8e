// Preloaded into Electron's install.js to add progress output and resume downloads after a stall, a lost connection or
// a restart. install.js still handles the URL, mirror, checksum and unpacking.
import { appendFileSync, createReadStream, mkdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';

const partFile = process.env.ORRERY_DOWNLOAD_PART;
/** Idle timeout of a connection. */
const STALLED_MS = 20_000;
/** Limit on consecutive attempts without progress. */
const ATTEMPTS_MAX = 3;
const MB = 1e6;

const plainFetch = globalThis.fetch;
globalThis.fetch = async (url) => {
  const first = await request(url, partBytes());
  if (!first.response.ok) return first.response;
  const length = first.response.headers.get('content-length');
  const total = length === null ? Infinity : first.offset + Number(length);
  const headers = length === null ? {} : { 'content-length': String(total) };
  return new Response(ReadableStream.from(download(url, first, total)), { headers });
};
// The parent reports the failure in one sentence.
console.error = (text) => process.stdout.write(`${text}\n`);

const partBytes = () => statSync(partFile, { throwIfNoEntry: false })?.size ?? 0;

/** Requests the range from `offset`; a server without range support sends the whole file. */
async function request(url, offset) {
  const stalled = new AbortController();
  const watch = setTimeout(() => stalled.abort(new Error('nothing came')), STALLED_MS);
  const headers = offset === 0 ? {} : { Range: `bytes=${offset}-` };
  try {
    const response = await plainFetch(url, { headers, signal: stalled.signal });
    if (response.status === 416) {
      rmSync(partFile, { force: true });
      return await request(url, 0);
    }
    return { response, offset: response.status === 206 ? offset : 0, stalled, watch };
  } catch (error) {
    clearTimeout(watch);
    const reason = error.cause?.code ?? error.cause?.message ?? error.message;
    throw new Error(`${new URL(url).host} does not answer (${reason}); behind a proxy, set HTTPS_PROXY`, {
      cause: error,
    });
  }
}

/** Yields the whole file: the saved part, then the rest. `total`: its size in bytes, or Infinity if unknown. */
async function* download(url, first, total) {
  mkdirSync(path.dirname(partFile), { recursive: true });
  if (first.offset === 0) writeFileSync(partFile, '');
  else yield* createReadStream(partFile);
  let connection = first;
  let got = first.offset;
  for (let failures = 0; got < total;) {
    const before = got;
    try {
      // Skip the saved bytes if the server restarted from the beginning.
      let known = got - connection.offset;
      for await (const chunk of connection.response.body) {
        connection.watch.refresh();
        const news = chunk.subarray(Math.min(known, chunk.length));
        known -= chunk.length - news.length;
        appendFileSync(partFile, news);
        got += news.length;
        show(got, total);
        yield news;
      }
      if (total === Infinity) break;
    } catch (error) {
      failures = got > before ? 0 : failures + 1;
      if (failures >= ATTEMPTS_MAX) throw error;
    } finally {
      clearTimeout(connection.watch);
    }
    if (got < total) connection = await again(url, got);
  }
  // Discard the partial file, so that a checksum failure leads to a fresh download.
  rmSync(partFile, { force: true });
}

async function again(url, got) {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await request(url, got);
    } catch (error) {
      if (attempt >= ATTEMPTS_MAX) throw error;
      await new Promise((resolve) => setTimeout(resolve, 1_000 * attempt));
    }
  }
}

let shown = -1;
function show(got, total) {
  // A list of checksums, say, or a file of unknown size.
  if (total < MB || total === Infinity) return;
  const isTerminal = process.stderr.isTTY;
  const percent = Math.floor((100 * got) / total);
  const step = isTerminal ? percent : Math.floor(percent / 10);
  if (step === shown) return;
  shown = step;
  const text = `Electron: ${(got / MB).toFixed(0)} of ${(total / MB).toFixed(0)} MB`;
  process.stderr.write(isTerminal ? `\r${text}${got === total ? '\n' : ''}` : `${text}\n`);
}
