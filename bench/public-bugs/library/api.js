const { randomBytes, scrypt } = require('node:crypto');
const { promisify } = require('node:util');
const { sql } = require('kysely');
const { db, enqueue, migrate, isFixed } = require('./db');
const app = require('fastify')({ logger: { level: 'warn' } });

app.register(require('@fastify/jwt'), { secret: process.env.JWT_SECRET ?? 'development-only' });

const httpError = (statusCode, message) => Object.assign(new Error(message), { statusCode });
const orFail = (status, message) => () => httpError(status, message);
const body = (properties) => ({ body: { type: 'object', required: Object.keys(properties), properties } });
const text = { type: 'string', minLength: 1 };
const positive = { type: 'integer', minimum: 1 };
const auth = { onRequest: (request) => request.jwtVerify() };
const transaction = (work) => db.transaction().execute(work);

app.setErrorHandler((error, request, reply) => {
  const status = error.code === '23505' ? 409 : (error.statusCode ?? 500);
  if (status >= 500) request.log.error(error);
  reply.code(status).send({ error: status >= 500 ? 'internal error' : error.message });
});

app.post('/members', { schema: body({ email: text, password: text }) }, async (request, reply) => {
  const salt = randomBytes(16).toString('hex');
  const hash = await promisify(scrypt)(request.body.password, salt, 32);
  const register = async (executor) => {
    const member = await executor
      .insertInto('members')
      .values({ email: request.body.email, password_hash: `${salt}:${hash.toString('hex')}` })
      .returning(['id', 'email'])
      .executeTakeFirstOrThrow();
    await enqueue(executor, 'issue-card', { memberId: member.id });
    return member;
  };
  const member = await (isFixed ? transaction(register) : register(db));
  return reply.code(201).send({ ...member, token: app.jwt.sign({ id: member.id }, { expiresIn: '12h' }) });
});

app.get('/me', auth, ({ user }) =>
  transaction(async (trx) => {
    await sql`set transaction isolation level repeatable read read only`.execute(trx);
    const member = await trx
      .selectFrom('members')
      .leftJoin('cards', 'cards.member_id', 'members.id')
      .select(['members.id', 'email', 'balance_cents', 'barcode'])
      .where('members.id', '=', user.id)
      .executeTakeFirstOrThrow(orFail(404, 'member not found'));
    const owned = (table) => trx.selectFrom(table).selectAll().where('member_id', '=', user.id).orderBy('id').execute();
    return { ...member, loans: await owned('loans'), fines: await owned('fines') };
  }),
);

app.post('/books', { ...auth, schema: body({ isbn: text, title: text, copies: positive }) }, async (request, reply) => {
  const { isbn, title, copies } = request.body;
  const insert = db.insertInto('books').values({ isbn, title, copies, available: copies }).returningAll();
  return reply.code(201).send(await insert.executeTakeFirstOrThrow());
});

app.get('/books/:id', ({ params }) =>
  db.selectFrom('books').selectAll().where('id', '=', params.id).executeTakeFirstOrThrow(orFail(404, 'book not found')),
);

app.post('/loans', { ...auth, schema: body({ bookId: positive }) }, async (request, reply) => {
  const loan = await transaction(async (trx) => {
    const book = await trx
      .selectFrom('books')
      .selectAll()
      .where('id', '=', request.body.bookId)
      .$if(isFixed, (query) => query.forUpdate())
      .executeTakeFirstOrThrow(orFail(404, 'book not found'));
    if (book.available < 1) throw httpError(409, 'no copy is available');
    await trx
      .updateTable('books')
      .set({ available: sql`available - 1` })
      .where('id', '=', book.id)
      .execute();
    return trx
      .insertInto('loans')
      .values({ book_id: book.id, member_id: request.user.id })
      .returningAll()
      .executeTakeFirstOrThrow();
  });
  return reply.code(201).send(loan);
});

app.post('/loans/:id/renew', auth, ({ params, user }) =>
  db
    .updateTable('loans')
    .set({ due_on: sql`due_on + 21`, renewed: true })
    .where('id', '=', params.id)
    .where('member_id', '=', user.id)
    .where('renewed', '=', false)
    .where('returned_at', 'is', null)
    .returningAll()
    .executeTakeFirstOrThrow(orFail(409, 'the loan cannot be renewed')),
);

app.post('/loans/:id/return', { ...auth, schema: body({ damaged: { type: 'boolean' } }) }, async (request) => {
  const loan = await db
    .selectFrom('loans')
    .selectAll()
    .where('id', '=', request.params.id)
    .where('member_id', '=', request.user.id)
    .executeTakeFirstOrThrow(orFail(404, 'loan not found'));
  if (loan.returned_at) throw httpError(409, 'already returned');
  return transaction(async (trx) => {
    await trx
      .updateTable('books')
      .set({ available: sql`available + 1` })
      .where('id', '=', loan.book_id)
      .execute();
    const returned = await trx
      .updateTable('loans')
      .set({ returned_at: sql`now()` })
      .where('id', '=', loan.id)
      .$if(isFixed, (query) => query.where('returned_at', 'is', null))
      .returningAll()
      .executeTakeFirstOrThrow(orFail(409, 'already returned'));
    if (request.body.damaged) await enqueue(trx, 'assess-damage', { loanId: loan.id });
    return returned;
  });
});

app.post('/fines/:id/pay', auth, ({ params, user }) =>
  transaction(async (trx) => {
    const fine = await trx
      .updateTable('fines')
      .set({ paid_at: sql`now()` })
      .where('id', '=', params.id)
      .where('member_id', '=', user.id)
      .where('paid_at', 'is', null)
      .returningAll()
      .executeTakeFirstOrThrow(orFail(409, 'nothing to pay'));
    await trx
      .updateTable('members')
      .set({ balance_cents: sql`balance_cents - ${fine.cents}` })
      .where('id', '=', user.id)
      .execute();
    return fine;
  }),
);

migrate().then(() => app.listen({ host: '0.0.0.0', port: 8000 }));
