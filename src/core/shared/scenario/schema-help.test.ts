import { expect, test } from 'vitest';
import { helpAt } from './schema-help.ts';

/** `|` is the cursor. */
const help = (text: string) => {
  const { path, keys } = helpAt(text.replace('|', ''), text.indexOf('|'));
  return { path, names: keys.map(({ name }) => name), keys };
};

test.each([
  ['|', [], 'steps'],
  ['name: x\nexpect:\n  p95: under 5ms\n|', [], 'steps'],
  ['name: x\nopen:\n  |', ['open'], 'workers'],
  ['name: x\nopen: { workers: 3, |', ['open'], 'datanodes'],
  ['name: x\nsteps:\n  - at: 5s\n    |', ['steps'], 'kill'],
  ['name: x\nsteps:\n- |', ['steps'], 'kill'],
  ['name: x\nsteps:\n  - { at: 5s, fault: { kind: pause, |', ['steps', 'fault'], 'nodes'],
  ['name: x\nexpect:\n  during:\n    - |', ['expect', 'during'], 'from'],
  ['lesson:\n  # in English\n  en:\n    |', ['lesson', 'en'], 'predict'],
])('%j is at path %j, which offers the key %s', (text, path, name) => {
  const found = help(text);
  expect(found.path).toEqual(path);
  expect(found.names).toContain(name);
});

test('gives a key’s description, allowed values and default', () => {
  const { keys } = help('open:\n  |');
  expect(keys.find(({ name }) => name === 'store')).toEqual({
    name: 'store',
    about: 'The consistency mode of the record store.',
    values: ['linearizable', 'eventual'],
    defaultValue: 'linearizable',
  });
});
