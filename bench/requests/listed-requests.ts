/**
 * A chain of three nginx servers under more load than can be traced in full; each request makes one call per server.
 * Measures the fraction of listed requests (`traces.list`) that have all three calls.
 */
import { chmod, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { Client } from '#contract/contract.ts';
import { LENT_PROGRAMS } from '../lent-programs.ts';
import type { Figures, Options } from '../measure.ts';
import { withPanel } from '../own-panel.ts';

const CHAIN = ['edge', 'app', 'store'];
const CALLERS = 32;

const configOf = (next: string | undefined): string => `
user root;
worker_processes 1;
error_log /dev/stdout;
pid /tmp/nginx.pid;
events { worker_connections 1000; }
http {
  access_log off;
  keepalive_requests 1000000000;
  client_body_temp_path /tmp/a; proxy_temp_path /tmp/b; fastcgi_temp_path /tmp/c; uwsgi_temp_path /tmp/d; scgi_temp_path /tmp/e;
  ${next === undefined ? '' : `upstream next { server ${next}:80; keepalive ${CALLERS}; }`}
  server {
    listen 80;
    location / { ${next === undefined ? 'return 200 found;' : 'proxy_http_version 1.1; proxy_set_header Connection ""; proxy_pass http://next;'} }
  }
}`;

function composeOf(seconds: number): string {
  const bare = { image: '${ORRERY_IMAGE}', user: '0', volumes: [...LENT_PROGRAMS, '.:/chain:ro'], tmpfs: ['/tmp'] };
  const services = CHAIN.map((name, index) => {
    const next = CHAIN[index + 1];
    const command = ['-c', `/chain/${name}.conf`, '-g', 'daemon off;'];
    return [name, { ...bare, entrypoint: ['/usr/sbin/nginx'], command, depends_on: next === undefined ? [] : [next] }];
  });
  const entrypoint = ['/usr/bin/wrk', '-t1', `-c${CALLERS}`, `-d${seconds}s`, 'http://edge:80/'];
  return JSON.stringify({
    services: { ...Object.fromEntries(services), visitors: { ...bare, entrypoint, depends_on: CHAIN } },
  });
}

export async function measureListed({ quick, say }: Options): Promise<Figures> {
  const folder = await mkdtemp(path.join(tmpdir(), 'orrery-bench-chain-'));
  const seconds = quick ? 10 : 30;
  try {
    await chmod(folder, 0o755);
    for (const [index, name] of CHAIN.entries())
      await writeFile(path.join(folder, `${name}.conf`), configOf(CHAIN[index + 1]));
    await writeFile(path.join(folder, 'compose.yaml'), composeOf(seconds * 2 + 30));
    return await withPanel(async (client) => {
      await client.call('projects.open', { path: folder });
      const before = await requestsTo(client, CHAIN[0]);
      const over = new AbortController();
      const followed = (async () => {
        for await (const _ of client.stream('requests.follow', undefined, over.signal));
      })();
      await delay(seconds * 1_000);
      over.abort();
      await followed;
      const listed = await client.call('traces.list', {
        fromMs: 0,
        toMs: Date.now(),
        by: 'series',
        group: null,
        failedOnly: false,
        limit: 500,
      });
      const parts = await Promise.all(listed.map(({ trace }) => client.call('traces.read', { trace })));
      const ways = parts.map(([part]) => part?.spans.map(({ node }) => node).join(' ') ?? '');
      const perS = ((await requestsTo(client, CHAIN[0])) - before) / seconds;
      const whole = ways.filter((way) => way === CHAIN.join(' ')).length;
      say(
        `chain of ${CHAIN.length} at ${perS.toFixed(0)} requests a second: ${ways.length} listed, ${whole} of them whole`,
      );
      await client.call('projects.close', { then: 'down' });
      return { listed_whole: whole / ways.length };
    });
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/** Number of requests to a node since the project was opened. */
async function requestsTo(client: Client, node: string | undefined): Promise<number> {
  const connections = await client.call('projects.connections', undefined);
  return connections.find(({ to }) => to === node)?.requests ?? 0;
}
