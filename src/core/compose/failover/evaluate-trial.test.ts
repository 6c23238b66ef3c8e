import { describe, expect, test } from 'vitest';
import { evaluateTrial, outcomeOf, trialNotRun, type ObservedWrite, type TrialEvidence } from './evaluate-trial.ts';
import type { FailoverClient, FailoverTrial } from './report.ts';

const write = (
  client: FailoverClient,
  node: string | null,
  startMs: number,
  outcome: ObservedWrite['outcome'] = 'acknowledged',
): ObservedWrite => ({
  client,
  value: `${client}@${startMs}`,
  node,
  startMs,
  endMs: startMs + 10,
  outcome,
});
const readOf = (writes: readonly ObservedWrite[]) => ({ values: new Set(writes.map(({ value }) => value)) });

const BEFORE = [write('client-1', 'a', 990), write('client-2', 'a', 990)];
const AFTER = [write('client-2', 'b', 5_990), write('client-1', 'b', 9_990)];
const ROLES: TrialEvidence['roles'] = [
  { atMs: 0, node: 'a', role: 'leader' },
  { atMs: 0, node: 'b', role: 'replica' },
  { atMs: 5_000, node: 'b', role: 'leader' },
  { atMs: 9_500, node: 'a', role: 'replica' },
];
/** `a` is isolated from 1 s to 9 s, and `b` replaces it. */
const SAFE: TrialEvidence = {
  setup: {
    system: 'redis',
    manager: 'Sentinel',
    members: 3,
    monitors: 3,
    monitorsLeft: 3,
    values: {
      'min-replicas-to-write': '0',
      'down-after-milliseconds': '3000',
      quorum: '2',
      'resolve-hostnames': 'yes',
    },
    options: {},
  },
  fault: 'partition',
  leader: 'a',
  startedAtMs: 0,
  durationMs: 11_000,
  writes: [...BEFORE, write('client-2', 'a', 2_000, 'unknown'), write('client-2', null, 4_000, 'failed'), ...AFTER],
  roles: ROLES,
  times: { startMs: 1_000, inForceMs: 1_200, endMs: 9_000 },
  affected: ['a', 'client-1'],
  disturbance: null,
  unhealthy: null,
  finalRead: readOf([...BEFORE, ...AFTER]),
  crashRisk: null,
  rejoinError: null,
};

test('a complete failover is safe, and writes without an acknowledgement are not lost', () => {
  expect(evaluateTrial(SAFE)).toMatchObject({
    verdict: 'safe',
    newLeader: 'b',
    electionMs: 4_000,
    unavailableMs: 5_000,
    dualLeaderMs: 4_500,
    acknowledged: 4,
    lost: 0,
    unknown: 1,
    failed: 1,
    advice: { setting: 'down-after-milliseconds' },
  });
});

test('a new leader that stops accepting writes for good is not safe', () => {
  const rejected = { ...write('client-1', 'b', 9_990, 'failed'), error: 'OOM' };
  const trial = evaluateTrial({ ...SAFE, writes: [...SAFE.writes.slice(0, -1), rejected] });
  expect(trial).toMatchObject({ verdict: 'inconclusive', unavailableMs: null, reason: expect.stringContaining('OOM') });
});

test('a cluster that stops accepting writes when the old leader rejoins is not safe', () => {
  const verdictIf = (rejoinedMs: number) => evaluateTrial({ ...SAFE, times: { ...SAFE.times, rejoinedMs } }).verdict;
  expect([verdictIf(9_500), verdictIf(10_500)]).toEqual(['safe', 'inconclusive']);
});

test('writes that the isolated leader acknowledged are lost, and do not shorten the outage', () => {
  const trial = evaluateTrial({ ...SAFE, writes: [...SAFE.writes, write('client-1', 'a', 3_000)] });
  expect(trial).toMatchObject({
    verdict: 'lost-writes',
    acknowledged: 5,
    lost: 1,
    unavailableMs: 5_000,
    advice: { setting: 'min-replicas-to-write' },
  });
  expect(trial.reason).toContain('a kept accepting writes while isolated');
  expect(trial.history?.writes.filter(({ outcome }) => outcome === 'lost')).toMatchObject([{ startMs: 3_000 }]);
});

test('a loss of the new leader’s writes is attributed to that member', () => {
  expect(evaluateTrial({ ...SAFE, finalRead: readOf(BEFORE) }).reason).toContain('Writes that b acknowledged');
});

test("a fault that takes effect late is timed from the old leader's last response", () => {
  const late = [write('client-1', 'a', 2_990), write('client-2', 'a', 2_990)];
  const writes = [...BEFORE, ...late, ...AFTER];
  const times = { ...SAFE.times, inForceMs: 5_500 };
  expect(
    evaluateTrial({ ...SAFE, fault: 'pause', affected: ['a'], writes, times, finalRead: readOf(writes) }),
  ).toMatchObject({ verdict: 'safe', electionMs: 2_000 });
});

