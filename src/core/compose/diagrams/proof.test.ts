import { describe, expect, test } from 'vitest';
import type { Proof, ProofWrite } from '../resilience/audit/proof.ts';
import { message } from '../resilience/message.ts';
import type { FaultName } from '../resilience/recording/events.ts';
import type { EvidenceStep } from '../resilience/facts/evidence-step.ts';
import { cellOf, reportOf } from '../resilience/result/example-report.testing.ts';
import { reportHtml } from '../resilience/formats/report-html.ts';
import { weaknessesOf } from '../resilience/result/report.ts';
import { englishText } from '../resilience/texts/texts.ts';
import { columnsOf, layOutProof, totalsTable } from './proof-layout.ts';
import { sequenceInEnglish as t } from '../../shared/sequence/texts.ts';
import { cutSequence, weaknessSequence } from './weakness-sequence.ts';

const call = (change: Partial<Extract<EvidenceStep, { type: 'call' }>> = {}): EvidenceStep => ({
  type: 'call',
  from: 'api',
  to: 'store',
  name: 'INSERT orders',
  atMs: 105,
  endMs: 110,
  outcome: 'answered',
  ...change,
});
const REQUEST = call({ from: '(outside)', to: 'web', name: 'POST /orders', atMs: 100, endMs: 150, status: 201 });

/** Ten writes per second. The first is sent 0.5 s before a fault of 2 s. */
function proofOf(changes: Partial<ProofWrite>[], store = 'store'): Proof {
  const writes = changes.map((change, index) => {
    const atMs = 100 * index - 500;
    return { mark: `zq${index}`, atMs, endMs: atMs + 50, status: 201, isAcknowledged: true, stored: [1, 1], ...change };
  });
  const destinations = ['orders', 'receipts'].map((name) => ({ store, name, copies: 1 }));
  return { request: 'POST /orders', faultMs: 2_000, destinations, writes, totals: [] };
}

function reportWith(proof: Proof, fault: FaultName = 'cut') {
  const steps = proof.writes.find((write) => write.steps)?.steps;
  const evidence = steps && { evidence: { steps, faultMs: proof.faultMs, watchedMs: 9_000 } };
  const said = message('resilience.kind.lost-work');
  return reportOf(cellOf(fault, { weaknesses: [{ kind: 'lost-work', said, proof, ...evidence }] }));
}

function sequenceOf(proof: Proof, fault: FaultName, write?: ProofWrite) {
  const [weakness = expect.unreachable()] = weaknessesOf(reportWith(proof, fault));
  const { steps, lanes } = weaknessSequence(weakness, t, englishText, write) ?? expect.unreachable();
  return {
    lanes: lanes.map(({ id }) => id),
    titles: steps.toSorted((a, b) => a.atMs - b.atMs).map(({ title }) => title),
  };
}

const LOST = { stored: [1, 0], steps: [REQUEST] };
const FAILED = { status: 500, isAcknowledged: false };

describe('the timeline', () => {
  test('marks as wrong only the writes that the weak spot counts', () => {
    const changes = [{}, LOST, { ...FAILED, stored: [0, 0] }, { ...FAILED, status: null }, { stored: [2, 1] }];
    const columns = columnsOf(proofOf([...changes, { ...FAILED, stored: [1, 0] }, { stored: [1, 0] }]));
    expect(columns.map(({ signs, isWrong }) => `${signs.join(' ')}${isWrong ? '!' : ''}`)).toEqual([
      'acknowledged stored stored',
      'acknowledged stored missing!',
      'failed absent absent',
      'unanswered stored stored',
      'acknowledged doubled stored',
      'failed stored missing',
      'acknowledged stored missing!',
    ]);
  });

  test.each([
    [1, 900],
    [60, 560],
    [400, 560],
    [400, 1_200],
  ])('gives each of %i writes a legible place within %i px, and brackets the fault', (count, width) => {
    const proof = proofOf(Array.from({ length: count }, (_, index) => (index % 10 === 0 ? LOST : {})));
    const { strips, pitch, summaryX, rows } = layOutProof(proof, width, t);
    const columns = strips.flatMap((strip) => strip.columns);
    expect(pitch).toBeGreaterThanOrEqual(7);
    expect(new Set(columns.map(({ x, top }) => `${x} ${top}`)).size).toBe(count);
    expect(Math.max(...columns.map(({ x }) => x + pitch))).toBeLessThan(summaryX);
    expect(summaryX).toBeLessThan(width - 50);
    expect(rows.map(({ summary }) => summary)).toEqual(['', '', `${Math.ceil(count / 10)} missing`]);
    const bracketed = strips.flatMap(({ fault, columns: own }) =>
      own.flatMap(({ x, write }) => (fault && x >= fault.left && x < fault.right ? write : [])),
    );
    expect(bracketed).toEqual(proof.writes.filter(({ atMs }) => atMs >= 0 && atMs < proof.faultMs));
    expect(strips.some(({ fault }) => fault !== null)).toBe(true);
  });
});

