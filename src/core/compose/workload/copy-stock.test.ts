import { expect, test } from 'vitest';
import { CopyStock } from './copy-stock.ts';

async function stockOf(count: number, isExclusive = false) {
  let serial = 0;
  const [stock, prepare] = [new CopyStock<{ serial: number }>(isExclusive), async () => ({ serial: (serial += 1) })];
  await stock.fill(count, prepare);
  const send = async (isRejected = false) => {
    const copy = await stock.take(prepare);
    if (copy !== null) stock.report(copy, isRejected);
    return copy?.serial;
  };
  return { stock, prepare, send };
}

test('prepares nothing under a fault', async () => {
  const { stock, send } = await stockOf(2);
  stock.isSealed = true;
  expect([await send(true), await send(true), await send()]).toEqual([1, 2, undefined]);
  stock.isSealed = false;
  expect(await send()).toBe(3);
});

test('prefers new copies once one is rejected without a fault', async () => {
  const { stock, prepare, send } = await stockOf(4);
  expect([await send(), await send(true), await send()]).toEqual([1, 2, 5]);
  expect(await stock.take(async () => null)).toEqual({ serial: 3 });
  await stock.fill(1, prepare);
  expect(stock.copies).toEqual([{ serial: 6 }]);
});

test('has one copy at a time of an exclusive write', async () => {
  const { stock, prepare, send } = await stockOf(4, true);
  const copy = (await stock.take(prepare)) ?? expect.unreachable();
  expect([stock.copies, await send()]).toEqual([[], undefined]);
  stock.report(copy, false);
  expect(await send()).toBe(2);
});
