import { expect, test } from 'vitest';
import { call } from '../../resilience/experiments/experiments.testing.ts';
import { OpenTransactions } from './open-transactions.ts';

const NOW_MS = 50_000;

/** A poller makes all of these calls but the INSERT without any job. */
function after(...commands: string[]) {
  const transactions = new OpenTransactions();
  const awaited = commands.filter((command) => {
    const isOwn = transactions.add(call(command), !command.startsWith('INSERT'));
    transactions.release(call(command), false, NOW_MS);
    return isOwn;
  });
  return { transactions, awaited, isBusy: transactions.isBusy(NOW_MS) };
}

test('a poll that finds a job is awaited up to its COMMIT', () => {
  expect(after('BEGIN', 'SELECT jobs', 'INSERT mails', 'UPDATE crons').isBusy).toBe(true);
  expect(after('BEGIN', 'INSERT mails', 'UPDATE crons', 'COMMIT', 'BEGIN', 'UPDATE crons')).toMatchObject({
    awaited: ['INSERT mails', 'UPDATE crons', 'COMMIT'],
    isBusy: false,
  });
});

test('a write outside a transaction leaves nothing open', () => {
  expect(after('INSERT mails', 'UPDATE crons')).toMatchObject({ awaited: [], isBusy: false });
});

test('a transaction that is held, cut or abandoned is not awaited', () => {
  const { transactions } = after('BEGIN', 'INSERT mails');
  expect(transactions.isBusy(2 * NOW_MS)).toBe(false);
  transactions.add(call('UPDATE crons'), true);
  expect(transactions.isBusy(NOW_MS)).toBe(false);
  transactions.release(call('UPDATE crons'), true, NOW_MS);
  expect(transactions.isBusy(NOW_MS)).toBe(false);
});

test('a write that leaves a transaction open is awaited without a BEGIN', () => {
  const [transactions, insert] = [new OpenTransactions(), call('INSERT mails', { isInTransaction: true })];
  transactions.add(insert, false);
  transactions.release(insert, false, NOW_MS);
  expect([transactions.isBusy(NOW_MS), transactions.add(call('COMMIT'), true)]).toEqual([true, true]);
});
