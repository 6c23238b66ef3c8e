/**
 * Project rules that no linter covers. Each rule maps the source files to a list of violations; `npm run check` fails
 * if there are any.
 */
import { globSync, readFileSync } from 'node:fs';
import { groupComplaints } from './group-rule.ts';
import path from 'node:path';
import { timingComplaints } from './timing-rule.ts';

type Source = { name: string; text: string };
type Rule = (sources: Source[]) => string[];

const root = path.resolve(import.meta.dirname, '../..');
const read = (name: string): string => readFileSync(path.join(root, name), 'utf8');

/** All source files except those in .gitignore. Does not use Git, which may not be installed. */
const ignored = read('.gitignore').match(/^[^*\n]+(?=\/$)/gm) ?? [];
const files = globSync('**/*.*', {
  cwd: root,
  exclude: (name) => ignored.some((folder) => `/${name.replaceAll('\\', '/')}`.endsWith(`/${folder}`)),
}).map((name) => name.replaceAll('\\', '/'));

/** Every subject of a group must be listed in the README.md of `src` or `containers`. */
const foldersAreNamed: Rule = (sources) => {
  const folders = new Set(
    sources.flatMap(({ name }) => /^(?:containers|src\/(?:core|main))(?:\/[^/]+){2}(?=\/)/.exec(name)?.[0] ?? []),
  );
  return [...folders].flatMap((folder) => {
    const segments = folder.split('/');
    const map = `${segments[0]}/README.md`;
    return read(map).includes(`\`${segments.slice(-2).join('/')}\``) ? [] : [`${map} does not name ${folder}`];
  });
};

/** Every dependency must be pinned to an exact version and justified in docs/dependencies.md. */
const dependenciesHaveReasons: Rule = () => {
  const manifest = JSON.parse(read('package.json')) as Record<string, Record<string, string> | undefined>;
  const reasons = read('docs/dependencies.md');
  return ['dependencies', 'devDependencies'].flatMap((group) =>
    Object.entries(manifest[group] ?? {}).flatMap(([name, version]) => [
      ...(/^(\d|file:)/.test(version) ? [] : [`package.json: ${name} is not pinned exactly (${version})`]),
      ...(reasons.includes(`\`${name}\``) ? [] : [`docs/dependencies.md gives no reason for ${name}`]),
    ]),
  );
};

/** Node and Electron are at least what scripts/test/runtimes.json records: their patch releases fix vulnerabilities. */
const runtimesAreCurrent: Rule = () => {
  const minimums = JSON.parse(read('scripts/test/runtimes.json')) as Record<string, string>;
  const { devDependencies } = JSON.parse(read('package.json')) as Record<string, Record<string, string>>;
  const { optionalDependencies } = JSON.parse(read('scripts/node/package.json')) as Record<
    string,
    Record<string, string>
  >;
  const pinned = { ...devDependencies, ...optionalDependencies };
  return Object.entries(minimums)
    .filter(([name, minimum]) => (pinned[name] ?? '').localeCompare(minimum, 'en', { numeric: true }) < 0)
    .map(
      ([name, minimum]) =>
        `package.json: ${name} ${pinned[name]} is older than ${minimum} (scripts/test/runtimes.json)`,
    );
};

/** Lines that postpone work, or silence a check, are not allowed. */
const UNFINISHED =
  /\b(TODO|FIXME|XXX)\b|@ts-(ignore|nocheck|expect-error)|(eslint|oxlint)-disable|\.(only|skip|todo)\(/;
const nothingUnfinished: Rule = (sources) =>
  sources
    .filter(({ name }) => name !== 'scripts/test/tidy.ts')
    .flatMap(({ name, text }) =>
      text
        .split('\n')
        .flatMap((line, index) => (UNFINISHED.test(line) ? [`${name}:${index + 1}: ${line.trim().slice(0, 80)}`] : [])),
    );

const halvesStayApart: Rule = (sources) => sources.flatMap(groupComplaints);

const testsIgnoreMachineSpeed: Rule = (sources) => sources.flatMap(timingComplaints);

/** Test support is named `*.testing.ts`; neither it nor the simulator may reach production code. */
const testSupportStaysInTests: Rule = (sources) =>
  sources
    .filter(
      ({ name }) =>
        /^(containers|src)\//.test(name) && !/^containers\/cluster\/sim\/|\.(test|testing|cases)\.tsx?$/.test(name),
    )
    .flatMap(({ name, text }) =>
      [...text.matchAll(/from '([.#][^']*(?:\.testing\.ts|\/sim\/[^']*))'/g)].map(
        ([, imported]) => `${name}: production code imports test support (${imported})`,
      ),
    );

const commentsNameWhatExists: Rule = (sources) => {
  const known = new Set(files.map((name) => path.posix.basename(name)));
  return sources.flatMap(({ name, text }) =>
    text.split('\n').flatMap((line, index) => {
      const comment = /(?:^\s*\/?\*|\/\/) (.*)/.exec(line)?.[1] ?? '';
      return [...comment.matchAll(/(?:^|[\s(`])([\w./-]+\.(?:md|tsx?))\b/g)]
        .map(([, mentioned = '']) => mentioned)
        .filter((mentioned) => !known.has(path.posix.basename(mentioned)))
        .map((mentioned) => `${name}:${index + 1}: names ${mentioned}, which does not exist`);
    }),
  );
};

const sources = files.filter((name) => /\.(?:tsx?|mjs)$/.test(name)).map((name) => ({ name, text: read(name) }));

const complaints = [
  foldersAreNamed,
  dependenciesHaveReasons,
  runtimesAreCurrent,
  nothingUnfinished,
  testsIgnoreMachineSpeed,
  testSupportStaysInTests,
  halvesStayApart,
  commentsNameWhatExists,
].flatMap((rule) => rule(sources));
for (const complaint of complaints) console.error(complaint);
console.log(`tidy: ${sources.length} files, ${complaints.length} complaints`);
process.exitCode = complaints.length === 0 ? 0 : 1;
