const { sql } = require('kysely');
const { db, boss, isFixed } = require('./db');

const DAMAGE_CENTS = 1500;

async function issueCard([{ data }]) {
  await db
    .insertInto('cards')
    .values({ member_id: data.memberId, barcode: `LIB${String(data.memberId).padStart(8, '0')}` })
    .onConflict((conflict) => conflict.column('member_id').doNothing())
    .execute();
}

async function assessDamage([{ data }]) {
  await db.transaction().execute(async (trx) => {
    const loan = await trx
      .selectFrom('loans')
      .selectAll()
      .where('id', '=', data.loanId)
      .forUpdate()
      .executeTakeFirstOrThrow();
    if (isFixed && (await trx.selectFrom('fines').select('id').where('loan_id', '=', loan.id).executeTakeFirst()))
      return;
    await trx
      .insertInto('fines')
      .values({ loan_id: loan.id, member_id: loan.member_id, cents: DAMAGE_CENTS })
      .execute();
    await trx
      .updateTable('members')
      .set({ balance_cents: sql`balance_cents + ${DAMAGE_CENTS}` })
      .where('id', '=', loan.member_id)
      .execute();
  });
}

boss.start().then(async () => {
  await boss.work('issue-card', { pollingIntervalSeconds: 0.5 }, issueCard);
  await boss.work('assess-damage', { pollingIntervalSeconds: 0.5 }, assessDamage);
});
