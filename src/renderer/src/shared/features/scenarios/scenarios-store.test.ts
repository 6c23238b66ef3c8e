import { afterEach, expect, test, vi } from 'vitest';
import type { Client } from '#contract/contract.ts';
import { replaceClient } from '../../bridge.ts';
import { duplicate, scenariosStore, shownScenario } from './scenarios-store.ts';

const before = scenariosStore.getState();
afterEach(() => scenariosStore.setState(before, true));

test('a duplicate does not overwrite a scenario that another window has just saved', async () => {
  const files = new Map([['split-2.yaml', 'what somebody wrote in the other window']]);
  const call = vi.fn(async (method: string, input: { id: string; text: string }) => {
    if (method === 'scenarios.keep') files.set(input.id, input.text);
    return method === 'scenarios.list' ? [...files].map(([id, text]) => ({ id, text, isOwn: true })) : null;
  });
  replaceClient({ call } as unknown as Client);
  const ready = shownScenario({ id: 'split.yaml', text: 'scenario: 1', origin: 'ready', path: null });
  scenariosStore.setState({ listed: [ready] });
  await duplicate(ready);
  expect([...files.keys()]).toEqual(['split-2.yaml', 'split-3.yaml']);
  expect(files.get('split-2.yaml')).toMatch('other window');
});
