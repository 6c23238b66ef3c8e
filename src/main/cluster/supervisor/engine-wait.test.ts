import { expect, test } from 'vitest';
import type { ProgressState } from '#contract/contract.ts';
import { Latest } from '../../shared/latest.ts';
import { createEngineWait } from './engine-wait.ts';

test('shows `waking` until the last waiter finishes, then restores the previous progress', async () => {
  const opening = { step: 'opening', done: 0, total: null } as const;
  const progress = new Latest<ProgressState>(opening);
  const wait = createEngineWait(progress);
  const finds = [Promise.withResolvers<string>(), Promise.withResolvers<string>()];
  const waits = finds.map(({ promise }) =>
    wait((onWaiting) => {
      onWaiting();
      return promise;
    }),
  );
  expect(progress.value).toMatchObject({ step: 'waking' });
  finds[0]?.resolve('docker');
  expect(await waits[0]).toBe('docker');
  expect(progress.value).toMatchObject({ step: 'waking' });
  finds[1]?.reject(new Error('none'));
  await expect(waits[1]).rejects.toThrow('none');
  expect(progress.value).toBe(opening);
  expect(await wait(() => Promise.resolve('at once'))).toBe('at once');
  expect(progress.value).toBe(opening);
});
