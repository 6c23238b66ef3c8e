import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, test } from 'vitest';
import { contextNames, selectContext } from './kubeconfig.ts';
import { completeChoice, saveChoice, variablesOf } from './saved-choice.ts';

const folder = (): string => mkdtempSync(path.join(tmpdir(), 'orrery-kubeconfig-'));

function file(text: string | Buffer): string {
  const name = path.join(folder(), 'config');
  writeFileSync(name, text);
  return name;
}

const kubeconfig = (name: string, server: string, more = ''): string =>
  file(`current-context: ${name}
clusters: [{ name: ${name}, cluster: { server: "${server}" } }]
users: [{ name: user, user: { token: secret } }]
contexts: [{ name: ${name}, context: { cluster: ${name}, user: user, ${more} } }]`);
const listing = (...files: string[]) => ({ KUBECONFIG: files.join(path.delimiter) });
const failing = (code: string) => expect.objectContaining({ code });

test('the current context is used only if it is local, and any other has to be named', () => {
  const local = listing(kubeconfig('kind-lab', 'https://127.0.0.1:6443'));
  expect(selectContext({}, local).target).toEqual({ context: 'kind-lab', namespace: 'default' });
  const remote = listing(kubeconfig('production', 'https://kubernetes.example', 'namespace: shop'));
  expect(() => selectContext({}, remote)).toThrow(failing('context-not-named'));
  expect(() => selectContext({ namespace: 'lab' }, remote)).toThrow(failing('context-not-named'));
  expect(selectContext({ context: 'production' }, remote).target).toEqual({ context: 'production', namespace: 'shop' });
  expect(() => selectContext({ context: 'staging' }, remote)).toThrow(/no context staging; it has production/);
});

test('a minikube profile of any name is local', () => {
  const extension = 'extensions: [{ name: context_info, extension: { provider: minikube.sigs.k8s.io } }]';
  expect(selectContext({}, listing(kubeconfig('lab', 'https://192.168.49.2', extension))).target.context).toBe('lab');
  expect(() => selectContext({}, listing(kubeconfig('lab', 'https://192.168.49.2')))).toThrow(/not a local cluster/);
});

test('files merge as in kubectl: missing and empty ones are skipped, and the first entry wins', () => {
  const env = listing(
    path.join(folder(), 'absent'),
    file(''),
    kubeconfig('minikube', 'https://127.0.0.1:1'),
    kubeconfig('minikube', 'https://127.0.0.1:2'),
    kubeconfig('other', 'https://127.0.0.1:3'),
  );
  expect(contextNames(env)).toEqual(['minikube', 'other']);
  expect(selectContext({}, env).context.server).toBe('https://127.0.0.1:1');
});

test("PowerShell's UTF-16 is read, and an incomplete entry of another cluster does no harm", () => {
  const text = readFileSync(kubeconfig('minikube', 'https://127.0.0.1:1'), 'utf8');
  const variants = [
    Buffer.from(`\uFEFF${text}`, 'utf16le'),
    text.replace('clusters: [', '$&{ name: old, cluster: {} }, '),
  ];
  for (const variant of variants) expect(selectContext({}, listing(file(variant))).target.context).toBe('minikube');
});

test('a missing, empty or damaged kubeconfig is reported, without its credentials', () => {
  const damaged = file('users: [{ user: { token: s3cret }\n}}');
  for (const name of [path.join(folder(), 'absent'), file(''), file('42'), folder(), damaged])
    expect(() => selectContext({}, listing(name))).toThrow(failing('no-kubeconfig'));
  expect(() => selectContext({}, listing(damaged))).not.toThrow(/s3cret/);
});

test('flags come before the environment and Settings, whose values apply only to their own context', () => {
  const home = folder();
  const saved = { context: 'course', namespace: 'group-1', registry: 'registry.example/course' };
  saveChoice(home, saved);
  expect(completeChoice({}, home, {})).toEqual(saved);
  expect(completeChoice({ namespace: 'mine' }, home, {})).toEqual({ ...saved, namespace: 'mine' });
  expect(completeChoice({ context: 'minikube' }, home, {})).toEqual({ context: 'minikube' });
  const env = variablesOf({ context: 'minikube', namespace: 'lab' });
  expect(completeChoice({}, home, env)).toEqual({ context: 'minikube', namespace: 'lab' });
  expect(() => completeChoice({}, home, variablesOf({ namespace: '../other' }))).toThrow(failing('bad-usage'));
  writeFileSync(path.join(home, 'kubernetes.json'), '{');
  expect(() => completeChoice({}, home, {})).toThrow(/kubernetes.json is damaged/);
});
