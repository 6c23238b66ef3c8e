/** A sandbox's writes, from their experiments to each form of the report. */
import { describe, expect, test } from 'vitest';
import { withAccepted } from '../baseline/accept.ts';
import { joinMessages } from '../texts/texts.ts';
import { baselineText, compareWithBaseline, describeComparison, readBaseline } from '../baseline/baseline.ts';
import { outcomeOf } from '../baseline/outcome.ts';
import { valueIdsIn } from '../experiments/report/difference-rows.ts';
import { at, call, inserted, Notes, updated } from '../experiments/experiments.testing.ts';
import { valueKey } from '../experiments/model/write-row.ts';
import { message } from '../message.ts';
import { eventLine, HEADER_LINE, parseRecording, trailerLine } from '../formats/recording-text.ts';
import { replay } from '../result/build-report.ts';
import type { Proof } from '../legacy/stored-results.ts';
import type { Cell } from '../claims/cell.ts';
import { causesOf } from '../result/causes.ts';
import { headlineOf } from '../result/coverage.ts';
import { findingsOf } from '../result/findings.ts';
import { writesWithoutVerdict } from '../result/open-results.ts';
import type { ResilienceReport } from '../result/report.ts';
import { findingRows, ignoreOffer } from './finding-rows.ts';
import { reportHtml } from './report-html.ts';
import { reportJson } from './report-json.ts';
import { reportJunit } from './report-junit.ts';
import { reportMarkdown } from './report-markdown.ts';
import { reportText } from './report-text.ts';
import { signLines } from './write-table.ts';
import { notesOf, reportOf, REQUESTS, type Defects } from './writes.testing.ts';
import type { Finding } from '../result/finding.ts';

const compare = (before: Defects, now: Defects) => {
  const report = reportOf(now);
  const comparison = compareWithBaseline(
    readBaseline(new TextEncoder().encode(baselineText(reportOf(before))), 'b'),
    report,
  );
  return { report, comparison, outcome: outcomeOf(report, comparison), remarks: [] };
};

test('every write has a row, with its states or its reason', () => {
  expect(reportJson(reportOf({ losesFeed: true })).writes).toMatchObject([
    { request: REQUESTS[0], states: { cut: 'weak' }, changes: ['db: issues', 'db: feed'] },
    { request: REQUESTS[1], states: { cut: 'weak' } },
    { request: REQUESTS[2], states: { cut: 'fine' } },
    { request: REQUESTS[3], states: {}, reason: expect.stringContaining('status 409') },
  ]);
});

test('a write without a verdict is inconclusive, unless it was not chosen or the baseline knows it', () => {
  expect([{}, { only: 0 }].map((run) => outcomeOf(reportOf(run), null))).toEqual(['inconclusive', 'done']);
  expect([compare({}, {}).outcome, compare({ only: 0 }, {}).outcome]).toEqual(['done', 'inconclusive']);
  expect(reportJunit(compare({ only: 0 }, {}))).toContain(`${REQUESTS[3]}"><error`);
  expect(compare({}, { only: 0, namesLast: true }).outcome, 'the user has named it').toBe('inconclusive');
});

test('a weak spot fails a run without a baseline', () => {
  expect(outcomeOf(reportOf({ keepsName: true }), null)).toBe('failed');
});

test('a stopped run names what it has not reached', () => {
  const notes = new Notes([{ request: 'POST /a', appended: [] }], { faults: ['cut', 'twice'] });
  notes.record({ type: 'ended', atMs: 1, end: 'stopped', leftWorking: null });
  expect(reportText(replay(notes.events), { width: 200 })).toContain('1 write was not reached: POST /a');
});

test('a comparison does not say that a stopped run has missed a write that it saw', () => {
  const baseline = readBaseline(new TextEncoder().encode(baselineText(reportOf())), 'b');
  const notes = new Notes([{ request: REQUESTS[0] ?? '', appended: [] }], { faults: ['cut'] });
  notes.record({ type: 'ended', atMs: 1, end: 'stopped', leftWorking: null });
  const { notCompared, unreached } = compareWithBaseline(baseline, replay(notes.events));
  expect(unreached).toBe(1);
  expect(
    [REQUESTS[0], REQUESTS[1]].map((request) => notCompared.find(({ edge }) => edge === request)?.said.text),
  ).toEqual([undefined, 'resilience.write.gone']);
});

