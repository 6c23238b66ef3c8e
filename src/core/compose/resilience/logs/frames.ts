/** Reads the frames of stack traces: Node.js, Python, Go, the JVM, Ruby, PHP and .NET. Pure. */
import type { BindMount } from '../../../shared/services/container.ts';

/** Where the host may have the files of a container: its bind mounts, and its service's build context. */
export type SourceRoots = { mounts: BindMount[]; context: string | null };

/** `library` is null in the application's own code. Frames of the runtime itself are left out. */
export type Frame = { file: string; line: number; library: string | null };

const PYTHON = /^[\s|]*File "([^"]+)", line (\d+)/;
const JVM = /^\s*at (?:[\w.@-]*\/){0,2}([\w$.]+)\.[\w$<>-]+\((\w+\.\w+):(\d+)\)/;
/** A library of .NET ships without line numbers, so only its namespace is known. */
const DOTNET_LIBRARY = /^\s*at ([A-Z]\w+)\.[^\s(]+\([^:]*\)$/;
const WITH_PATH = [
  PYTHON,
  // .NET
  /^\s*at .*\) in (.+):line (\d+)/,
  // Node.js
  /^\s*at (?:[^(]*\(|async )?(?:file:\/\/)?(.+?):(\d+):\d+\)?(?: \{|,)?$/,
  // Go
  /^\t(\S+\.go):(\d+)/,
  // Ruby. Its first frame precedes the message, and Rails shortens a gem's path to `name (version) lib/…`.
  /(?:^|\s)((?:[\w-]+ \([\d.]+\) )?[^\s:]+):(\d+):in [`']/,
  // PHP. Its first frame follows the message.
  /^#\d+ (\S+\.php)\((\d+)\)/,
  / (?:in|at) (\/\S+\.php)(?::| on line )(\d+)/,
];

const LIBRARY_PATHS = [
  /^.*node_modules\/((?:@[\w.-]+\/)?[\w.-]+)/,
  /(?:site|dist)-packages\/(\w+)/,
  /^.*\/gems\/([\w-]+?)-\d/,
  /^([\w-]+) \([\d.]+\) /,
  /(?:\/pkg\/mod\/|^(?!\/)(?!.*\/pkg\/mod\/))([\w.!/-]+)@v\d/,
  /\/vendor\/((?:\w+\.\w+\/)?[\w.-]+\/[\w.-]+)\//,
];
const GO_RUNTIME = /(?:^|\/go(?:[\d.-]*)\/src\/)(?:runtime|net|database\/sql|sync|reflect|internal\/poll|log)\/.*\.go$/;
const RUNTIME_PATH = /^node:|^internal\/.*\.js$|^<|\/lib\/(?:python[\d.]+|ruby)\//;
const RUNTIME_PACKAGE = /^(?:javax?|jdk|sun|com\.sun|jakarta|kotlinx?|scala|System|Microsoft)\b/;
const JVM_LIBRARY =
  /^(?:org\.(?:apache\.\w+|eclipse\.\w+|springframework|hibernate|postgresql|mariadb|jooq|jboss|mybatis|redisson)|com\.(?:zaxxer|mysql|mongodb|rabbitmq|fasterxml|google)|io\.(?:netty|lettuce|vertx|quarkus|micronaut|grpc|r2dbc|nats|ktor|undertow)|redis\.clients|reactor|okhttp3|feign)\b/;
/** A path reaches files, so it must not be able to carry arbitrary text. */
const PLAIN_PATH = /^[\p{L}\p{N}_@./+!~()[\] -]{1,240}\.\w{1,6}$/u;

/** Null for a file of the runtime, and for what is no path. */
export function frameAt(file: string, line: number): Frame | null {
  if (!PLAIN_PATH.test(file)) return null;
  const library = LIBRARY_PATHS.map((pattern) => pattern.exec(file)?.[1]).find(Boolean) ?? null;
  return library === null && (RUNTIME_PATH.test(file) || GO_RUNTIME.test(file)) ? null : { file, line, library };
}

function frameOf(text: string): Frame | null {
  const [, type, name = '', number] = JVM.exec(text) ?? [];
  if (type !== undefined) {
    const file = [...type.split('.').slice(0, -1), name].join('/');
    return RUNTIME_PACKAGE.test(type)
      ? null
      : { file, line: Number(number), library: JVM_LIBRARY.exec(type)?.[0] ?? null };
  }
  for (const pattern of WITH_PATH) {
    const [, file, line] = pattern.exec(text) ?? [];
    if (file !== undefined) return frameAt(file, Number(line));
  }
  const library = DOTNET_LIBRARY.exec(text)?.[1];
  return library === undefined || RUNTIME_PACKAGE.test(library) ? null : { file: '', line: 0, library };
}

export const isPythonFrame = (text: string): boolean => PYTHON.test(text);

/** The frames of a log entry, the innermost first. */
export function framesOf(lines: readonly string[]): Frame[] {
  const frames = lines.flatMap((line) => frameOf(line) ?? []);
  return lines.some(isPythonFrame) ? frames.reverse() : frames;
}
