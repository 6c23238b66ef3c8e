/** What Electron's executable does on Windows before the application runs. Applied with ELECTRON_STUB_WINDOWS=1. */
import { writeSync } from 'node:fs';
import { Readable } from 'node:stream';

/** Matches what Electron treats as a URL, such as `http:`. A drive letter such as `C:` does not match. */
const URL_LIKE = /^[a-z][^\s:]+:/i;

export function applyWindowsRules(args: readonly string[]): void {
  // No argument may follow a URL, unless `--` came before it.
  const separator = args.indexOf('--');
  const checked = separator === -1 ? args : args.slice(0, separator);
  if (checked.slice(0, -1).some((argument) => URL_LIKE.test(argument))) process.exit(255);
  writeSync(1, '\r\n');
  const empty = Readable.from([]);
  Object.defineProperty(process, 'stdin', { configurable: false, get: () => empty });
}
