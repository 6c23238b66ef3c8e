// What a classic framework provides: cookie sessions, CSRF tokens, flash messages and form rendering.
const { randomBytes } = require('node:crypto');
const escape = require('escape-html');
const { redis } = require('./stores');

class ValidationError extends Error {}
const token = () => randomBytes(20).toString('hex');
const newSession = (values) => ({ id: token(), csrf: token(), ...values });

async function loadSession(request, response, next) {
  const id = /\bschool_session=(\w+)/.exec(request.headers.cookie)?.[1];
  request.session = (id && JSON.parse(await redis.get(`session:${id}`))) || newSession();
  if (request.method === 'POST' && request.body?.csrf_token !== request.session.csrf)
    return response.status(403).send('<h1>Page expired</h1>');
  return request.session.staff || request.path === '/login' ? next() : response.redirect('/login');
}

async function saveSession({ session }, response, flash) {
  await redis.set(`session:${session.id}`, JSON.stringify({ ...session, flash }), 'EX', 7200);
  response.cookie('school_session', session.id, { httpOnly: true, sameSite: 'lax' });
}

/** `render` returns the lines of the page, or nothing for a 404. */
const page = (render) => async (request, response) => {
  const { csrf, flash } = request.session;
  const form = (path, fields) =>
    `<form method="post" action="${path}"><input type="hidden" name="csrf_token" value="${csrf}">${fields}<button>Submit</button></form>`;
  const lines = await render(form, request.params.id);
  if (!lines) return response.status(404).send('<h1>Not found</h1>');
  await saveSession(request, response);
  const alert = flash ? `<p class="alert alert-${flash.level}">${escape(flash.text)}</p>` : '';
  return response.send(['<!doctype html><title>School office</title>', alert, ...lines].join('\n'));
};

/** `work` returns the next path and a flash message. A validation error redirects back to the form. */
const action = (work) => async (request, response) => {
  const [path, text, level = 'success'] = await work(request).catch((error) => {
    if (!(error instanceof ValidationError)) throw error;
    return [request.get('Referer') ?? '/students', error.message, 'danger'];
  });
  await saveSession(request, response, { level, text });
  response.redirect(path);
};

function validate(value, message) {
  if (!value) throw new ValidationError(message);
  return value;
}

module.exports = { action, loadSession, newSession, page, validate };
