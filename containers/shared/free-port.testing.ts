import { mkdirSync, rmSync, statSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';

/** Test ports lie below the ephemeral range, so that a restarting node finds its port still free. */
const FROM = 12_000;
const TO = 32_000;
/** One lock folder per reserved port: tests run in several processes, and bind a port long after choosing it. */
const RESERVATIONS = path.join(tmpdir(), 'orrery-test-ports');
/** Reservations expire after this time, which exceeds any test run. */
const RESERVATION_TTL_MS = 1_800_000;

/** Returns an unused port that is reserved against other tests. */
export async function freePort(): Promise<number> {
  mkdirSync(RESERVATIONS, { recursive: true });
  for (;;) {
    const port = FROM + Math.floor(Math.random() * (TO - FROM));
    if (reserve(path.join(RESERVATIONS, String(port))) && (await canListen(port))) return port;
  }
}

function reserve(folder: string): boolean {
  const reservedAtMs = statSync(folder, { throwIfNoEntry: false })?.mtimeMs;
  if (reservedAtMs !== undefined && Date.now() - reservedAtMs > RESERVATION_TTL_MS)
    rmSync(folder, { recursive: true, force: true });
  try {
    mkdirSync(folder);
    return true;
  } catch {
    return false;
  }
}

function canListen(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(false));
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)));
  });
}
