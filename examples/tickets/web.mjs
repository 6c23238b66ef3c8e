/** The public site: the programme and the checkout. */
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';

const ROUTES = { 'GET /': '/shows', 'POST /buy': '/bookings', 'GET /bookings': '/bookings' };
const HTML = { 'Content-Type': 'text/html; charset=utf-8' };

/** Tries once more if the connection fails. Both attempts together have two seconds. */
async function callApi(method, path) {
  const signal = AbortSignal.timeout(2000);
  const attempt = () => fetch(`http://api:8000${path}`, { method, signal });
  const response = await attempt().catch(async (error) => {
    if (signal.aborted) throw error;
    console.trace(`${method} ${path}: ${error.message}, retrying`);
    await delay(100);
    return attempt();
  });
  if (!response.ok) throw new Error(`api responded with ${response.status}`);
  return response.json();
}

const server = createServer(async (request, response) => {
  const { method, url, headers } = request;
  const { pathname, search } = new URL(url, 'http://web');
  const path = ROUTES[`${method} ${pathname}`];
  if (path === undefined) return send(response, 404, { error: 'not found' });
  try {
    // A browser sends the name in a form, and a script may send it in the query.
    const form = await text(request);
    const query = new URLSearchParams(form || search).toString();
    const value = await callApi(method, query === '' ? path : `${path}?${query}`);
    if (form !== '') send(response, 303, value, { Location: `/bookings?${query}` });
    else if (headers.accept?.includes('text/html')) send(response, 200, page(value), HTML);
    else send(response, 200, value);
  } catch (error) {
    console.log(`${method} ${url} failed: ${error.message}`);
    send(response, 502, { error: error.message });
  }
}).listen(8000);

function send(response, status, value, headers = {}) {
  // A connection that is kept alive would keep a stopping server running.
  if (!server.listening) response.setHeader('Connection', 'close');
  response.writeHead(status, { 'Content-Type': 'application/json', ...headers });
  response.end(typeof value === 'string' ? value : JSON.stringify(value));
}

const escapeHtml = (name) => String(name).replace(/[&<>]/g, (sign) => `&#${sign.charCodeAt(0)};`);
const ticket = (name) => `<p>One seat for ${escapeHtml(name)}.</p>`;

/** Shows a customer's bookings, or the number of free seats. */
const page = (value) => `<!doctype html>
<html lang="en">
<title>Tickets</title>
<link rel="icon" href="data:,">
<style>html { color-scheme: light dark; font: 18px system-ui; max-width: 30em; margin: 4em auto }</style>
<h1>Tickets</h1>
${Array.isArray(value) ? value.map(ticket).join('') : `<p>${value.free} seats are free.</p>`}
<form method="post" action="/buy">
  <label>Name <input name="name" value="Ada" required></label>
  <button>Buy a ticket</button>
</form>`;

process.on('SIGTERM', () => process.exit());
