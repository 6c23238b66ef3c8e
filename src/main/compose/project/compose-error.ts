/** Turns the output of a failed Compose command into the error whose advice fits its cause. */
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { OrreryError } from '#protocol/errors.ts';
import { errorLine, isRejectedFile, unsetVariables, yamlSyntaxError } from '#core/shared/services/tool-output.ts';
import { takenPort } from '../../shared/engine/docker/docker-errors.ts';
import { exampleOf } from './example-env.ts';

/**
 * The reason to report when `up` starts no service. Compose 1 succeeds silently in that case, and Compose 2 reports "no
 * service selected".
 */
export const NOTHING_STARTED = 'no service was started; those with a profile need COMPOSE_PROFILES';

/** Number of Compose's last output lines that are included in an error. */
const SHOWN_LINES = 40;
const PULL =
  /cannot be pulled|pull access denied|no such image|\/v2\/|failed to resolve (?:reference|source metadata)/i;
const NETWORK = /dial tcp|no such host|connection re(?:fused|set)|timeout|network is unreachable|proxyconnect/i;
/** Later releases of Compose let a file override what it includes. */
const OVERRIDDEN_INCLUDE = /conflicts with imported resource/;
const MISSING_ENV_FILE = /env file (.+?) not found|find env file: (.+)/i;

type Command = { version: string; folder: string; files: readonly string[] };

/** `port-taken`, `registry-unreachable`, `env-file-missing`, `compose-outdated` or `compose-failed`. */
export function composeError(lines: readonly string[], { version, folder, files }: Command): OrreryError {
  const port = lines.map(takenPort).find((taken) => taken !== null);
  if (port !== undefined) return new OrreryError('port-taken', { port });
  const line = errorLine(lines) ?? 'it said nothing';
  const yamlError = line.startsWith('yaml: ') ? yamlErrorIn(files) : null;
  const reason = yamlError ?? (line === 'no service selected' ? NOTHING_STARTED : line);
  const isPull = PULL.test(line);
  if (isPull && NETWORK.test(line)) return new OrreryError('registry-unreachable', { reason });
  if (OVERRIDDEN_INCLUDE.test(line) || (version.startsWith('1.') && isRejectedFile(lines)))
    return new OrreryError('compose-outdated', { version, reason });
  // Many files have optional variables, which say nothing about an image that is missing.
  const unset = isPull ? [] : unsetVariables(lines);
  const [, named = '', namedByCompose1 = ''] = MISSING_ENV_FILE.exec(line) ?? [];
  const envFile = named || namedByCompose1 || (unset.length > 0 || /required variable/.test(line) ? '.env' : null);
  const file = envFile && path.resolve(folder, envFile);
  const example = file && exampleOf(file);
  if (example) return new OrreryError('env-file-missing', { file, example, reason });
  return new OrreryError('compose-failed', {
    reason: unset.length === 0 ? reason : `${reason}; not set: ${unset.join(', ')}`,
    output: lines.slice(-SHOWN_LINES).join('\n'),
  });
}

function yamlErrorIn(files: readonly string[]): string | null {
  for (const file of files) {
    const syntaxError = existsSync(file) ? yamlSyntaxError(readFileSync(file, 'utf8')) : null;
    if (syntaxError !== null) return `${path.basename(file)}, ${syntaxError}`;
  }
  return null;
}
