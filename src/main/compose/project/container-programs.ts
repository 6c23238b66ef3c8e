/** Finds out which programs and libraries run in a container. Returns names only, because arguments can hold secrets. */
import path from 'node:path';
import { withoutEmulator } from '#core/compose/project/emulator.ts';
import type { ContainerPrograms } from '#core/compose/resilience/advice/settings.ts';

type ContainerReader = {
  commandLines(node: string, id: string): Promise<string[]>;
  readOutput(node: string, id: string, command: string[]): Promise<string>;
};

/**
 * Read-only script that lists the libraries of all processes: loaded shared objects, open JAR files, JARs nested in a
 * Spring Boot JAR, the Node packages of the working directory and of the script, Elixir's Postgrex, and the modules in a
 * Go executable's build information. BusyBox needs seconds to match a pattern in a large executable, so a fixed string comes first.
 */
const LIST_LIBRARIES = String.raw`
export LC_ALL=C
for process in /proc/[0-9]*; do
  grep -oE '[^/]+\.(so|dll)' "$process/maps"
  ls -l "$process/fd" | grep -oE '[^/]+\.jar$'
  (cd "$process/cwd" && { ls -d node_modules/*; ls lib deps | grep -oE '^postgrex'; })
  tr '\0' '\n' <"$process/cmdline" | sed -n 2p | while read -r script; do
    folder=$(cd "$process/cwd" && [ -f "$script" ] && readlink -f "$script")
    while [ -n "$folder" ] && [ "$folder" != / ]; do
      folder=$(dirname "$folder")
      (cd "$folder" && ls -d node_modules/*) && break
    done
  done
  tr '\0' '\n' <"$process/cmdline" | grep -E '^[^:]+\.jar$' | while read -r jar; do
    (cd "$process/cwd" && grep -aoE 'BOOT-INF/lib/[A-Za-z0-9._-]+\.jar' "$jar" | cut -d / -f 3)
  done
done
for process in /proc/[0-9]*; do readlink "$process/exe"; done | sort -u | while read -r file; do
  grep -aF "$(printf 'dep\t')" "$file" | grep -aoE '^dep[[:blank:]][[:graph:]]+' | cut -f 2
done`;

/**
 * Runs the script `$1` as the container's user and as the owner of each process. Without `SYS_PTRACE`, which Docker
 * drops, even root cannot inspect another user's process. BusyBox's `setpriv` cannot change the user, but its `su` can.
 */
const AS_EVERY_USER = String.raw`
{
  /bin/sh -c "$1"
  [ "$(id -u)" = 0 ] && stat -c '%u %g %U' /proc/[0-9]* | sort -u | while read -r user group name; do
    [ "$user" = 0 ] || setpriv --reuid "$user" --regid "$group" --clear-groups /bin/sh -c "$1" ||
      su -s /bin/sh -c "$1" "$name"
  done
} 2>/dev/null </dev/null | sort -u`;

/**
 * Lists a container's programs and libraries. Never rejects: whatever cannot be read is left out, for example if the
 * container has no shell or is stopped.
 */
export async function describePrograms(reader: ContainerReader, node: string, id: string): Promise<ContainerPrograms> {
  const commandLines = await reader.commandLines(node, id).catch(() => []);
  const output = await reader
    .readOutput(node, id, ['/bin/sh', '-c', AS_EVERY_USER, 'sh', LIST_LIBRARIES])
    .catch(() => '');
  return {
    processes: [...new Set(commandLines.flatMap(programNames))],
    libraries: output.split(/\r?\n/).filter((line) => /^[\w@./+-]{1,200}$/.test(line)),
  };
}

/** The ids of the processes that run the program of their parent, as the workers of a pre-forking server do. */
export function workersAmong(processes: readonly { pid: number; parent: number; commandLine: string }[]): number[] {
  const programs = new Map(processes.map(({ pid, commandLine }) => [pid, programNames(commandLine)[0]]));
  return processes.flatMap(({ pid, parent }) =>
    // A shell forks itself for every pipeline.
    programs.get(pid) === programs.get(parent) && !/^(?:ba|da|a)?sh$/.test(programs.get(pid) ?? '') ? pid : [],
  );
}

/**
 * Returns the executable's name and, for Python, the script or module name and the job worker that it wraps. Strips the
 * punctuation from process titles such as `nginx: worker process`.
 */
export function programNames(commandLine: string): string[] {
  const [executable = '', ...args] = withoutEmulator(commandLine.trim()).split(/\s+/);
  const name = path.posix.basename(executable).replaceAll(/^\[|[\]:]+$/g, '');
  // Options after the script are its own, so only an earlier `-c` is Python's.
  const first = args.find((word) => word === '-c' || !word.startsWith('-'));
  const script = /^python[\d.]*$/.test(name) && first !== '-c' ? first : undefined;
  if (script === undefined) return [name];
  // As in `manage.py rqworker` and `watchfiles celery.__main__.main`.
  const workers = args.flatMap((word) => /^(celery|rqworker)(?:\.|$)/.exec(word)?.[1] ?? []);
  return [...new Set([name, path.posix.basename(script), ...workers])];
}
