const express = require('express');
const { NotFoundError, NotNullViolationError, UniqueViolationError } = require('objection');
const { knex, migrate, Employee, Payslip, PayRun, Bonus, IdempotencyKey, Outbox, isFixed } = require('./models');

const app = express().use(express.json());
const httpError = (status, message) => Object.assign(new Error(message), { status });

function positive(value, name) {
  if (!Number.isInteger(value) || value < 1) throw httpError(400, `${name} must be a positive integer`);
  return value;
}

const queuePayment = (trx, topic, { id, cents }, { account }) =>
  Outbox.query(trx).insert({ topic, payload: { id, cents, account } });

app.post('/employees', async ({ body }, res) => {
  const hourlyCents = positive(body.hourlyCents, 'hourlyCents');
  res.status(201).json(await Employee.query().insert({ email: body.email, account: body.account, hourlyCents }));
});

app.post('/employees/:id/bonuses', async (req, res) => {
  const cents = positive(req.body.cents, 'cents');
  if (!req.get('idempotency-key')) throw httpError(400, 'Idempotency-Key is required');
  const key = `bonus:${req.params.id}:${req.get('idempotency-key')}`;
  const previous = await IdempotencyKey.query().findById(key);
  if (previous) return res.status(201).json(previous.response);
  const bonus = await knex.transaction(async (trx) => {
    const employee = await Employee.query(trx).findById(req.params.id).throwIfNotFound();
    const row = await Bonus.query(trx).insert({ employeeId: employee.id, cents });
    await queuePayment(trx, 'bonus.granted', row, employee);
    if (isFixed) await IdempotencyKey.query(trx).insert({ key, response: row.toJSON() });
    return row;
  });
  if (!isFixed) await IdempotencyKey.query().insert({ key, response: bonus.toJSON() }).onConflict('key').ignore();
  return res.status(201).json(bonus);
});

app.get('/employees/:id/bonuses', async ({ params }, res) =>
  res.json(await Bonus.query().where({ employeeId: params.id }).orderBy('id')),
);

app.post('/pay-runs', async ({ body }, res) =>
  res.status(201).json(await PayRun.query().insert({ name: body.name }).returning('*')),
);

app.get('/pay-runs/:id', async ({ params }, res) =>
  res.json(await PayRun.query().findById(params.id).withGraphJoined('payslips').throwIfNotFound()),
);

app.post('/pay-runs/:id/timesheets', async ({ params, body }, res) => {
  const hours = positive(body.hours, 'hours');
  const employee = await Employee.query().findById(positive(body.employeeId, 'employeeId')).throwIfNotFound();
  const payslip = await knex.transaction(async (trx) => {
    const query = PayRun.query(trx).findById(params.id).throwIfNotFound();
    const run = await (isFixed ? query.forUpdate() : query);
    if (run.status !== 'draft') throw httpError(409, 'the pay run is already approved');
    const cents = hours * employee.hourlyCents;
    await PayRun.query(trx).findById(run.id).increment('totalCents', cents);
    return Payslip.query(trx).insert({ payRunId: run.id, employeeId: employee.id, hours, cents }).returning('*');
  });
  res.status(201).json(payslip);
});

async function release(trx, payslip) {
  await Payslip.query(trx).findById(payslip.id).patch({ status: 'queued' });
  await queuePayment(trx, 'payslip.approved', payslip, await Employee.query(trx).findById(payslip.employeeId));
}

app.post('/pay-runs/:id/approve', async ({ params }, res) => {
  const approve = async (db) => {
    const [run] = await PayRun.query(db)
      .where({ id: params.id, status: 'draft' })
      .patch({ status: 'approved', approvedAt: knex.fn.now() })
      .returning('*');
    if (!run) throw httpError(409, 'the pay run is not a draft');
    for (const payslip of await Payslip.query(db).where({ payRunId: run.id }).orderBy('id'))
      await (isFixed ? release(db, payslip) : knex.transaction((trx) => release(trx, payslip)));
    return run;
  };
  res.json(await (isFixed ? knex.transaction(approve) : approve(knex)));
});

app.use((error, _req, res, _next) => {
  if (error instanceof UniqueViolationError) return res.status(409).json({ error: 'already exists' });
  if (error instanceof NotNullViolationError) return res.status(400).json({ error: `${error.column} is required` });
  if (error instanceof NotFoundError) return res.status(404).json({ error: 'not found' });
  if (error.status) return res.status(error.status).json({ error: error.message });
  console.error(error.message);
  return res.status(500).json({ error: 'internal error' });
});

migrate().then(() => app.listen(8000));
