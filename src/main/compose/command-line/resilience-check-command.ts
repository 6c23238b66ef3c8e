/** Builds the command that repeats a resilience run after a fix. */
import { withoutCredentials, withoutHeaderSecret, GAP } from '#core/compose/resilience/formats/credentials.ts';
import { isPrintable } from './resilience-requests.ts';

type RunOptions = Partial<
  Record<'app' | 'request' | 'read' | 'header' | 'expect' | 'ignoreDestination', readonly string[]> &
    Record<'appPort' | 'learnFrom' | 'rate' | 'arrivalTimeout' | 'user' | 'password', string> &
    Record<'inPlace' | 'learn' | 'allowOutside' | 'blockOutside', boolean>
>;

/** Both lack `--write`, `--only` and `--faults`. `missing` says what the gaps in the terminal's form stand for. */
export type CheckCommand = { terminal: string; missing: string[]; file: string };

/** A program, a script, a subcommand or a flag. Any other word of a command may be a password. */
const HARMLESS_WORD =
  /^(?:[\w./\\-]*\.(?:[cm]?[jt]s|sh|py|rb|php|go|ps1|cmd|json|ya?ml|hurl|http)|(?:\.|tests?|e2e|spec)\/[\w./-]*|--[a-z-]*|-[a-z]|https?:\/\/[\w.:-]+\/?|&&|run|exec|serve|server|runserver|worker|\{port\}|compose|playwright|cypress|pytest|rspec|(?:dev|start|test|e2e|smoke)(?::[a-z\d-]+)?)$/;

function isHarmlessCommand(command: string): boolean {
  const [program = '', ...words] = command.trim().split(/\s+/);
  const isHarmless = (word: string, index: number): boolean =>
    HARMLESS_WORD.test(word) && !/^-p$|^--.*(?:pass|token|secret|key)/.test(words[index - 1] ?? '');
  return /^[\w./\\:-]+$/.test(program) && words.every(isHarmless);
}

/** Double quotes where they mean the same in every shell. Otherwise single quotes, for POSIX shells or PowerShell. */
function quoted(word: string, platform: NodeJS.Platform): string {
  if (/^[\w./:…-]+$/.test(word)) return word;
  if (!(platform === 'win32' ? /["$`%]/ : /["$`\\!]/).test(word)) return `"${word}"`;
  return `'${word.replaceAll("'", platform === 'win32' ? "''" : String.raw`'\''`)}'`;
}

export function commandFor(project: string, options: RunOptions, platform = process.platform): CheckCommand {
  const missing = new Set<string>();
  const hide = (what: string): string => (missing.add(what), GAP);
  const [terminal, file]: [string[], string[]] = [[], []];
  /** Files get no bodies, headers or query values at all. */
  const add = (
    name: string,
    values: string | readonly string[] = [],
    isPublic: (value: string) => boolean = () => true,
    shown = (value: string) => value,
  ): void => {
    for (const value of [values].flat()) {
      terminal.push(name, quoted(shown(value), platform));
      file.push(name, isPublic(value) ? quoted(value, platform) : GAP);
    }
  };
  const never = (): boolean => false;
  const request = (value: string): string =>
    isPrintable(value) || value.startsWith('@') ? value : withoutCredentials(value, hide);
  add('orrery resilience', project);
  add('--app', options.app, never, (command) => (isHarmlessCommand(command) ? command : hide('your --app command')));
  add('--app-port', options.appPort);
  add('--request', options.request, isPrintable, request);
  add('--learn-from', options.learnFrom, never, (command) =>
    isHarmlessCommand(command) ? command : hide('your --learn-from command'),
  );
  add('--read', options.read, isPrintable, request);
  add('--expect', options.expect, never);
  add('--rate', options.rate);
  add('--arrival-timeout', options.arrivalTimeout);
  add('--user', options.user);
  add('--password', options.password, never, () => hide('the store’s password'));
  add('--ignore-destination', options.ignoreDestination);
  add('--header', options.header, never, (line) => withoutHeaderSecret(line, hide));
  const flags = Object.entries({
    '--in-place': options.inPlace,
    '--learn': options.learn,
    '--allow-outside': options.allowOutside,
    '--block-outside': options.blockOutside,
    '--update': true,
  }).flatMap(([flag, isSet]) => (isSet ? flag : []));
  return { terminal: [...terminal, ...flags].join(' '), missing: [...missing], file: [...file, ...flags].join(' ') };
}
