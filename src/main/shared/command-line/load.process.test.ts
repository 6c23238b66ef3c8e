import { execFile, execFileSync } from 'node:child_process';
import { on, once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import os from 'node:os';
import path from 'node:path';
import { buffer } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { PLAN_LIMITS } from '#core/shared/load/load-plan.ts';
import type { LoadSummary } from '#core/shared/load/load-summary.ts';
import { escapeText } from '#core/shared/html-page.ts';
import { reportInEnglish } from '#core/shared/load/report-texts.ts';
import { fakePorts, RunningCommand } from '../../app/command-line/command-line.testing.ts';
import { EXIT_OF_VERDICT } from './exit.ts';

let home = '';
let url = '';
const server = http.createServer((request, response) => {
  if (request.url === '/upload') return void request.on('end', () => response.end());
  response.writeHead(request.url === '/broken' ? 500 : 200).end('ok');
});
beforeAll(async () => {
  home = mkdtempSync(path.join(os.tmpdir(), 'orrery-load-'));
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
});
afterAll(() => {
  server.closeAllConnections();
  server.close();
  rmSync(home, { recursive: true, force: true });
});

/** Runs the command in this process. Tests that need a separate process spawn their own. */
const start = (args: string[]) => new RunningCommand(['load', ...args], fakePorts(home));
const load = (args: string[]) => start(args).ended;
const resultOf = (out: string) => JSON.parse(out) as LoadSummary & { name: string; state: string };

test.each([
  ['pass', 0],
  ['fail', 1],
  ['all-failed', 1],
  ['inconclusive', 3],
  ['invalid', 4],
  ['none', 0],
] as const)('the verdict %s exits with %d', (verdict, code) => expect(EXIT_OF_VERDICT[verdict]).toBe(code));

describe('orrery load', () => {
  test('tests a URL without a panel, and writes a report', async () => {
    const report = path.join(home, 'report.html');
    const args = ['--target', url, '--rate', '200', '--requests', '200', '--threshold', 'p95<5s', '--report', report];
    const { code, out, err } = await load([...args, '--json', '--shape', 'constant', '--name', 'a & b']);
    const result = resultOf(out);
    expect(result).toMatchObject({ name: 'a & b', state: 'finished', offered: 200, sent: 200, ok: 200, failed: 0 });
    expect(code).toBe(EXIT_OF_VERDICT[result.verdict]);
    expect(result.coverage).toMatchObject({ endedEarly: null, unanswered: 0, thresholds: 1 });
    expect(err).toContain('will not be saved');
    const html = readFileSync(report, 'utf8');
    expect(html).toContain('a &#38; b');
    expect(html).toContain('200 of 200 requests completed');
    expect(html).toContain('<svg');
    // One run yields the open-loop, closed-loop and corrected latencies, and the Little's law check.
    const { intended, service, naive, naiveCorrected, littlesLaw } = result;
    for (const { p50Ms } of [intended, service, naive, naiveCorrected]) expect(p50Ms).toBeGreaterThan(0);
    expect(littlesLaw.ratio).toBeGreaterThan(0);
    for (const word of ['intended', 'service', 'naive', 'corrected', 'littles'] as const)
      expect(html).toContain(escapeText(reportInEnglish(word)));
    // The report is self-contained: it loads no external resources.
    expect(html).not.toMatch(/<script|<link|<img|@import|url\(|src=/);
  });

  test('fails if the server returns errors', async () => {
    const args = [
      '--target',
      `${url}broken`,
      '--rate',
      '200',
      '--duration',
      '1s',
      '--threshold',
      'errors<1%',
      '--json',
    ];
    const { code, out } = await load(args);
    const result = resultOf(out);
    expect(result.judgements).toMatchObject([{ verdict: 'fail', value: 1 }]);
    expect(Object.keys(result.errors)).toEqual(['status-500']);
    expect({ code, verdict: result.verdict }).toEqual({ code: 1, verdict: 'all-failed' });
  });

  test(
    'sends credentials and all headers, and hides the password from the process list',
    { tags: ['procps'] },
    async () => {
      let listed: string | undefined;
      let received: http.IncomingHttpHeaders | undefined;
      server.prependOnceListener('request', ({ headers }: http.IncomingMessage) => {
        received = headers;
        listed = execFileSync('ps', ['-A', '-o', 'args='], { encoding: 'utf8' });
      });
      const target = url.replace('//', '//ann:pa55phrase@');
      const headers = ['--header', 'Accept: text/plain', '--header', 'Accept: text/html'];
      const args = [
        '--target',
        target,
        ...headers,
        '--rate',
        '20',
        '--shape',
        'constant',
        '--duration',
        '1s',
        '--json',
      ];
      const program = path.join(import.meta.dirname, '../../app/command-line/orrery.testing.ts');
      const env = { ...process.env, ORRERY_HOME: home };
      const out = await new Promise<string>((resolve) => {
        execFile(process.execPath, [program, 'load', ...args], { env }, (_, stdout) => resolve(stdout));
      });
      expect(resultOf(out).ok).toBe(20);
      expect(received).toMatchObject({
        accept: 'text/plain, text/html',
        authorization: expect.stringMatching(/^Basic /),
      });
      expect(`${listed}${out}`).not.toContain('pa55phrase');
    },
  );

  /**
   * Starts a long load test. Resolves once it has enough responses to pass its threshold, were it not stopped early.
   */
  async function startEndless(): Promise<RunningCommand> {
    const requests = on(server, 'request');
    const plan = ['--users', '1', '--duration', '10min', '--warmup', '0s', '--threshold', 'errors<50%'];
    const command = start(['--target', url, ...plan, '--timeout', '60s', '--json']);
    await command.printed('err', /for 10min/);
    for (let count = 0; count < 50; count += 1) await requests.next();
    await requests.return?.();
    return command;
  }
  const STOPPED = {
    state: 'stopped',
    failed: 0,
    verdict: 'inconclusive',
    coverage: { endedEarly: 'stopped', decided: 0 },
  };

  test('is inconclusive after Ctrl-C, and reports partial results', async () => {
    const { code, out } = await (await startEndless()).stop();
    expect([code, resultOf(out)]).toMatchObject([3, STOPPED]);
  });

  test('is inconclusive when another terminal stops it', async () => {
    const up = new RunningCommand(['up', '--workers', '0', '--datanodes', '0'], fakePorts(home));
    await up.printed();
    const command = await startEndless();
    expect(await load(['--stop'])).toMatchObject({ code: 0, err: 'the load test is stopping\n' });
    const { code, out } = await command.ended;
    expect([code, resultOf(out)]).toMatchObject([3, STOPPED]);
    expect((await load(['--stop'])).err).toContain('no-load');
    await up.stop();
  });

  test.each([
    ['order.bin', Buffer.from('089601ff', 'hex'), undefined],
    ['brace.pb', Buffer.from('0a7bff', 'hex'), undefined],
    ['my order.json', Buffer.from('\ufeff{"é":1}\r\n'), 'application/json'],
    ['empty', Buffer.alloc(0), undefined],
    ['largest', Buffer.alloc(PLAN_LIMITS.bodyBytesMax), undefined],
  ])('sends the file %s byte for byte', async (name, bytes, type) => {
    const file = path.join(home, name);
    writeFileSync(file, bytes);
    const received = once(server, 'request').then(async ([request]: http.IncomingMessage[]) => ({
      isSame: request !== undefined && bytes.equals(await buffer(request)),
      type: request?.headers['content-type'],
    }));
    await load(['--target', `${url}upload`, '--body', `@${file}`, '--requests', '1', '--timeout', '60s']);
    expect(await received).toEqual({ isSame: true, type });
  });

  test('rejects a body file that is missing or too large', async () => {
    const file = path.join(home, 'too large');
    const send = () => load(['--target', url, '--body', `@${file}`, '--requests', '1']);
    expect(await send()).toMatchObject({ code: 2, err: expect.stringContaining('too large: ') });
    writeFileSync(file, Buffer.alloc(PLAN_LIMITS.bodyBytesMax + 1));
    expect(await send()).toMatchObject({ code: 2, err: expect.stringContaining('at most 3 MiB') });
  });

  test.each([
    [['--shape', 'triangle'], 'triangle'],
    [['--threshold', 'mean<5ms'], 'mean<5ms'],
    [['--rate', 'fast'], 'fast is not a rate'],
    [['--target', 'gopher://x'], 'gopher'],
    [['--duration', '1ms'], 'duration'],
  ])('rejects %j', async (args, said) => {
    const { code, err } = await load(args);
    expect(err).toContain(said);
    expect([code, err.split(':')[0]]).toEqual([2, 'bad-usage']);
  });

  test('rejects a remote target by default', async () => {
    // The label is too long for DNS, so nothing could be sent even without the check.
    const { code, err } = await load(['--target', `http://${'x'.repeat(64)}.invalid/`, '--duration', '1s']);
    expect([code, err]).toEqual([1, expect.stringContaining('remote-target')]);
  });

  test('needs a running panel to test the built-in cluster', async () => {
    const { code, err } = await load(['--target', 'sync']);
    expect([code, err]).toEqual([1, expect.stringContaining('panel-absent')]);
  });
});
