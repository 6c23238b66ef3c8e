import { expect, test } from 'vitest';
import { discoveryNotes } from '#core/compose/resilience/result/discovery-notes.ts';
import type { ResilienceReport } from '#core/compose/resilience/result/report.ts';
import { offerLines, printNothingToTest } from './resilience-offer.ts';
import { isPrintable, readRequestOptions, servicesNamedIn } from './resilience-requests.ts';

const ABOUT = { request: 'GET web:80/about', text: 'À propos' };

test('the offer names what was not reached, and keeps the requests that were sent', () => {
  const untested = [{ from: 'web', to: 'index', port: 9200, reason: 'rare' as const }];
  expect(offerLines({ sent: ['GET web:80/'], links: [ABOUT] }, { untested, silent: ['mail'] })).toEqual([
    '',
    expect.stringMatching(/^To reach index, mail, name requests/),
    '  --request "GET web:80/"       # sent in this run',
    '  --request "GET web:80/about"  # À propos',
    expect.stringContaining('Copy as cURL'),
  ]);
  expect(offerLines({ sent: ['GET web:80/'], links: [] }, {})).toEqual([]);
});

test('a link’s text means nothing to a shell that has no comments', () => {
  const text = '$(id) `id`; --report=a.html & "e-mail" | %CD% > b';
  expect(offerLines({ sent: [], links: [{ ...ABOUT, text }] }, {})[2]).toBe(
    '  --request "GET web:80/about"  # id id report a.html e-mail CD b',
  );
});

test('a run with nothing to test says what it tried, also as JSON', () => {
  const attempts = [
    { port: 'web:80', path: '/ → /admin', outcome: 'shallow' as const },
    ...['/health', '/readyz'].map((path) => ({ port: 'web:80', path, outcome: 404 })),
  ];
  const report = { notes: discoveryNotes(attempts, 1) } as ResilienceReport;
  const [out, err]: [string[], string[]] = [[], []];
  const ports = { stdout: (text: string) => void out.push(text), stderr: (text: string) => void err.push(text) };
  printNothingToTest(
    ports,
    { report, recording: null, outputs: {}, offer: { sent: [], links: [ABOUT] } },
    { json: true },
  );
  const notes = [
    'Tried and not kept, because no call to another service was seen: web:80/ → /admin',
    'Tried and not kept, because of status 404: web:80/health, /readyz',
    '1 link was not followed, because a link can change data',
  ];
  expect(err.slice(0, 3)).toEqual(notes.map((note) => `${note}.\n`));
  expect(JSON.parse(out.join(''))).toEqual({ outcome: 'inconclusive', code: 'no-traffic', notes, links: [ABOUT] });
});

test.each([
  ['GET web:8000/orders/new', true],
  ['@requests.txt', true],
  ['recordings/xkcdqz.har', true],
  ['GET web:8000/reset/horse', false],
  ['web:8000/users/alice', false],
  ['GET web:8000/files/xkcdqzvb', false],
  ['GET web:8000/orders?token=a', false],
])('the Check command may print %s: %s', (value, expected) => expect(isPrintable(value)).toBe(expected));

test('an IP address is not taken for a service', () => {
  expect(servicesNamedIn(readRequestOptions(['192.0.2.7:80/', 'web:80/'], []).requests)).toEqual(['web']);
});
