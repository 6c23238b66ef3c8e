// Races between clients that differ in one record. With FIXED, each takes a lock before its check.
import { add, created, first, isFixed, lock, transaction } from './database.mjs';

export const officeRoutes = {
  'POST /users': (body) => add('insert into users (email) values ($1) on conflict do nothing', body.email),
  'POST /users/*/addresses': (body, id) =>
    add('insert into addresses (user_id, street) values ($1, $2)', id, body.street),
  'PUT /addresses/*/default': (_, id) =>
    transaction(async (run) => {
      const { user_id: owner } = await first(run('select user_id from addresses where id = $1', id));
      await run(`select 1 from users where id = $1 ${lock}`, owner);
      await run('update addresses set is_default = false where user_id = $1 and is_default', owner);
      await run('update addresses set is_default = true where id = $1', id);
      return [200];
    }),
  'POST /pages': (body) => add('insert into pages (title) values ($1)', body.title),
  'PATCH /pages/*': (body, id) =>
    transaction(async (run) => {
      if (isFixed) await run('select pg_advisory_xact_lock(hashtext($1))', body.slug);
      if (await first(run('select 1 from pages where slug = $1 and id <> $2', body.slug, id))) return [409];
      await run('update pages set slug = $1 where id = $2', body.slug, id);
      return [200];
    }),
  'POST /pages/*/likes': (body, id) =>
    transaction(async (run) => {
      const page = await first(run(`select likes from pages where id = $1 ${lock}`, id));
      if (!(await run('insert into likes values ($1, $2) on conflict do nothing', id, body.userId)).rowCount)
        return [409];
      await run('update pages set likes = $1 where id = $2', page.likes + 1, id);
      return [201];
    }),
  'POST /payments': (body) => add('insert into payments (cents) values ($1)', body.cents),
  'POST /payments/*/refunds': (body, id) =>
    transaction(async (run) => {
      const payment = await first(run(`select cents from payments where id = $1 ${lock}`, id));
      const { sum } = await first(run('select coalesce(sum(cents), 0) sum from refunds where payment_id = $1', id));
      if (Number(sum) + body.cents > payment.cents) return [422];
      return created(
        await first(run('insert into refunds (payment_id, cents) values ($1, $2) returning id', id, body.cents)),
      );
    }),
  'POST /accounts': () => add('insert into accounts default values'),
  'POST /accounts/*/deposits': (body, id) =>
    add('insert into ledger (account_id, amount) values ($1, $2)', id, body.amount),
  'POST /accounts/*/withdrawals': (body, id) =>
    transaction(async (run) => {
      await run(`select 1 from accounts where id = $1 ${lock}`, id);
      if (
        Number((await first(run('select coalesce(sum(amount), 0) sum from ledger where account_id = $1', id))).sum) <
        Number(body.amount)
      )
        return [422];
      return created(
        await first(run('insert into ledger (account_id, amount) values ($1, $2) returning id', id, -body.amount)),
      );
    }),
  'POST /invites': () => add('insert into invites default values'),
  'POST /invites/*/accept': (body, token) =>
    transaction(async (run) => {
      if (!(await first(run(`select 1 from invites where token = $1 and not used ${lock}`, token)))) return [410];
      const user = await first(
        run('insert into users (email) values ($1) on conflict do nothing returning id', body.email),
      );
      if (user) await run('update invites set used = true where token = $1', token);
      return created(user);
    }),
  'POST /charges': (body, _, headers) =>
    transaction(async (run) => {
      const key = headers['idempotency-key'];
      if (isFixed) await run('select pg_advisory_xact_lock(hashtext($1))', key);
      return [
        200,
        (await first(run('select id from charges where key = $1', key))) ??
          (await first(run('insert into charges (key, cents) values ($1, $2) returning id', key, body.cents))),
      ];
    }),
  'POST /projects': () => add('insert into projects default values'),
  'POST /projects/*/tasks': (body, id) =>
    transaction(async (run) => {
      await run('select 1 from projects where id = $1 for update', id);
      await run("update projects set state = 'open' where id = $1", id);
      return created(
        await first(run('insert into tasks (project_id, title) values ($1, $2) returning id', id, body.title)),
      );
    }),
  'POST /tasks/*/done': (_, id) =>
    transaction(async (run) => {
      const { project_id: project } = await first(run('select project_id from tasks where id = $1', id));
      await run(`select 1 from projects where id = $1 ${lock}`, project);
      await run('update tasks set done = true where id = $1', id);
      if (!(await first(run('select 1 from tasks where project_id = $1 and not done', project))))
        await run("update projects set state = 'done' where id = $1", project);
      return [200];
    }),
  'POST /slots': (body) => add('insert into slots (at) values ($1)', body.at),
  'POST /appointments': (body) => add('insert into appointments (patient) values ($1)', body.patient),
  'PUT /appointments/*/slot': (body, id) =>
    transaction(async (run) => {
      await run(`select 1 from slots where id = $1 ${lock}`, body.slotId);
      if (await first(run('select 1 from appointments where slot_id = $1 and id <> $2', body.slotId, id))) return [409];
      await run('update appointments set slot_id = $1 where id = $2', body.slotId, id);
      return [200];
    }),
  'POST /teams': () => add('insert into teams default values'),
  'POST /teams/*/admins': (body, id) => add('insert into admins (team_id, name) values ($1, $2)', id, body.name),
  'DELETE /admins/*': (_, id) =>
    transaction(async (run) => {
      const admin = await first(run('select team_id from admins where id = $1', id));
      if (!admin) return [404];
      await run(`select 1 from teams where id = $1 ${lock}`, admin.team_id);
      if ((await run('select id from admins where team_id = $1', admin.team_id)).rowCount < 2) return [409];
      return [(await run('delete from admins where id = $1', id)).rowCount ? 200 : 404];
    }),
  'POST /tickets': (body) => add('insert into tickets (title) values ($1)', body.title),
  'POST /tickets/*/claim': (body, id) =>
    transaction(async (run) => {
      const ticket = await first(run(`select assignee from tickets where id = $1 ${lock}`, id));
      if (ticket.assignee && ticket.assignee !== body.userId) return [409];
      await run('update tickets set assignee = $1 where id = $2', body.userId, id);
      return [200];
    }),
};
