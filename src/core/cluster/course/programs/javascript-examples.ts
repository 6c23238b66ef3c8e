/** Complete programs in JavaScript for Node 18 or newer (files that end in .mjs), without packages. */
import type { Examples } from './program-kinds.ts';

export const JAVASCRIPT: Examples = {
  'webhook-worker': ({ url }) => `import { createServer } from 'node:http';

const MASTER = '${url}', HOST = '127.0.0.1', PORT = 6000;
let id = null, state = 'idle';

const post = (url, body) =>
  fetch(url, { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(body) })
    // The master is away, perhaps restarting: once more after a second.
    .catch(() => new Promise((resolve) => setTimeout(resolve, 1000)).then(() => post(url, body)));

// A parser of its own: eval would run any code that a client sends.
function compute(text) {
  const tokens = text.match(/\\d+\\.?\\d*|\\.\\d+|\\*\\*|\\S/g) ?? [];
  const next = (...wanted) => (wanted.includes(tokens[0]) ? tokens.shift() : undefined);
  const sum = () => {
    let value = product();
    for (let sign; (sign = next('+', '-')); ) value += sign === '+' ? product() : -product();
    return value;
  };
  const product = () => {
    let value = signed();
    for (let sign; (sign = next('*', '/')); ) value = sign === '*' ? value * signed() : value / signed();
    return value;
  };
  const signed = () => (next('-') ? -signed() : next('+') ? signed() : power());
  const power = () => {
    const base = atom();
    return next('**') ? base ** signed() : base;
  };
  const atom = () => {
    if (!next('(')) return Number(tokens.shift());
    const value = sum();
    return next(')') ? value : NaN;
  };
  const value = sum();
  if (tokens.length > 0 || !Number.isFinite(value)) throw new Error('not an expression');
  return value;
}

async function work(task) {
  let result;
  try {
    result = String(compute(task.payload));
  } catch (error) {
    result = \`Error: \${error.message}\`;
  }
  try {
    await post(\`\${MASTER}/complete-task/\${task.id}\`, { result });
  } finally {
    state = 'idle';
  }
}

const server = createServer(async (request, response) => {
  const answer = (status, body) =>
    response.writeHead(status, { 'Content-Type': 'application/json' }).end(JSON.stringify(body));
  let text = '';
  for await (const chunk of request) text += chunk;
  if (request.url === '/health') return answer(200, { status: 'healthy', state, id });
  if (request.url === \`/status/\${id}\`) return answer(200, { id, status: state });
  if (request.url.startsWith('/register-slave-api/')) {
    id = request.url.split('/').at(-1);
    return answer(200, { message: 'ok' });
  }
  if (request.url !== '/receive-task') return answer(400, { error: 'wrong id' });
  if (state === 'busy') return answer(503, { error: 'busy' });
  state = 'busy';
  answer(200, { message: 'ok' });
  await work(JSON.parse(text));
});
server.listen(PORT, HOST, async () => {
  const joined = await post(\`\${MASTER}/register-slave\`, { webhook_url: \`http://\${HOST}:\${PORT}\` });
  console.log(joined.status, await joined.text());
});
`,
  'pulling-worker': ({ url }) => `const MASTER = '${url}', NAME = 'w1';
const sleep = (seconds) => new Promise((resolve) => setTimeout(resolve, seconds * 1000));
async function post(path, body) {
  const request = { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(body) };
  for (;;) {
    try {
      return await fetch(MASTER + path, request);
    } catch { // The master is away, perhaps restarting.
      await sleep(1);
    }
  }
}

for (;;) {
  const answer = await post('/send_task', { nom_worker: NAME });
  const task = await answer.json();
  if (answer.status !== 200) { // 202: nothing to do
    await sleep(3);
    continue;
  }
  await sleep(task.execution_time);
  const result = \`\${task.id} \${task.fruit} prepared in \${task.execution_time} seconds\`;
  await post('/result', { task: { ...task, nom_worker: NAME }, result });
  console.log(result);
}
`,
  'socket-client': ({ host, port }) => `import { once } from 'node:events';
import { connect } from 'node:net';

const connection = connect(${port}, '${host}').setEncoding('utf8');
console.log(...(await once(connection, 'data'))); // Hola, este es el servidor
connection.write('Cliente');
for (let n = 1; n <= 3; n++) {
  connection.write(\`message \${n}\`);
  console.log('stored at', ...(await once(connection, 'data')));
}
connection.end('salir');
`,
  'socket-datanode': ({ host, port }) => `import { appendFileSync } from 'node:fs';
import { once } from 'node:events';
import { connect } from 'node:net';

const connection = connect(${port}, '${host}').setEncoding('utf8');
console.log(...(await once(connection, 'data'))); // Hola, este es el servidor
connection.write('Datanode');
setInterval(() => connection.write('Alive'), 4000);
connection.on('data', (message) => appendFileSync('datanode.txt', \`\${message}\\n\`));
connection.on('close', () => process.exit());
`,
  'calculator-client': ({ url }) => `const answer = await fetch('${url}/submit-task?wait=5s', {
  method: 'POST',
  headers: { 'Content-Type': 'application/json' },
  body: JSON.stringify({ payload: '4 * (2 + 3)' }),
});
console.log(answer.status, await answer.json());
`,
  'line-client': ({ host, port }) => `import { connect } from 'node:net';
import { createInterface } from 'node:readline';

const connection = connect(${port}, '${host}');
const answers = createInterface({ input: connection })[Symbol.asyncIterator]();
for (let n = 0; n < 1000; n++) {
  connection.write(\`\${n} * 2\\n\`);
  console.log((await answers.next()).value); // result, worker, milliseconds
}
connection.end('quit\\n');
`,
};