test('the headline counts the tested writes, unless only outages were selected', () => {
  expect(headlineOf(reportOf())).toContain('3 of 4 writes tested');
  const { events } = new Notes([{ request: 'POST /a', appended: [] }], { faults: [] });
  expect(headlineOf(replay(events))).not.toContain('write');
});

test('one cause is one finding, and a shared log comes last', () => {
  const findings = findingsOf(reportOf({ losesFeed: true, keepsName: true }));
  expect(findings.map(({ writes }) => [writes?.places, writes?.requests])).toEqual([
    [['db: users'], [REQUESTS[2]]],
    [['db: feed'], REQUESTS.slice(0, 2)],
  ]);
  expect(reportText(reportOf({ losesFeed: true }), { width: 200, command: 'orrery' })).toContain(
    `--ignore-destination feed\n   Check: orrery --write "${REQUESTS[0]}" --write "${REQUESTS[1]}" --faults cut`,
  );
});

test.each([
  ['POST /render', ['If that call only computes a result: --ignore-destination "POST /render"']],
  ['POST /render;id', []],
  ['message', []],
])('the finding of a repeated %s says how to leave it out, if it may only compute', (command, expected) => {
  const [outside, insert] = [call(command, { to: 'pdf', write: 'once' }), call('INSERT exports')];
  const [plain, rows] = [{ write: 0, sent: [0] }, [inserted('exports', { id: 1 })]];
  const notes = new Notes([{ request: 'POST /exports', appended: [] }]).learn(0, { rows, calls: [outside, insert] });
  const repeated = { rows, calls: [outside, outside, insert] };
  for (const _ of [1, 2]) notes.run({ ...plain, action: at('cut-after', outside) }, repeated);
  notes.run(plain, { rows, calls: [outside, insert] });
  expect(findingsOf(replay(notes.events)).map(ignoreOffer)).toEqual([expected]);
});

test.each([
  ['a statement', (table: string) => `INSERT ${table}`, [REQUESTS.slice(0, 2)]],
  ['a transaction', () => 'COMMIT', [[REQUESTS[0]], [REQUESTS[1]]]],
])('two writes that send %s again have one cause only if the client does it', (_, commandOf, expected) => {
  const notes = new Notes(REQUESTS.slice(0, 2).map((request) => ({ request, appended: [] })));
  for (const [write, table] of ['issues', 'comments'].entries()) {
    const rows = [inserted(table, { id: 1 }), inserted(table, { id: 2 })];
    const cut = { write, sent: [write], action: at('cut-after', call(commandOf(table))) };
    notes.learn(write, { rows: rows.slice(0, 1) }).run(cut, { rows });
    notes.run(cut, { rows });
    notes.run({ write, sent: [write] }, { rows: rows.slice(0, 1) });
  }
  expect(findingsOf(replay(notes.events)).map(({ writes }) => writes?.requests)).toEqual(expected);
});

test.each([
  ['a statement', (table: string) => `INSERT ${table}`, [[REQUESTS[0]], [REQUESTS[1]]]],
  ['a commit', () => 'COMMIT', [REQUESTS.slice(0, 2)]],
])('two writes that ignore the failure of %s have one cause only if it is the commit', (_, commandOf, expected) => {
  const notes = new Notes(REQUESTS.slice(0, 2).map((request) => ({ request, appended: [] })));
  for (const [write, table] of ['issues', 'comments'].entries()) {
    const rows = [inserted(table, { id: 1 })];
    const cut = { write, sent: [write], action: at('cut-before', call(commandOf(table))) };
    notes.learn(write, { rows }).run(cut, { rows: [] });
    notes.run(cut, { rows: [] });
    notes.run({ write, sent: [write] }, { rows });
  }
  expect(findingsOf(replay(notes.events)).map(({ writes }) => writes?.requests)).toEqual(expected);
});

test('the brief form of a finding still names every write', () => {
  const [, seen] = findingsOf(reportOf({ losesFeed: true })).flatMap((one) => findingRows(one, { isBrief: true }));
  expect(seen?.texts).toEqual([expect.stringContaining(REQUESTS[0] ?? ''), `Also: ${REQUESTS[1]}.`]);
});

