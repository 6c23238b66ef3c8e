/**
 * Usage, after a build: licences.ts LICENCES_FILE [SBOM_FILE]. Writes the licences of everything that the installers
 * ship, and optionally a CycloneDX bill of materials. Fails on a licence that is missing or not known to be permissive.
 */
import { globSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';

type Manifest = {
  name: string;
  version: string;
  license?: string;
  /** Deprecated form of `license`. */
  licenses?: { type: string }[];
  dependencies?: Record<string, string>;
};
type Component = { name: string; version: string; license: string; text: string };

/** Licences that only require their text to be passed on. */
const PERMISSIVE = new Set(
  'MIT ISC BSD-2-Clause BSD-3-Clause Apache-2.0 0BSD BlueOak-1.0.0 OFL-1.1 Python-2.0 Unlicense Zlib CC0-1.0 MIT-0'.split(
    ' ',
  ),
);
/** Shipped, but not as modules of a bundle: the runtime, the tap's binary, and the icons, which src/icons-plugin.ts inlines. */
const UNBUNDLED = ['electron', 'koffi', '@iconify-json/tabler'];
const RULE = '='.repeat(80);
const ICONS_NOTICE = `The window's icons are from Tabler Icons, copyright (c) 2020-2026 Paweł Kuna, under the MIT licence, whose text is
at the beginning of this file.`;

const read = (...names: string[]): string =>
  readFileSync(path.join(...names), 'utf8')
    .replaceAll('\r\n', '\n')
    .trim();
const readAll = (root: string, pattern: string): string[] =>
  globSync(pattern, { cwd: root })
    .sort()
    .map((file) => read(root, file));
const manifestOf = (folder: string): Manifest => JSON.parse(read(folder, 'package.json')) as Manifest;

/** The packages in the bundles, as `recordPackages` lists them in out/.bundled, and those shipped next to the bundles. */
export function shippedComponents(root: string): Component[] {
  const bundled = readAll(root, 'out/.bundled/*.json').flatMap((list) => JSON.parse(list) as string[]);
  if (bundled.length === 0) throw new Error('out/.bundled lists no package: run `npm run build` first');
  const unbundled = [...Object.keys(manifestOf(root).dependencies ?? {}), ...UNBUNDLED];
  const components = [...bundled, ...unbundled.map((name) => `node_modules/${name}`)].map((folder) =>
    componentIn(path.join(root, folder)),
  );
  const byId = new Map(components.map((component) => [`${component.name} ${component.version}`, component]));
  return [...byId].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, component]) => component);
}

function componentIn(folder: string): Component {
  const { name, version, license, licenses } = manifestOf(folder);
  const file = readdirSync(folder).find((entry) => /^(licen[cs]e|copying)/i.test(entry));
  const text = file === undefined ? '(The package includes no licence text.)' : read(folder, file);
  return { name, version, license: (license ?? licenses?.[0]?.type ?? '').replace(/^\(([^()]*)\)$/, '$1'), text };
}

/** Evaluates an SPDX expression. One with nested parentheses is rejected. */
export const isPermissive = (expression: string): boolean =>
  !expression.includes('(') &&
  expression.split(' OR ').some((choice) => choice.split(' AND ').every((licence) => PERMISSIVE.has(licence)));

export function licenceText(root: string, components: readonly Component[]): string {
  const sections = [
    `Orrery\n\n${read(root, 'LICENSE')}\n\nThe following is shipped with it. Chromium's licences are in a file next to the program.`,
    // Written by offline-base.ts on the machine that made each base image.
    ...readAll(root, 'build/base/*.txt'),
    ICONS_NOTICE,
    ...components.map(({ name, version, license, text }) => `${name} ${version}\nLicence: ${license}\n\n${text}`),
  ];
  return `${sections.join(`\n\n${RULE}\n`)}\n`;
}

export function billOfMaterials(components: readonly Component[]): object {
  return {
    bomFormat: 'CycloneDX',
    specVersion: '1.5',
    version: 1,
    components: components.map(({ name, version, license }) => ({
      type: 'library',
      name,
      version,
      purl: `pkg:npm/${name.replace('@', '%40')}@${version}`,
      licenses: [{ expression: license }],
    })),
  };
}

if (import.meta.filename === process.argv[1]) {
  const root = path.resolve(import.meta.dirname, '../..');
  const [, , licencesFile = 'licences.txt', sbomFile] = process.argv;
  const components = shippedComponents(root);
  const rejected = components.filter(({ license }) => !isPermissive(license));
  for (const { name, version, license } of rejected) console.error(`${name} ${version}: licence "${license}"`);
  writeFileSync(licencesFile, licenceText(root, components));
  if (sbomFile !== undefined) writeFileSync(sbomFile, `${JSON.stringify(billOfMaterials(components), null, 1)}\n`);
  console.log(`licences of ${components.length} packages`);
  process.exitCode = rejected.length === 0 ? 0 : 1;
}
