import { expect, test } from 'vitest';
import { createQuitSequence, type QuitDisposition, type QuitChoice, type QuitIntent } from './quit-choice.ts';

const keeping = (keepAs: string | null): QuitDisposition => ({ keepAs, project: 'as-before' });
const settled = () => new Promise((resolve) => setImmediate(resolve));

function setUp(
  close: (keep: QuitDisposition) => Promise<void>,
  answers: ('remove' | 'keep' | null)[] = [],
  tabsAreClosed = true,
) {
  const told: unknown[] = [];
  let prevented = 0;
  const order = createQuitSequence({
    mayReturnPorts: async () => tabsAreClosed,
    choose: async (wish: QuitIntent): Promise<QuitChoice> =>
      wish === 'ask' && answers.length > 0
        ? { do: 'ask', question: { keepAs: 'x', nodes: 8 } }
        : { do: 'close', ...keeping(wish === 'keep' ? 'x' : null) },
    ask: async () => answers.shift() ?? null,
    close: (keep) => {
      told.push(keep);
      return close(keep);
    },
    onFailure: (error) => told.push(error),
    exit: (code) => told.push(code),
  });
  const ask = () => order.beforeQuit({ preventDefault: () => (prevented += 1) });
  return { told, order, ask, prevented: () => prevented };
}

test('defers quitting until cleanup finishes, however often it is requested', async () => {
  let closed = () => {};
  const { told, ask, prevented } = setUp(() => new Promise((resolve) => (closed = resolve)));
  ask();
  ask();
  await settled();
  expect(told).toEqual([keeping(null)]);
  closed();
  await settled();
  expect(told).toEqual([keeping(null), 0]);
  expect(prevented()).toBe(2);
  // From here on, quit requests are allowed through.
  ask();
  expect(told).toEqual([keeping(null), 0]);
  expect(prevented()).toBe(2);
});

test("follows the user's choice, and allows another quit after Cancel", async () => {
  const { told, ask } = setUp(() => Promise.resolve(), [null, 'keep']);
  ask();
  await settled();
  expect(told).toEqual([]);
  ask();
  await settled();
  expect(told).toEqual([keeping('x'), 0]);
});

test('a signal during the quit prompt exits exactly once', async () => {
  const { told, ask, order } = setUp(() => Promise.resolve(), ['keep']);
  ask();
  order.quit('remove');
  await settled();
  expect(told.filter((one) => one === 0)).toHaveLength(1);
});

test('a failed cleanup is reported and the app still exits', async () => {
  const failure = new Error('engine gone');
  const { told, ask } = setUp(() => Promise.reject(failure));
  ask();
  await settled();
  expect(told).toEqual([keeping(null), failure, 1]);
});

test('a user who has not closed the tabs of a sandbox does not quit, but a signal does', async () => {
  const { told, order } = setUp(() => Promise.resolve(), [], false);
  for (const intent of ['ask', 'keep', 'remove'] as const) {
    order.quit(intent);
    await settled();
  }
  expect(told).toEqual([]);
  order.quit('signal');
  await settled();
  expect(told).toEqual([keeping(null), 0]);
});
