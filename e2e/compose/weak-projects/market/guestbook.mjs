// Forms that get the same status, whether they succeed or fail. ./README.md lists their defects with the correct twins.
import { first, isFixed, lock, sql, transaction } from './database.mjs';

/** A session in memory, which collects messages until a page shows them. */
const messages = [];
const redirect = (headers) => [303, {}, { location: '/guestbook', ...headers }];
const inSession = (text) => (messages.push(text), redirect({ location: '/guestbook/home' }));
const inCookie = (text) => redirect({ 'set-cookie': `flash=${text}` });
const page = (content) => [200, `<h1>Guestbook</h1><p>${content}</p>`, { 'content-type': 'text/html' }];

export const guestbookRoutes = {
  async 'GET /guestbook'(_, __, { cookie }) {
    const { rows } = await sql('select name from signatures');
    return [200, { rows, messages: messages.splice(0), flash: /flash=(\w+)/.exec(cookie)?.[1], now: Date.now() }];
  },
  'GET /guestbook/home': () => redirect(),
  'POST /guestbook/sign': ({ name }) =>
    sql('insert into signatures (name) values ($1)', name).then(
      () => inSession('Signed'),
      () => inSession(isFixed ? 'Not signed' : 'Signed'),
    ),
  'GET /guestbook/greet': () => page('Leave a greeting'),
  'POST /guestbook/greet': ({ name }) =>
    sql('insert into signatures (name) values ($1)', name).then(
      () => page(`Thank you<li>${name}</li>`),
      () => page(isFixed ? 'Please try again' : 'Thank you<li>No greetings yet</li>'),
    ),
  'POST /guestbook/wish': ({ name }) =>
    sql('insert into signatures (name) values ($1)', name).then(
      () => [200, { message: 'Wish noted' }],
      () => [200, { message: isFixed ? 'Please try again' : 'Wish noted, thanks' }],
    ),
  async 'GET /guestbook/visit'() {
    const { data } = await first(sql('select data from guest_sessions'));
    await sql(`update guest_sessions set data = '[]'`);
    return page(JSON.parse(data).join(' '));
  },
  async 'POST /guestbook/visit'() {
    const { data } = await first(sql('select data from guest_sessions'));
    const { total } = await first(sql('select total from guest_counts'));
    await sql(`update guest_counts set total = ${isFixed ? 'total' : total} + 1`);
    await sql('update guest_sessions set data = $1', JSON.stringify([...JSON.parse(data), 'Welcome']));
    return redirect({ location: '/guestbook/visit' });
  },
  'POST /guestbook/pin': () =>
    transaction(async (run) => {
      const { pins } = await first(run(`select pins from pinboards ${lock}`));
      if (pins > 0) await run('update pinboards set pins = pins - 1');
      return inCookie(pins > 0 ? 'Pinned' : 'Full');
    }),
  async 'POST /guestbook/like'() {
    const { likes } = await first(sql('select likes from guestbooks'));
    const { rowCount } = await sql('update guestbooks set likes = $1 + 1 where likes = $1', likes);
    return inCookie(rowCount === 0 && isFixed ? 'Conflict' : 'Liked');
  },
};
