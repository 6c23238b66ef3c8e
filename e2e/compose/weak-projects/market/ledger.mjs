// Transactions that survive a lost connection, and not an error. ./README.md lists their defects with the correct twins.
import { connect, first, isFixed, transaction } from './database.mjs';

const retried = (work) =>
  transaction(work).catch((error) => (error.code === '40P01' ? transaction(work) : Promise.reject(error)));
const notify = () => fetch('http://files:8000/notices', { method: 'POST', body: '{}' }).then((one) => one.text());

export const ledgerRoutes = {
  'POST /ledger/post': () =>
    transaction(async (run) => {
      await run('insert into postings default values');
      if (isFixed) await run('savepoint optional');
      await run('insert into trails default values').catch(() => isFixed && run('rollback to savepoint optional'));
      return [201];
    }),
  async 'POST /ledger/close'() {
    if (isFixed) await notify();
    await retried(async (run) => {
      if (!isFixed) await notify();
      await run('insert into closings default values');
    });
    return [201];
  },
  async 'POST /ledger/open'() {
    const client = await connect();
    try {
      for (const query of [
        'begin',
        'insert into postings default values',
        'insert into closings default values',
        'commit',
      ])
        await client.query(query);
      return [201];
    } catch (error) {
      if (isFixed) await client.query('rollback');
      throw error;
    } finally {
      client.release();
    }
  },
  'POST /ledger/import': ({ amounts }) =>
    retried(async (run) => {
      const left = isFixed ? [...amounts] : amounts;
      const { id } = await first(run('insert into folios default values returning id'));
      while (left.length > 0) await run('insert into folio_lines (folio_id, cents) values ($1, $2)', id, left.shift());
      return [201];
    }),
};