test('a lost new row and a lost change in one table are two findings', () => {
  const notes = new Notes(REQUESTS.slice(0, 2).map((request) => ({ request, appended: [] })));
  const changes = [inserted('issues', { id: 2 }), updated('issues', { id: 1, title: 'a b' }, { title: 'c d' })];
  for (const [write, change] of changes.entries()) {
    const cut = {
      write,
      sent: [write],
      action: at('cut-before', call(write === 0 ? 'INSERT issues' : 'UPDATE issues')),
    };
    notes.learn(write, { rows: [change] }).run(cut, { rows: [] });
    notes.run(cut, { rows: [] });
    notes.run({ write, sent: [write] }, { rows: [change] });
  }
  expect(new Set(findingsOf(replay(notes.events)).map(({ key }) => key)).size).toBe(2);
});

test('the counts under traffic add no finding for a loss that the experiments show', () => {
  const lostUnderStop = (request: string): ResilienceReport => {
    const proof = { request, destinations: [], totals: [] } as unknown as Proof;
    const weaknesses = [{ kind: 'partial-write' as const, said: message('resilience.kind.partial-write'), proof }];
    const cell = {
      fault: 'stop',
      state: 'weak',
      said: [],
      weaknesses,
      operations: [],
      patience: null,
      recoveredMs: null,
    };
    return { ...reportOf({ losesFeed: true }), services: [{ service: 'web', cells: [cell as Cell] }] };
  };
  expect(['POST /issues', 'POST /teams'].map((request) => causesOf(lostUnderStop(request)).length)).toEqual([0, 1]);
});

test('a wrong outcome that does not come again is neither a finding nor a pass', () => {
  const report = reportOf({ keepsName: true, isFlaky: true });
  expect([findingsOf(report), report.writes?.[2]?.cells[0]?.state]).toEqual([[], 'unclear']);
});

test('values appear in the terminal, and in no file', () => {
  const notes = notesOf({ keepsName: true });
  const report = replay(notes.events);
  const ids = valueIdsIn(findingsOf(report)[0]?.writes?.differences ?? []);
  const outputs = Object.fromEntries(ids.map((id) => [valueKey(0, id), notes.values.textOf(id)]));
  expect(reportText(report, { width: 200, outputs })).toContain('db: users.name: no change, expected "Ada" → "Grace"');
  const gate = { report, outcome: 'done' as const, comparison: null, remarks: [] };
  const recording = HEADER_LINE + notes.events.map(eventLine).join('') + trailerLine(notes.events.length);
  const files = [
    reportHtml(report, ''),
    reportMarkdown(gate, ''),
    JSON.stringify(reportJson(report)),
    reportJunit(gate),
  ];
  for (const file of files) expect(file).toContain('users');
  for (const file of [...files, recording, baselineText(report)]) expect(file).not.toMatch(/Ada|Grace/);
  expect(replay(parseRecording(recording, 'r'))).toEqual(report);
});

describe('a baseline', () => {
  test('accepts known weak spots, and fails on a new one in JUnit too', () => {
    expect(compare({ losesFeed: true }, { losesFeed: true })).toMatchObject({
      outcome: 'done',
      comparison: { compared: 3 },
    });
    const gate = compare({ losesFeed: true }, { losesFeed: true, keepsName: true });
    expect(gate).toMatchObject({ outcome: 'failed', comparison: { worse: [{ edge: REQUESTS[2], fault: 'cut' }] } });
    expect(reportJunit(gate)).toContain(`name="${REQUESTS[2]}: cut" classname="${REQUESTS[2]}"><failure`);
  });

  test('accepts one finding with its reason, and still fails on the other', () => {
    const report = reportOf({ losesFeed: true, keepsName: true });
    const [name, feed] = findingsOf(report) as [Finding, Finding];
    const baseline = withAccepted(null, report, feed, 'the feed is best effort');
    expect(baseline.accepted).toMatchObject([{ reason: 'the feed is best effort' }]);
    expect(compareWithBaseline(baseline, report).worse).toMatchObject([{ edge: REQUESTS[2] }]);
    const both = compareWithBaseline(withAccepted(baseline, report, name, 'known'), report);
    expect(outcomeOf(report, both)).toBe('done');
    expect(joinMessages(describeComparison(both, 'b'))).toMatch(/^2 weak spots are still open/);
  });

  test('shows fixes, and leaves out the writes that were not chosen', () => {
    const { outcome, comparison } = compare({ losesFeed: true }, { only: 1 });
    expect([outcome, comparison.fixed.length, comparison.excluded]).toEqual(['done', 1, 2]);
  });

  test('cannot be compared with a write that no longer changes a table', () => {
    expect(compare({}, { hasFeed: false })).toMatchObject({ outcome: 'inconclusive', comparison: { fixed: [] } });
  });
});

