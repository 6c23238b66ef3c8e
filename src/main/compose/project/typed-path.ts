/** Normalises a typed or pasted path: `~`, the quotes that Windows adds when copying, and `file://` URLs. */
import os from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';

export function typedPath(typed: string, home = os.homedir()): string {
  const unquoted = typed.trim().replace(/^(["'])(.*)\1$/, '$2');
  if (/^file:\/\//i.test(unquoted)) {
    try {
      return fileURLToPath(unquoted);
    } catch {
      // Return a remote or malformed URL unchanged, so that the error shows what was typed.
      return unquoted;
    }
  }
  return unquoted === '~' || /^~[/\\]/.test(unquoted) ? path.join(home, unquoted.slice(1)) : unquoted;
}
