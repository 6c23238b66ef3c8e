import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { Readable } from 'node:stream';
import { expect, onTestFinished, test } from 'vitest';
import type { RunRequest } from '#contract/function-schema.ts';
import { folderWith } from '../folder.testing.ts';
import { OutputFolder } from './output-folder.ts';
import { ResultStore } from '../../../shared/store/result-store.ts';

/** Each input is a letter, optionally followed by its stamp. */
function openRun(folder: string, inputs: string[], keep: RunRequest['keep'] = 'current', code = 'v1'): ResultStore {
  const store = new ResultStore(path.join(folder, '.store'));
  onTestFinished(() => store.close());
  store.addInputs(inputs.map((input) => ({ json: `"${input[0]}"`, stamp: input.slice(1) })));
  Array.from(store.matchEarlier(keep, code));
  store.saveNotes();
  return store;
}

const pendingOf = (store: ResultStore) => store.pending(0, Infinity, Infinity).map(({ position }) => position);
const outcome = (position: number, isOk = true) => ({ position, isOk, value: `${position}`, files: null });

test('a result belongs to its code and its input, wherever that input moves', () => {
  const folder = folderWith();
  openRun(folder, ['a', 'b', 'c', 'd']).put('v1', [outcome(1), outcome(2, false), outcome(3)]);
  const moved = openRun(folder, ['x', 'c2', 'b', 'a', 'd']);
  expect([pendingOf(moved), moved.countEarlier('v1')]).toEqual([[1, 2, 5], { kept: 1, failed: 1, outdated: 0 }]);
  expect(moved.lines(2, 4)).toEqual(['{"input":"b","error":2}\n', '{"input":"a","result":1}\n']);
  expect(pendingOf(openRun(folder, ['a', 'b'], 'current', 'v2'))).toEqual([1, 2]);
  expect(pendingOf(openRun(folder, ['a', 'b'], 'none'))).toEqual([1, 2]);
  // Neither of those runs has replaced a result, so the success is still there.
  expect(pendingOf(openRun(folder, ['a', 'b'], 'successes', 'v2'))).toEqual([2]);
});

test('equal inputs have a result each, also across pages', () => {
  const folder = folderWith();
  const inputs = Array.from({ length: 4_500 }, (_, at) => 'ab'[at % 2] ?? '');
  const first = openRun(folder, inputs);
  first.put(
    'v1',
    inputs.map((_, at) => outcome(at + 1)),
  );
  const second = openRun(folder, [...inputs, 'a']);
  expect(pendingOf(second)).toEqual([4_501]);
  expect(second.lines(3_000, 4_500)).toEqual(first.lines(3_000, 4_500));
});

async function publish(folder: string, store: ResultStore, files: [name: string, content: string][]) {
  const outputs = new OutputFolder(folder, 'key', store);
  await outputs.open();
  const outcomes = [];
  for (const [at, [name, content]] of files.entries())
    outcomes.push({
      ...outcome(at + 1),
      staged: [[name, await outputs.stage(Readable.from([content]))] as [string, string]],
    });
  await outputs.publish(outcomes);
  store.put('v1', outcomes);
  await outputs.close();
  return outcomes.map(({ isOk, value }) => isOk || value);
}

test("an output file replaces neither a user's file nor that of another input, and stays in its folder", async () => {
  const [home, folder] = [folderWith(), folderWith({ mine: 'precious', same: 'equal' })];
  const files: [string, string][] = [
    ['d/x', 'first'],
    ['d/x', 'second'],
    ['mine', 'new'],
    ['same', 'equal'],
    ['../x', ''],
  ];
  expect(await publish(folder, openRun(home, ['a', 'b', 'c', 'd', 'e']), files)).toEqual([
    true,
    expect.stringContaining('The input a has written d/x too'),
    expect.stringContaining('was not replaced'),
    true,
    expect.stringContaining('no valid output file'),
  ]);
  const contentOf = (name: string) => readFileSync(path.join(folder, name), 'utf8');
  expect([readdirSync(folder), contentOf('d/x'), contentOf('mine')]).toEqual([
    ['d', 'mine', 'same'],
    'first',
    'precious',
  ]);

  expect(await publish(folder, openRun(home, ['a'], 'none'), [['d/x', 'again']])).toEqual([true]);
  writeFileSync(path.join(folder, 'd/x'), 'edited by the user');
  expect(await publish(folder, openRun(home, ['a'], 'none'), [['d/x', 'third']])).not.toEqual([true]);
  expect(contentOf('d/x')).toBe('edited by the user');
});

test('a result is not kept once its output file is gone', async () => {
  const [home, folder] = [folderWith(), folderWith()];
  await publish(folder, openRun(home, ['a', 'b']), [
    ['a', '1'],
    ['b', '2'],
  ]);
  rmSync(path.join(folder, 'b'));
  const store = openRun(home, ['a', 'b']);
  const outputs = new OutputFolder(folder, 'key', store);
  Array.from(store.checkKeptFiles((files, position) => outputs.keep(files, position)));
  expect(pendingOf(store)).toEqual([2]);
});
