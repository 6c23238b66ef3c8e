/** Extracts the reason from the output of a Compose tool that failed. Pure. */
import { parseDocument } from 'yaml';

/** ANSI colour and cursor sequences. */
const CONTROLS = new RegExp(`${String.fromCharCode(27)}\\[[0-9;?]*[A-Za-z]`, 'g');

/** Splits output into lines, without ANSI sequences and empty lines. */
export function plainLines(output: string): string[] {
  return output
    .replaceAll(CONTROLS, '')
    .split(/[\r\n]+/)
    .map((line) => line.trimEnd())
    .filter((line) => line.trim() !== '');
}

/** Generic failure lines that give no cause. */
const GENERIC_FAILURE =
  /encountered errors while|returned a non-zero code|failed to build|did not complete successfully|^(error|service '.*'):?\s*$/i;
/** Matches warnings, such as a failed attempt. They are skipped, because the fatal error comes later. */
const WARNING = /^(\s*|time="[^"]*" level=)warn(ing)?\b/i;
/** Matches progress lines from Compose and BuildKit, which never state the cause. */
const PROGRESS = /^ (Container|Image|Network|Volume) |^#\d+ \[/;
/** Prefixes added by programs that only wrapped the error. */
const WRAPPER_PREFIXES =
  /^((WARNING|target \S+|failed to (solve|create task for container|create shim task|calculate checksum of ref \S+)|OCI runtime create failed|runc create failed|unable to start container process|error during container init): )+/;
const REASON = /error|cannot|could not|not found|no such|denied|unsupported|invalid|failed/i;

/**
 * Returns the output line that states the cause of the failure, with a file position if known. Null if there is no
 * output.
 */
export function errorLine(output: readonly string[]): string | null {
  const step = failedStep(output);
  const lines = step.length > 0 ? step : output;
  const reason =
    yamlError(lines) ??
    invalidBecause(lines) ??
    uncaughtError(lines) ??
    daemonError(lines) ??
    plainReason(lines) ??
    lines.at(-1)?.trim();
  return reason?.replace(WRAPPER_PREFIXES, '') ?? null;
}

/**
 * Returns the output of the failed BuildKit step, without the step number and timestamp (`#13 3.370 `) that start each
 * line.
 */
function failedStep(lines: readonly string[]): string[] {
  const [, step] = /^(#\d+) /.exec(lines.findLast((line) => /^#\d+ ERROR: process "/.test(line)) ?? '') ?? [];
  const output = new RegExp(`^${step} \\d+\\.\\d+ `);
  return lines.filter((line) => output.test(line)).map((line) => line.replace(output, ''));
}

/**
 * Finds a YAML error. `docker-compose` prints the error's position on the line after the message. If it prints several
 * positions, the last one is the most precise.
 */
function yamlError(lines: readonly string[]): string | null {
  const at = lines.findLastIndex((line) => /^\s*in "[^"]+", line \d+/.test(line));
  const [, file, line] = /in "(?:\.\/)?([^"]+)", line (\d+)/.exec(lines[at] ?? '') ?? [];
  if (file === undefined) return null;
  return `${file}, line ${line}: ${lines[at - 1]?.trim() ?? 'not valid YAML'}`;
}

/** Finds a Compose v1 validation error, whose detail is on the next line. */
function invalidBecause(lines: readonly string[]): string | null {
  const at = lines.findIndex((line) => line.endsWith('is invalid because:'));
  return at === -1 ? null : `${lines[at]} ${lines[at + 1]?.trim() ?? ''}`;
}

/** Finds an uncaught Node.js error, skipping the source excerpt that Node prints before it. */
const uncaughtError = (lines: readonly string[]): string | null =>
  lines.find((line) => /^\w*Error(?: \[\w+\])?: /.test(line)) ?? null;

/**
 * Returns the last error from the Docker daemon. Compose v2 prints it at the end; earlier errors about other services
 * are only cancellations.
 */
function daemonError(lines: readonly string[]): string | null {
  const start = 'Error response from daemon: ';
  const message = lines.findLast((line) => line.startsWith(start))?.slice(start.length);
  if (message === undefined) return null;
  const pullLine = lines.find((line) => line.startsWith(' ') && line.endsWith(` Error ${message}`));
  if (pullLine === undefined) return message;
  // Compose 2 names the service (` web Error …`), Compose 5 the image (` Image nginx Error …`).
  const [first, second] = pullLine.trim().split(/ +/);
  return `the image ${first === 'Image' ? second : `of ${first}`} cannot be pulled: ${message}`;
}

/** Finds the first line that looks like an error and states a cause. */
function plainReason(lines: readonly string[]): string | null {
  const reason = lines.find(
    (line) =>
      REASON.test(line) &&
      ![GENERIC_FAILURE, WARNING, PROGRESS].some((other) => other.test(line)) &&
      !line.endsWith('... error'),
  );
  return (
    reason
      ?.replace(/^(#\d+ )?\s*(ERROR: )+/, '')
      .replace(/^for (\S+) {2,}/, '$1: ')
      .trim() ?? null
  );
}

/**
 * Returns the line and message of a YAML syntax error, or null for a valid file. The file is parsed here because
 * Compose 2 often reports a line far above the real one.
 */
export function yamlSyntaxError(text: string): string | null {
  const [error] = parseDocument(text).errors;
  const line = error?.linePos?.[0].line;
  return line === undefined ? null : `line ${line}: ${error?.message.replace(/ at line \d+, column \d+:?.*/s, '')}`;
}

/**
 * Returns the unset variables that Compose warned about. Compose continues without them and then fails with a
 * misleading error, so the user needs to see them.
 */
export const unsetVariables = (lines: readonly string[]): string[] => [
  ...new Set(lines.flatMap((line) => /The \W*(\w+)\W* variable is not set/.exec(line)?.[1] ?? [])),
];

/** Whether Compose v1 rejected the file's syntax. */
export const isRejectedFile = (lines: readonly string[]): boolean =>
  lines.some((line) => /is invalid because:$|could not determine a constructor/.test(line));

/** Parses the output of `docker compose config --format json`, which may be interleaved with warnings. */
export const configJson = (output: readonly string[]): unknown =>
  JSON.parse(output.filter((line) => /^[\s{}]/.test(line)).join('\n'));
