/** Each way of running that the guides show judges something. Smoke tests on a database are in `../sandbox`. */
import { writeFileSync } from 'node:fs';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { once } from 'node:events';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { freePort } from '#containers/shared/free-port.testing.ts';
import type { reportJson } from '#core/compose/resilience/formats/report-json.ts';
import { RUN_LIMIT_MS } from '../resilience/weak-project.testing.ts';
import { Notebook } from './notebook.testing.ts';

const SLOW = { timeout: RUN_LIMIT_MS };
const REFUSED = ['--faults', 'refused', '--json'];
const project = new Notebook(await freePort());

beforeAll(() => project.start(), RUN_LIMIT_MS);
afterAll(() => project.remove(), RUN_LIMIT_MS);

async function judged({ ended }: ReturnType<Notebook['run']>, exitCode = 0) {
  const { code, out, err } = await ended;
  expect(code, err + out).toBe(exitCode);
  const report = JSON.parse(out) as ReturnType<typeof reportJson>;
  expect(report.coverage.judged, out).toBeGreaterThan(0);
  await project.expectUntouched();
  return { out, err, report };
}

test('without any request, on an idle project, with a baseline', SLOW, async () => {
  const { err } = await judged(project.run(...REFUSED, '--baseline', path.join(project.root, 'baseline.json')));
  expect(err).toMatch(/^wrote .* with 1 of \d+ checks[^]*runs as before: the same containers/m);
});

test('without a store, neither a write nor its --read passes for a test of the data', SLOW, async () => {
  const requests = ['--request', 'POST web:8000/notes?text={value}', '--read', 'GET web:8000/notes'];
  const { code, out } = await project.run(...requests, ...REFUSED).ended;
  const { coverage, notes } = JSON.parse(out) as ReturnType<typeof reportJson>;
  expect([code, coverage.judged]).toEqual([3, 1]);
  expect(notes).toContainEqual(expect.stringMatching(/^Not tested: what POST \/notes.* stored/));
  expect(notes).toContainEqual(expect.stringMatching(/^Not tested: the data that only --read shows/));
  await project.expectUntouched();
});

test('with a HAR file, whose port is the original’s', SLOW, async () => {
  const [file, url] = [path.join(project.root, 'visit.har'), `http://localhost:${project.port}/notes`];
  writeFileSync(file, JSON.stringify({ log: { entries: [{ request: { method: 'GET', url } }] } }));
  await judged(project.run('--request', file, '--only', 'web -> store', ...REFUSED));
});

test('with --learn, whose writes reach only the copy', SLOW, async () => {
  const run = project.run('--learn', ...REFUSED);
  await run.until(/press Enter/);
  expect([await project.send('GET'), await project.send('POST', '?text=mine')]).toEqual(['[]', '["mine"]']);
  expect((await project.containers()).replaceAll(/ \S+Z ?/g, '')).toBe('paused\npaused');
  run.child.stdin.write('\n');
  await run.until(/^observing/m);
  expect(await project.send('GET'), 'the original is back during the run').toBe('["precious"]');
  // Without a store, the write has no verdict.
  await judged(run, 3);
});

test('in place, without any request', SLOW, async () => {
  const { out, err } = await judged(project.run('--in-place', ...REFUSED));
  expect(err).toContain(
    'in place. These may be restarted if they do not recover, and lose what they have in memory: store, web.',
  );
  expect(out).toContain('judged no data');
});

test('in place, with learned reads', SLOW, async () => {
  const command = `"${process.execPath}" -e "fetch('http://127.0.0.1:${project.port}/notes')"`;
  await judged(project.run('--in-place', '--learn-from', command, ...REFUSED));
});

test('an application on this machine is tested only in place', SLOW, async () => {
  const server = http.createServer((_, response) => {
    project
      .send('GET')
      .then((body) => response.writeHead(body === 'down' ? 503 : 200).end(), response.destroy.bind(response));
  });
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const request = ['--request', `GET 127.0.0.1:${(server.address() as AddressInfo).port}/`];
  const refused = await project.run(...request, ...REFUSED).ended;
  expect([refused.code, refused.err]).toEqual([1, expect.stringMatching(/sandbox-refused.*a program on this machine/)]);
  await judged(project.run('--in-place', ...request, '--only', 'web -> store', ...REFUSED));
});

test('a scenario on the running project kills and writes to a copy', SLOW, async () => {
  const file = path.join(project.root, 'scenario.yaml');
  const load = {
    target: `http://localhost:${project.port}/notes?text=load`,
    method: 'POST',
    rate: 10,
    duration: '10s',
  };
  const steps = [{ at: '1s', kill: 'store' }];
  writeFileSync(
    file,
    JSON.stringify({
      name: 'Lost store',
      open: { project: project.name },
      load,
      steps,
      expect: { errors: 'under 1%' },
    }),
  );
  const { out, err } = await project.orrery('test', file, '--json').ended;
  expect(err).toContain(`a copy of project ${project.name}`);
  const [{ timeline, load: sent }] = JSON.parse(out);
  expect(timeline).toContainEqual(expect.objectContaining({ action: { kind: 'kill', nodes: ['store'] } }));
  await project.expectUntouched();
  expect(sent.failed, 'the requests that followed the kill').toBeGreaterThan(0);
});

test.for([
  ['--request', 'POST web:8000/notes'],
  ['--faults', 'twice'],
  ['--learn-from', 'true', '--write', 'POST /notes'],
])('in place, %s is refused', SLOW, async (options) => {
  const { code, err } = await project.run('--in-place', ...options).ended;
  expect([code, err]).toEqual([2, expect.stringContaining('writes are tested only on a copy')]);
});
