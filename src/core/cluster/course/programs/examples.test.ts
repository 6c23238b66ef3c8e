import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from 'vitest';
import { exampleOf, PROGRAM_LANGUAGES, PROGRAMS } from './program-kinds.ts';

const root = path.resolve(import.meta.dirname, '../../../../..');
const target = { url: 'http://127.0.0.1:5000', host: '127.0.0.1', port: 5000 };
const COURSE_PROGRAMS = path.join(root, 'e2e/cluster/course-programs');
const GUIDES = path.join(root, 'docs/courses');

/** All code that a student may copy. */
const texts: [name: string, text: string][] = [
  ...PROGRAMS.flatMap((program) =>
    PROGRAM_LANGUAGES.map((language): [string, string] => [
      `${program} in ${language}`,
      exampleOf(program, language, target),
    ]),
  ),
  ...[COURSE_PROGRAMS, GUIDES].flatMap((folder) =>
    readdirSync(folder)
      .filter((name) => /\.(py|md)$/.test(name))
      .map((name): [string, string] => [name, readFileSync(path.join(folder, name), 'utf8')]),
  ),
];
/** Matches dynamic code execution, but not mentions in comments or `ast.parse(…, mode='eval')`. */
const RUNS_TEXT =
  /\b(eval|exec|compile|Function|__import__)\s*\((?!\))|\beval ["$]|os\.system|subprocess|shell=True|child_process|Runtime\.getRuntime|ScriptEngine|pickle/;
const ALL_INTERFACES = /0\.0\.0\.0|\(\(""|InetSocketAddress\(PORT\)|listen\(PORT,? *(\)|async|\(\))/;

test.each(texts)('%s does not execute received text, and does not listen on all interfaces', (_, text) => {
  expect(text).not.toMatch(RUNS_TEXT);
  expect(text).not.toMatch(ALL_INTERFACES);
});
