/**
 * Provides the Tabler icons as React components, from their package's single JSON file: `import { IconTrash } from
 * 'virtual:icons'`. Unused icons are tree-shaken.
 */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { Plugin } from 'vite';

const ID = 'virtual:icons';
const createIcon = fileURLToPath(new URL('renderer/src/shared/ui/drawn-icon.tsx', import.meta.url));

/** `player-play` becomes `IconPlayerPlay`. */
const componentName = (name: string): string =>
  `Icon${name.replaceAll(/(?:^|-)(\w)/g, (_, first: string) => first.toUpperCase())}`;

function iconModuleSource(): string {
  const file = fileURLToPath(import.meta.resolve('@iconify-json/tabler/icons.json'));
  const { icons } = JSON.parse(readFileSync(file, 'utf8')) as { icons: Record<string, { body: string }> };
  const components = Object.entries(icons).map(([name, { body }]) => {
    // Strip the icon's fixed stroke width, because the component sets its own.
    const svgBody = body.replaceAll(' stroke-width="2"', '');
    return `export const ${componentName(name)} = /* @__PURE__ */ createIcon(${JSON.stringify(svgBody)});`;
  });
  return [`import { createIcon } from ${JSON.stringify(createIcon)};`, ...components].join('\n');
}

export const icons = (): Plugin => ({
  name: 'icons',
  // The `\0` prefix is Rollup's convention for a virtual module.
  resolveId: (id) => (id === ID ? `\0${ID}` : null),
  load: (id) => (id === `\0${ID}` ? iconModuleSource() : null),
});
