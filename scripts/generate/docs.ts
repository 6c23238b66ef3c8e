/** Generates the reference pages from the code. With --check, fails if a page is out of date. */
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { Command } from 'commander';
import { z } from 'zod';
import type { CommandPorts } from '#main/shared/command-line/ports.ts';
import { createProgram } from '#main/app/command-line/program.ts';
import { FAULT_KINDS } from '#core/shared/faults/fault-kinds.ts';
import { scenarioSchema } from '#core/shared/scenario/scenario-schema.ts';
import { INVARIANTS } from '#containers/cluster/sim/invariant-table.ts';
import { ERRORS } from '#protocol/error-table.ts';

const root = path.resolve(import.meta.dirname, '../..');

function errorReference(): string {
  const rows = Object.entries(ERRORS).map(
    ([code, { status, definite = true, what, todo }]) =>
      `| \`${code}\` | ${status} | ${definite ? 'yes' : 'no'} | ${what} | ${todo} |`,
  );
  return [
    '# Error reference',
    '',
    'Every error of Orrery, at the HTTP APIs, on the command line and in the window, carries one of these codes.',
    '*Definite* says whether the operation certainly did not happen.',
    'Generated from `containers/shared/protocol/error-table.ts`.',
    '',
    '| Code | HTTP | Definite | What happened | What to do |',
    '| --- | --- | --- | --- | --- |',
    ...rows,
    '',
  ].join('\n');
}

function describeCommand(command: Command, path: string): string[] {
  const rows = command.options
    .filter(({ long }) => long !== '--version')
    .map((option) => {
      const preset = option.defaultValueDescription ?? String(option.defaultValue ?? '');
      return `| \`${option.flags}\` | ${cell(option.description)} | ${cell(option.argChoices?.join(', ') ?? '')} | ${cell(preset)} |`;
    });
  const args = command.registeredArguments.map((argument) => {
    const name = `${argument.name()}${argument.variadic ? '...' : ''}`;
    return `- \`${argument.required ? `<${name}>` : `[${name}]`}\`: ${argument.description}`;
  });
  const leaf = command.commands.length === 0;
  const own = leaf
    ? [
        `## \`${path}\``,
        '',
        `${command.description().replace(/^./, (first) => first.toUpperCase())}.`,
        '',
        ...(args.length === 0 ? [] : [...args, '']),
        ...(rows.length === 0 ? [] : ['| Option | | One of | Default |', '| --- | --- | --- | --- |', ...rows, '']),
      ]
    : [];
  const inner = command.commands.flatMap((one) => describeCommand(one, `${path} ${one.name()}`));
  return [...own, ...inner];
}

const cell = (text: string): string => text.replaceAll('|', '\\|').replaceAll('\n', ' ');

function commandReference(): string {
  // No command runs, so the dependencies are never called.
  const program = createProgram({ version: '', stdout() {}, stderr() {} } as unknown as CommandPorts, async () => {});
  return [
    '# Command line',
    '',
    'In a clone `orrery` is `npm run --silent orrery --`. Results go to stdout, everything else to stderr. Exit codes: 0 done,',
    '1 failed, 2 bad usage; `load` and `test` also 3 inconclusive and 4 invalid. Generated from `src/main/app/command-line/program.ts`.',
    '',
    '`orrery desktop` opens the window; it takes the options of `orrery up`, without `--json`.',
    '',
    ...describeCommand(program, 'orrery'),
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

const invariants = Object.entries(INVARIANTS).flatMap(([area, sentences], at) => [
  ...(at === 0 ? [] : ['']),
  `**${area}**`,
  '',
  ...Object.entries(sentences).map(([name, sentence]) => `- *${name}*: ${sentence}`),
]);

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
