/** Sends more records than fit in the headnode's memory while no datanode is available. */
import { once } from 'node:events';
import http from 'node:http';
import { json } from 'node:stream/consumers';
import { afterEach, expect, test } from 'vitest';
import { ProcessCluster } from './store-processes.testing.ts';

const cluster = new ProcessCluster({}, (node) =>
  node === 'headnode' ? ['env', 'NODE_OPTIONS=--max-old-space-size=30'] : [],
);
afterEach(() => cluster.stop());

async function outcomeOf(request: http.ClientRequest): Promise<string> {
  const [response] = (await once(request, 'response')) as [http.IncomingMessage];
  return `${response.statusCode} ${((await json(response)) as { code: string }).code}`;
}

test('excess writes waiting for a datanode are rejected, and do not crash the headnode', async () => {
  await cluster.start('headnode');
  const body = 'x'.repeat(60_000);
  const responses: Promise<string>[] = [];
  for (let at = 0; at < 800; at += 1) {
    const request = http.request(`${cluster.http}/records/flood/${at}`, { method: 'PUT', agent: false }).end(body);
    responses.push(outcomeOf(request));
    // Send each request before connecting again. Otherwise a busy client exceeds the server's header timeout.
    await once(request, 'finish');
  }
  expect(new Set(await Promise.all(responses))).toEqual(new Set(['429 too-many', '503 starting']));
});
