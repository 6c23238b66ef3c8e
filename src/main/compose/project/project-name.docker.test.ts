import { expect, test } from 'vitest';
import { findComposeTool } from './compose-tool.ts';
import { NAME_CASES, writeProject } from './project-name.cases.ts';

test('Compose gives the names that Orrery derives', async () => {
  const tool = await findComposeTool();
  const configs = await Promise.all(NAME_CASES.map(({ files, env = {} }) => tool.config(writeProject(files), { env })));
  expect(configs.map((config) => config?.name)).toEqual(NAME_CASES.map(({ name }) => name));
});