describe('the diagram of a write', () => {
  test('tells a dropped response from a call that was never served, and ends with the counts', () => {
    const titlesWith = (hit: EvidenceStep) =>
      sequenceOf(proofOf([{ stored: [2, 0], steps: [REQUEST, hit] }]), 'cut').titles;
    expect(titlesWith(call({ isCut: true })).slice(3)).toEqual([
      'store served the call, but its response was dropped',
      'web responded after 50 ms',
      'store: orders holds zq0 twice',
      'store: receipts does not hold zq0',
    ]);
    expect(titlesWith(call({ outcome: 'reset' }))[3]).toBe('The connection was reset before store served the call');
  });

  test('does not claim that another reset came before the call was served', () => {
    const proof = proofOf([{ ...LOST, steps: [REQUEST, call({ outcome: 'reset' })] }]);
    expect(sequenceOf(proof, 'refused').titles[3]).toBe('The call failed after 5 ms');
  });

  test('has the exit as the event of a kill', () => {
    const exit = { type: 'exit', service: 'store', atMs: 400, exitCode: 137 } as const;
    const aborted = call({ from: 'store', to: 'db', atMs: 300, endMs: 400, outcome: 'gave-up' });
    const { titles } = sequenceOf(proofOf([{ ...LOST, steps: [REQUEST, aborted, exit] }]), 'kill');
    expect(titles.slice(0, -2)).toEqual([
      '(outside) sent POST /orders to web',
      'web responded after 50 ms',
      'store sent INSERT orders to db',
      'store was killed',
    ]);
  });

  test('shows no call of another write if its own were not kept', () => {
    const proof = proofOf([{ ...LOST, steps: [REQUEST, call({ isCut: true })] }, { stored: [1, 0] }]);
    const { titles, lanes } = sequenceOf(proof, 'cut', proof.writes[1]);
    expect(titles.join()).not.toContain('INSERT');
    expect(titles.at(-1)).toBe('store: receipts does not hold zq1');
    expect(lanes).toEqual(['(outside)', 'web', 'api', 'store']);
  });
});

describe('the HTML report', () => {
  test('has the timeline, in which names stay text', () => {
    const html = reportHtml(reportWith(proofOf([{}, LOST], '<img src=x>')), 'orrery');
    expect(html).toContain(
      '201 acknowledged; &#60;img src=x&#62;: orders stored; &#60;img src=x&#62;: receipts missing',
    );
    expect(html).not.toMatch(/<img|<script/);
  });

  test('has only the totals of writes without marks', () => {
    const totals = [{ store: 'db', name: 'stock.units', stored: 37, acknowledged: 40, failed: 2 }];
    const proof = { ...proofOf([{ mark: null, stored: [] }]), destinations: [], totals };
    expect(totalsTable(proof, t).rows).toEqual([['db: stock.units', '40', '2', '37', '−3']]);
    const html = reportHtml(reportWith(proof), 'orrery');
    expect(html).toContain('<td>db: stock.units</td>');
    expect(html).not.toContain('<svg');
  });
});

test('a write in an unusual state is stuck only if it was acknowledged', () => {
  const states = ['unpaid', null];
  const proof = proofOf([{ states, steps: [REQUEST] }, {}, { ...FAILED, states }, { states }]);
  expect(columnsOf(proof).map(({ isWrong }) => isWrong)).toEqual([true, false, false, true]);
  expect(layOutProof(proof, 900, t).rows.map(({ summary }) => summary)).toEqual(['', '2 stuck', '']);
  expect(sequenceOf(proof, 'cut').titles).toContain('zq0 stays in store: orders as unpaid');
});

test('the diagram of a cut has the log lines at their time, and only their sources once the texts are gone', () => {
  const log = [
    { key: 'a', service: 'api', atMs: 120, source: 'orders.py:7' },
    { key: 'b', service: 'api', atMs: 130 },
  ];
  const cut = {
    name: 'INSERT orders',
    result: 'unsafe' as const,
    count: 1,
    total: 1,
    steps: [REQUEST, call({ isCut: true })],
    log,
  };
  const strip = { request: 'POST /orders', from: 'api', to: 'store', faultMs: 2_000, calls: [cut] };
  const afterCut = (texts: Record<string, string>) =>
    cutSequence(strip, cut, 'Lost work', texts, t)
      .steps.toSorted((a, b) => a.atMs - b.atMs)
      .slice(3)
      .flatMap(({ title, reason = [] }) => [title, reason].flat());
  const end = ['web responded after 50 ms', 'Lost work'];
  expect(afterCut({ a: 'reset', b: 'ignored' })).toEqual(['orders.py:7', 'reset', 'ignored', ...end]);
  expect(afterCut({})).toEqual(['orders.py:7', ...end]);
});
