// Defects that need swapped records, a password, a token, Redis, a job, another service or a later write. FIXED has their twins.
import { Redis } from 'ioredis';
import { add, created, first, isFixed, lock, sql, transaction } from './database.mjs';

// One connection for all requests, as is usual. A command that is resent would be a defect of its own.
const redis = new Redis({ host: 'redis', lazyConnect: true, maxRetriesPerRequest: 0 }).on('error', () => undefined);
const ask = (path, body, headers = {}) =>
  fetch(`http://files:8000/${path}`, { method: 'POST', headers, body: JSON.stringify(body) }).then((one) => one.json());

async function takeLock(key) {
  if (isFixed) return (await redis.set(key, 1, 'EX', 30, 'NX')) !== null;
  return !(await redis.exists(key)) && (await redis.set(key, 1, 'EX', 30)) !== null;
}

async function transcode(id) {
  const { title } = await first(sql('select * from clips where id = $1', id));
  await sql('update clips set seconds = 90, title = coalesce($1, title) where id = $2', isFixed ? null : title, id);
}

/** Tells the followers of each new notice. */
async function announce() {
  const notice = await first(sql('select id from notices where id > (select position from readers) order by id'));
  if (notice)
    await transaction(async (run) => {
      await run('insert into announcements values ($1)', notice.id);
      await run('update readers set position = $1', notice.id);
    });
  return notice ? announce() : undefined;
}
let announcer;
const announceLater = () => setTimeout(() => announce().catch(console.error).finally(announceLater), 200);

export const studioRoutes = {
  'POST /dancers': (body) => add('insert into dancers (name) values ($1)', body.name),
  'POST /offers': ({ from, to }) =>
    transaction(async (run) => {
      await run(`select 1 from dancers where id in ($1, $2) order by id ${lock}`, from, to);
      if (!(await run('insert into offers values ($1, $2) on conflict do nothing', from, to)).rowCount) return [409];
      if (await first(run('select 1 from offers where giver = $1 and taker = $2', to, from)))
        await run('insert into couples values ($1)', Math.min(from, to));
      return [201];
    }),
  'PUT /dancers/*/teacher': ({ teacher }, id) =>
    transaction(async (run) => {
      const { rows } = await run(`select * from dancers where id in ($1, $2) order by id ${lock}`, id, teacher);
      if (rows.some((one) => one.id === teacher && one.teacher === Number(id))) return [422];
      await run('update dancers set teacher = $1 where id = $2', teacher, id);
      return [200];
    }),
  async 'POST /dancers/*/leave'(_, id) {
    const leave = async (run) => {
      await run('update dancers set has_left = true where id = $1', id);
      await run('delete from offers where giver = $1', id);
    };
    return (await (isFixed ? transaction(leave) : leave(sql)), [200]);
  },
  'POST /vouchers': () => add('insert into vouchers default values'),
  'POST /auth/refresh': ({ token }) =>
    transaction(async (run) => {
      if (!(await first(run(`select 1 from vouchers where token = $1 ${lock}`, token)))) return [401];
      await run('delete from vouchers where token = $1', token);
      return created(await first(run('insert into vouchers default values returning token')));
    }),
  async 'POST /recover'({ token }) {
    if (!(await first(sql('select 1 from resets where token = $1', token)))) return [410];
    const { rowCount } = await sql('delete from resets where token = $1', token);
    return [isFixed && rowCount === 0 ? 410 : 200];
  },
  'POST /notices': ({ text }) =>
    transaction(async (run) => {
      announcer ??= announceLater();
      if (isFixed) await run('select pg_advisory_xact_lock(7)');
      return created(await first(run('insert into notices (text) values ($1) returning id', text)));
    }),
  async 'POST /rosters'({ week }) {
    if ((await redis.set('roster', 1, ...(isFixed ? ['EX', 30] : []), 'NX')) === null) return [409];
    return add('insert into rosters values ($1)', week).finally(() => redis.del('roster').catch(console.error));
  },
  async 'POST /lessons'({ amount, day }) {
    const claim =
      "insert into lessons (state, day) values ('pending', $1) on conflict (day) do update set day = $1 returning id";
    const pending = isFixed && (await first(sql(claim, day)));
    const { id } = await ask('charges', { amount }, pending ? { 'idempotency-key': `lesson-${pending.id}` } : {});
    if (!pending) return add("insert into lessons (state, charge) values ('paid', $1)", id);
    return add("update lessons set state = 'paid', charge = $1 where id = $2", id, pending.id);
  },
  // Correct in both: its POST only asks, although the response has an id too.
  'POST /quotes': async ({ amount }) => add('insert into quotes values ($1)', (await ask('tax', { amount })).amount),
  async 'POST /applause'() {
    if (isFixed) await redis.incr('applause');
    else await redis.set('applause', Number(await redis.get('applause')) + 1);
    return [200];
  },
  async 'POST /payouts'({ month }) {
    if (!(await takeLock('payout'))) return [409];
    try {
      const isPaid = await first(sql('select 1 from payouts where month = $1', month));
      return isPaid ? [409] : await add('insert into payouts values ($1)', month);
    } finally {
      await redis.del('payout').catch(console.error);
    }
  },
  async 'POST /clips'({ title }) {
    const response = await add('insert into clips (title) values ($1)', title);
    setTimeout(() => transcode(response[1].id).catch(() => transcode(response[1].id).catch(console.error)), 50);
    return response;
  },
  async 'PATCH /clips/*'({ title }, id) {
    const clip = await first(sql('select * from clips where id = $1', id));
    return isFixed
      ? add('update clips set title = $1 where id = $2', title, id)
      : add('update clips set title = $1, seconds = $3 where id = $2', title, id, clip?.seconds);
  },
  'POST /genres': ({ name }) =>
    add(
      'insert into genres select $1::text, $2 where not exists (select from genres where name = $1) on conflict do nothing',
      name,
      isFixed ? name : null,
    ),
  'GET /tickets': async () => [200, { count: Number(await redis.get('tickets')) }],
  async 'POST /tickets/reserve'() {
    if (isFixed) await redis.multi().incr('tickets').expire('tickets', 3600).exec();
    else await redis.setex('tickets', 3600, Number(await redis.get('tickets')) + 1);
    return [200];
  },
  'POST /plan/events': ({ id, state }) =>
    transaction(async (run) => {
      const isNew =
        !isFixed || (await run('insert into deliveries values ($1) on conflict do nothing', id)).rowCount > 0;
      if (isNew) await run('update plans set state = $1', state);
      return [200];
    }),
};