test('inconclusive checks with one reason share a line', () => {
  const report = reportOf({ losesFeed: true, isFlaky: true });
  expect(signLines(report)).toEqual([expect.stringMatching(/^\? POST web:80\/issues, POST web:80\/comments, cut: /)]);
  expect(signLines(report, true).map(([sign]) => sign)).toEqual(['✓', '?']);
});

test('a baseline still knows a write whose label has gained a word', () => {
  const report = reportOf({ keepsName: true });
  const outcomeWith = (label: string) => {
    const text = baselineText(report).replaceAll('PATCH web:80/user', label);
    return outcomeOf(report, compareWithBaseline(readBaseline(new TextEncoder().encode(text), 'b'), report));
  };
  expect(['PATCH web:80/*', 'PATCH web:80/team', 'PATCH web:80/*/*'].map(outcomeWith)).toEqual([
    'done',
    'failed',
    'failed',
  ]);
});

test('the shards of a run together judge each write once', () => {
  const { events } = notesOf({ keepsName: true });
  const shards = [1, 2, 3].map((index) =>
    replay(events.map((event) => (event.type === 'sandbox' ? { ...event, shard: { index, count: 3 } } : event))),
  );
  const judged = shards.flatMap(({ writes = [] }) =>
    writes.flatMap(({ request, cells }) => (cells.length > 0 ? request : [])),
  );
  expect(judged.toSorted()).toEqual(REQUESTS.slice(0, 3).toSorted());
  expect(shards.filter((one) => outcomeOf(one, null) === 'failed')).toHaveLength(1);
  expect(headlineOf(shards[1] as ResilienceReport)).toContain('shard 2 of 3');
});

test('the copies of a run give the report of one, and the writes of a missing copy are not tested', () => {
  const partsOf = (defects: Defects, ...indexes: number[]) =>
    replay(
      indexes.flatMap((index) =>
        notesOf(defects).events.map((event) =>
          event.type === 'sandbox' ? { ...event, part: { index, count: 2 } } : event,
        ),
      ),
    );
  const defects = { losesFeed: true, keepsName: true };
  expect(partsOf(defects, 0, 1, 2).writes).toEqual(reportOf(defects).writes);
  const untestedIn = (report: ResilienceReport) => writesWithoutVerdict(report).length;
  const [first = 0, second = 0] = [1, 2].map((index) => untestedIn(partsOf({}, index)));
  expect([untestedIn(partsOf({}, 1, 2)), first + second]).toEqual([1, REQUESTS.length + 1]);
  expect(Math.min(first, second)).toBeGreaterThan(1);
});

test.each([
  ['complete', /No weak spots/],
  ['stopped', /Stopped early\. No weak spots/],
  ['aborted', /Aborted\. No weak spots/],
] as const)('every format begins with how a %s run has ended', (end, headline) => {
  const report = { ...reportOf(), end };
  const gate = { report, outcome: 'done' as const, comparison: null, remarks: [] };
  const texts = [
    reportText(report, { width: 110 }),
    reportMarkdown(gate, ''),
    reportJunit(gate),
    reportHtml(report, ''),
  ];
  for (const text of texts) expect(text).toMatch(new RegExp(`(?:^|>)${headline.source}`, 'm'));
});

test('a smoke test that has failed is inconclusive without a baseline', () => {
  const report = reportOf({ only: 0 });
  const notes = [message('resilience.write.command-failed', { failure: 'ended with exit code 1' })];
  expect([report, { ...report, notes }].map((one) => outcomeOf(one, null))).toEqual(['done', 'inconclusive']);
});
