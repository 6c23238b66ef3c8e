import { expect, test } from 'vitest';
import { NAME_CASES, writeProject } from './project-name.cases.ts';
import { projectNameAt } from './project-name.ts';

test.each(NAME_CASES)('the name $name comes from the $source', ({ name, source, files, env = {} }) => {
  expect(projectNameAt(writeProject(files), env)).toEqual({ name, source });
});

test.each([
  ['name: shop\nx-password: ${PASSWORD:?}', 'shop'],
  ['name: ${UNSET}', 'myapp2'],
  ['name: [', 'myapp2'],
  ['name: ${A', 'myapp2'],
  ['\0\u{FFFD}', 'myapp2'],
])('a file that Compose rejects still gives a name: %j', (text, name) => {
  expect(projectNameAt(writeProject({ 'compose.yaml': text }), {}).name).toBe(name);
});