describe('a safe verdict needs every piece of evidence', () => {
  const leak = write('client-2', 'a', 3_000);
  test.each<[string, Partial<TrialEvidence>]>([
    ['client-1 had no write acknowledged before', { writes: SAFE.writes.slice(1) }],
    ['The fault was not in force', { writes: [...SAFE.writes, leak], finalRead: readOf([...SAFE.writes, leak]) }],
    ['The run was stopped', { disturbance: 'The run was stopped.' }],
    [
      'acknowledged no write while a was away',
      {
        writes: [...BEFORE, write('client-2', 'b', 9_990)],
        finalRead: readOf([...BEFORE, write('client-2', 'b', 9_990)]),
      },
    ],
    ['did not recover: a is not replicating', { unhealthy: 'a is not replicating' }],
    ['The final read failed', { finalRead: { error: 'timeout' } }],
    ['b did not respond to Orrery', { roles: [...ROLES.slice(0, 2), { atMs: 2_000, node: 'b', role: 'unreachable' }] }],
  ])('%s', (reason, change) => {
    expect(evaluateTrial({ ...SAFE, ...change })).toMatchObject({
      verdict: 'inconclusive',
      reason: expect.stringContaining(reason),
    });
  });
});

test('without a new leader there is no failover, and advice about stopped containers is given only for a kill', () => {
  const unchanged = { ...SAFE, writes: BEFORE, roles: ROLES.slice(0, 2) };
  expect(evaluateTrial(unchanged)).toMatchObject({ verdict: 'no-failover', unavailableMs: null, advice: null });
  expect(evaluateTrial({ ...unchanged, fault: 'kill' }).advice?.setting).toBe('resolve-hostnames');
});

test('a missing failover and a loss are reported together, with the advice for the failover', () => {
  const roles: TrialEvidence['roles'] = [...ROLES.slice(0, 2), { atMs: 39_000, node: 'b', role: 'leader' }];
  const writes = [...BEFORE, write('client-1', 'a', 20_000)];
  expect(evaluateTrial({ ...SAFE, fault: 'kill', roles, writes })).toMatchObject({
    verdict: 'lost-writes',
    reason: expect.stringMatching(/^No other member became the primary within 8.0 s. b took over 30 s after/),
    advice: { setting: 'resolve-hostnames', text: expect.stringContaining('replicaof') },
  });
});

test('a new leader that rejects every write is a failed failover, with or without a loss', () => {
  const writes = [...BEFORE, { ...write('client-2', 'b', 6_000, 'failed'), error: 'NOREPLICAS Not enough' }];
  const failure = {
    reason: expect.stringContaining('acknowledged no write while a was away (NOREPLICAS'),
    advice: { setting: 'min-replicas-to-write', text: expect.stringContaining('Add a data member') },
  };
  expect(evaluateTrial({ ...SAFE, writes })).toMatchObject({ ...failure, verdict: 'no-failover' });
  expect(evaluateTrial({ ...SAFE, writes, finalRead: readOf([]) })).toMatchObject({
    ...failure,
    verdict: 'lost-writes',
  });
});

test('a kill is not safe if a real crash would lose data', () => {
  const crashRisk = { setting: 'appendonly', value: 'no', text: '' };
  expect(evaluateTrial({ ...SAFE, fault: 'kill', crashRisk })).toMatchObject({
    verdict: 'misconfigured',
    advice: crashRisk,
  });
  expect(evaluateTrial({ ...SAFE, fault: 'pause', crashRisk }).verdict).toBe('safe');
});

test('a member that cannot rejoin because of a setting is a finding', () => {
  const rejoinError = { setting: 'masterauth', value: 'missing', text: '' };
  const trial = evaluateTrial({ ...SAFE, unhealthy: 'a is not replicating', rejoinError });
  expect(trial).toMatchObject({ verdict: 'misconfigured', advice: rejoinError });
});

test('the outcome is done only if every trial is safe, the configuration is sound and the cluster was restored', () => {
  const [safe, lost, notRun] = [
    evaluateTrial(SAFE),
    evaluateTrial({ ...SAFE, finalRead: readOf([]) }),
    trialNotRun('kill', 'no'),
  ];
  const outcome = (trials: FailoverTrial[], rest = {}) => outcomeOf({ trials, findings: [], warnings: [], ...rest });
  expect(outcome([safe, safe])).toBe('done');
  expect([outcome([safe], { warnings: ['a was left stopped'] }), outcome([safe, notRun]), outcome([])]).toEqual(
    Array(3).fill('inconclusive'),
  );
  expect(outcome([notRun, lost])).toBe('failed');
  expect(outcome([safe], { findings: [{ setting: 'appendonly' }] })).toBe('failed');
});
