/**
 * Leads a script's `docker` commands to the copy. Variables suffice for a plain `docker compose`. For commands that name
 * the original's project, files, containers or networks, wrappers first on PATH replace those names. They also answer `port`,
 * because the copy's containers publish none.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { ScriptSettings } from '#contract/copy-schema.ts';
import { COPY_VARIABLE } from './command-processes.ts';

export type ScriptNames = {
  original: string;
  copy: string;
  /** The copy's Compose file. */
  file: string;
  /** The copy's container for each of the original's. */
  containers: ReadonlyMap<string, string>;
  networks: ReadonlyMap<string, string>;
  /** Where each port is reached, as in `127.0.0.1:8000`. */
  ports: readonly { service: string; replica: number; container: string; target: number; published: string }[];
  /** Put on the containers of `docker run`, so that they end with the command. */
  labels: Record<string, string>;
};

const quote = (text: string): string => `'${text.replaceAll("'", String.raw`'\''`)}'`;

/** Prints what `docker port` or `docker compose port` would. Its arguments are the whole command's. */
function portFunction({ ports }: ScriptNames): string {
  const cases = [
    ...ports.map(({ service, replica, container, target, published }) => [
      `${quote(`${service} ${replica} ${target}`)} | ${quote(`${container} 1 ${target}`)}`,
      quote(published),
    ]),
    ...[...Map.groupBy(ports, ({ container }) => container)].map(([container, containerPorts]) => [
      quote(`${container} 1 `),
      containerPorts.map(({ target, published }) => quote(`${target}/tcp -> ${published}`)).join(' '),
    ]),
  ];
  return `print_port() {
  while [ "$1" != port ]; do shift; done
  name= port= index=1
  while shift && [ $# -gt 0 ]; do
    case $1 in
      --index) shift; index=$1 ;;
      --index=*) index=\${1#*=} ;;
      --protocol) shift ;;
      -*) ;;
      *) if [ -z "$name" ]; then name=$1; else port=\${1%/tcp}; fi ;;
    esac
  done
  case "$name $index $port" in
    ${cases.map(([pattern, lines]) => `${pattern}) printf '%s\\n' ${lines}; exit ;;`).join('\n    ')}
  esac
}`;
}

/**
 * The arguments are rotated through "$@", as `sh` has no arrays. `-f` is dropped, because with the user's file `run` and
 * `up` would mount the original's folders. A command whose `-p` names another project stays as it is.
 * The variables are set again, because a script that loads the project's `.env` replaces them with the original's.
 */
function wrapper(program: string, folder: string, names: ScriptNames): string {
  const { original, copy, file, containers, networks } = names;
  const labels = Object.entries(names.labels).map((pair) => quote(`--label=${pair.join('=')}`));
  const moves = [...networks].map(([from, to]) => `${quote(from)}) word=${quote(to)} ;;`);
  const renames = [...containers].map(
    ([from, to]) => `${quote(from)} | ${quote(from)}:*) word=${quote(to)}\${word#${quote(from)}} ;;`,
  );
  return `#!/bin/sh
own=${quote(`${folder}:`)}
case $PATH in *"$own"*) PATH=\${PATH%%"$own"*}\${PATH#*"$own"} ;; *) exit 127 ;; esac
program=${program}
command -v $program >/dev/null || program=${program === 'docker' ? program : "'docker compose'"}
is_ours() { [ "$1" = ${quote(original)} ] || [ "$1" = ${quote(copy)} ]; }
${portFunction(names)}
run_on_copy() {
  state=${program === 'docker' ? 'docker' : 'compose'} next= asks=
  for word do
    shift
    case $state:$next:$word in
      compose:project:*) is_ours "$word" || return; next= ; continue ;;
      compose:file:*) next= ; continue ;;
      $state:value:*) next= ;;
      compose::-p | compose::--project-name) next=project; continue ;;
      compose::-p=* | compose::--project-name=*) is_ours "\${word#*=}" || return; continue ;;
      compose::-p*) is_ours "\${word#-p}" || return; continue ;;
      compose::-f | compose::--file) next=file; continue ;;
      compose::-f* | compose::--file=*) continue ;;
      compose::--env-file | compose::--profile | compose::--project-directory) next=value ;;
      compose::--ansi | compose::--progress | compose::--parallel) next=value ;;
      docker::-[Hcl] | docker::--host | docker::--context | docker::--config | docker::--log-level) next=value ;;
      exec::-[uew] | exec::-[it][uew] | exec::-it[uew] | exec::--user | exec::--env | exec::--env-file | exec::--workdir) next=value ;;
      docker::run | docker::create) state=run; set -- "$@" "$word" ${labels.join(' ')}; continue ;;
      run::--net | run::--network) next=network ;;
      run::--net=* | run::--network=* | run:network:*)
        [ -n "$next" ] || { set -- "$@" --network; word=\${word#*=}; }
        next=
        case $word in
          ${moves.join('\n          ')}
        esac ;;
      $state::-* | docker::container | run::*) ;;
      compose::port) state=rest asks=port ;;
      docker::port) state=names asks=port ;;
      docker::compose | docker::exec) state=$word ;;
      docker::logs | docker::cp | docker::inspect | docker::top | docker::wait | docker::rm) state=names ;;
      docker::start | docker::stop | docker::restart | docker::kill | docker::pause | docker::unpause) state=names ;;
      exec::* | names::*)
        case $word in
          ${renames.join('\n          ')}
        esac
        [ $state = names ] || state=rest ;;
      *) state=rest ;;
    esac
    set -- "$@" "$word"
  done
  [ -z "$asks" ] || print_port "$@"
  export COMPOSE_PROJECT_NAME=${quote(copy)} COMPOSE_FILE=${quote(file)}
  exec $program "$@"
}
run_on_copy "$@"
unset COMPOSE_FILE COMPOSE_PROJECT_NAME
exec $program "$@"
`;
}

/** Writes the wrappers into `folder`. Windows has no `sh`, and gets only the variables. */
export function prepareScripts(folder: string, names: ScriptNames): Omit<ScriptSettings, 'pidFile'> {
  const variables = { COMPOSE_PROJECT_NAME: names.copy, COMPOSE_FILE: names.file, [COPY_VARIABLE]: names.copy };
  if (process.platform === 'win32') return { variables, commands: null };
  mkdirSync(folder, { recursive: true });
  const write = (program: string): void =>
    writeFileSync(path.join(folder, program), wrapper(program, folder, names), { mode: 0o700 });
  write('docker');
  write('docker-compose');
  return { variables, commands: folder };
}

/** The environment of a command that is to work on the copy. */
export const scriptEnvironment = (
  { variables, commands }: Omit<ScriptSettings, 'pidFile'>,
  env: NodeJS.ProcessEnv,
): NodeJS.ProcessEnv => ({
  ...env,
  ...variables,
  ...(commands !== null && { PATH: `${commands}${path.delimiter}${env['PATH'] ?? ''}` }),
});
