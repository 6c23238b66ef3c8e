#!/usr/bin/env node
// Payload 3.94 without Next.js: a user, a post with its category, a global and a preference.
const base = 'http://127.0.0.1:45100/api',
  r = Math.random().toString(36).slice(2, 8);
let token;
async function call(method, path, body) {
  const res = await fetch(base + path, {
    method,
    headers: { 'content-type': 'application/json', ...(token && { authorization: `JWT ${token}` }) },
    body: body && JSON.stringify(body),
  });
  const json = await res.json();
  console.log(res.status, method, path);
  if (!res.ok) {
    console.error(JSON.stringify(json));
    process.exit(1);
  }
  return json;
}
token = (await call('POST', '/users/login', { email: 'admin@example.com', password: 'trial-admin' })).token;
const user = (
  await call('POST', '/users', { email: `writer-${r}@example.com`, password: 'pw-' + r, name: 'Writer ' + r })
).doc;
const cat = (await call('POST', '/categories', { title: 'News ' + r })).doc;
const post = (
  await call('POST', '/posts?draft=true', {
    title: 'Hello ' + r,
    slug: 'hello-' + r,
    body: 'First draft',
    categories: [cat.id],
  })
).doc;
await call('PATCH', `/posts/${post.id}`, { body: 'Edited ' + r, _status: 'published' });
await call('PATCH', `/posts/${post.id}`, { authors: [user.id] });
await call('POST', '/globals/header', { tagline: 'Tagline ' + r, nav: [{ label: 'Home' }, { label: 'News ' + r }] });
await call('POST', `/payload-preferences/theme-${r}`, { value: { mode: 'dark' } });
const got = await call('GET', `/posts/${post.id}`);
if (got.body !== 'Edited ' + r || got.authors.length !== 1) process.exit(1);
await call('DELETE', `/posts/${post.id}`);
await call('DELETE', `/categories/${cat.id}`);
