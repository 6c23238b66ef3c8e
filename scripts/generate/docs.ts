/** Generates the reference pages from the code. With --check, fails if a page is out of date. */
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { Argument, Command, Option } from 'commander';
import { z } from 'zod';
import type { CommandPorts } from '#main/shared/command-line/ports.ts';
import { createProgram } from '#main/app/command-line/program.ts';
import { FAULT_KINDS } from '#core/shared/faults/fault-kinds.ts';
import { scenarioSchema } from '#core/shared/scenario/scenario-schema.ts';
import { INVARIANTS } from '#containers/cluster/sim/invariant-table.ts';
import { ERRORS } from '#protocol/error-table.ts';
import { OrreryError } from '#protocol/errors.ts';

const root = path.resolve(import.meta.dirname, '../..');

function errorReference(): string {
  const errors = Object.entries(ERRORS);
  const statuses = [...new Set(errors.map(([, { status }]) => status))].sort((a, b) => a - b);
  const sections = statuses.flatMap((status) => [
    `## HTTP ${status}`,
    '',
    ...errors
      .filter(([, error]) => error.status === status)
      .map(([code, { definite = true, what }]) => `- \`${code}\`${definite ? '' : ' (indefinite)'}: ${what}`),
    '',
  ]);
  return [
    '# Error reference',
    '',
    'Every error, over HTTP, on the command line and in the window, has a code and says what to do:',
    '',
    '```json',
    JSON.stringify(new OrreryError('no-worker').toBody()),
    '```',
    '',
    'After an *indefinite* error, the operation may have happened. Generated from `containers/shared/protocol/error-table.ts`.',
    '',
    ...sections,
  ].join('\n');
}

function nameOf(parameter: Argument | Option): string {
  if ('flags' in parameter) return parameter.flags;
  const name = `${parameter.name()}${parameter.variadic ? '...' : ''}`;
  return parameter.required ? `<${name}>` : `[${name}]`;
}

function explain({ description, argChoices = [], defaultValue, defaultValueDescription }: Argument | Option): string {
  const preset = defaultValueDescription ?? String(defaultValue ?? '');
  const choices = argChoices.every((choice) => description.includes(choice)) ? '' : `; one of ${argChoices.join(', ')}`;
  return `${description}${choices}${preset === '' ? '' : ` (default: ${preset})`}`;
}

const leavesOf = (command: Command, path: string): { path: string; command: Command }[] =>
  command.commands.length === 0
    ? [{ path, command }]
    : command.commands.flatMap((inner) => leavesOf(inner, `${path} ${inner.name()}`));

/** A command only names an argument or option that means the same as where it was last explained. */
function commandReference(): string {
  // No command runs, so the dependencies are never called.
  const program = createProgram({ version: '', stdout() {}, stderr() {} } as unknown as CommandPorts, async () => {});
  const explained = new Map<string, string>();
  const sections = leavesOf(program, 'orrery').flatMap(({ path, command }) => {
    const { registeredArguments, options } = command;
    const fresh = [...registeredArguments, ...options].filter(
      (parameter) => nameOf(parameter) !== '--json' && explained.get(nameOf(parameter)) !== explain(parameter),
    );
    for (const parameter of fresh) explained.set(nameOf(parameter), explain(parameter));
    const known = options.filter((option) => !fresh.includes(option)).map(({ long }) => `\`${long}\``);
    const summary = command.description().replace(/^./, (first) => first.toUpperCase());
    return [
      `## \`${[path, ...registeredArguments.map(nameOf)].join(' ')}\``,
      '',
      `${summary}.${known.length === 0 ? '' : ` Takes ${known.join(', ')}.`}`,
      '',
      ...fresh.map((parameter) => `- \`${nameOf(parameter)}\`: ${explain(parameter)}`),
      ...(fresh.length === 0 ? [] : ['']),
    ];
  });
  return [
    '# Command line',
    '',
    'In a clone `orrery` is `npm run --silent orrery --`. Results go to stdout, as JSON with `--json`, and everything else to stderr.',
    'Exit codes: 0 done, 1 failed, 2 bad usage, 3 inconclusive, 4 invalid. An option that a command only names is explained further up,',
    "and in the command's `--help`. Generated from `src/main/app/command-line/program.ts`.",
    '',
    '`orrery desktop` opens the window; it takes the options of `orrery up`, without `--json`.',
    '',
    ...sections,
  ].join('\n');
}

/** Returns `page` with the text between `<!-- NAME: … -->` and `<!-- end of the NAME -->` replaced by `lines`. */
function withSection(page: string, name: string, lines: readonly string[]): string {
  const text = readFileSync(path.join(root, page), 'utf8');
  const [, before, begin, end, after] =
    new RegExp(`^(.*)(<!-- ${name}: [^\n]* -->)\n.*\n(<!-- end of the ${name} -->)(.*)$`, 's').exec(text) ?? [];
  if (begin === undefined) throw new Error(`${page} has no place for the ${name}`);
  return [before, begin, '\n\n', lines.join('\n'), '\n\n', end, after].join('');
}

const invariants = Object.entries(INVARIANTS).map(
  ([area, sentences]) => `- **${area}:** ${Object.keys(sentences).join('; ')}.`,
);

const faults = [
  '| Fault | Effect | Injected by |',
  '| --- | --- | --- |',
  ...FAULT_KINDS.flatMap(({ reference }) => reference).map(
    ({ fault, effect, injectedBy }) => `| ${fault} | ${effect} | ${injectedBy} |`,
  ),
];

/** JSON schema with which editors check scenario files. */
function scenarioSchemaFile(): string {
  const schema = z.toJSONSchema(scenarioSchema, { io: 'input' });
  return `${JSON.stringify({ title: 'A scenario of Orrery', ...schema }, null, 2)}\n`;
}

const pages: Record<string, string> = {
  'docs/errors.md': errorReference(),
  'docs/command-line.md': commandReference(),
  'docs/scenario.schema.json': scenarioSchemaFile(),
  'docs/algorithms.md': withSection('docs/algorithms.md', 'invariants', invariants),
  'docs/faults.md': withSection('docs/faults.md', 'faults', faults),
};
const check = process.argv.includes('--check');
for (const [name, text] of Object.entries(pages)) {
  const file = path.join(root, name);
  if (!check) writeFileSync(file, text);
  else if (readFileSync(file, 'utf8') !== text) {
    console.error(`${name} is out of date; run: node scripts/generate/docs.ts`);
    process.exitCode = 1;
  }
}
