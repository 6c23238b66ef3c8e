import { expect, test } from 'vitest';
import { adviceFor, type StoreSetup, type Symptom } from './advice.ts';

const redis = (values: StoreSetup['values'] = {}, rest: Partial<StoreSetup> = {}): StoreSetup => ({
  system: 'redis',
  manager: 'Sentinel',
  members: 3,
  monitors: 3,
  monitorsLeft: 3,
  options: {},
  ...rest,
  values: {
    'min-replicas-to-write': '0',
    'min-replicas-max-lag': '10',
    'down-after-milliseconds': '3000',
    'sentinel monitor': '172.18.0.2',
    quorum: '2',
    ...values,
  },
});
const mongodb = (voters: number, arbiters: number, w: string): StoreSetup => ({
  ...redis(),
  system: 'mongodb',
  members: voters - arbiters,
  values: { 'voting members': String(voters), arbiters: String(arbiters), defaultWriteConcern: `w: ${w}` },
});
const postgres = (members: number, values: StoreSetup['values']): StoreSetup => ({
  ...redis(),
  system: 'postgres',
  members,
  values,
});

const ISOLATED: Symptom = { kind: 'loss', wasIsolated: true, isByOldLeader: true };
const TIMEOUTS: Symptom = { kind: 'no-writes', errors: ['no response within 2000 ms'] };
const outage = (unavailableMs: number, errors: string[] = []): Symptom => ({
  kind: 'outage',
  fault: 'kill',
  unavailableMs,
  errors,
});
const NO_ELECTION: Symptom = { kind: 'no-election', fault: 'partition' };
const LIMITED = { 'min-replicas-to-write': '1', 'min-replicas-max-lag': '2' };
const NOT_STRICT = { synchronous_mode: 'on', synchronous_mode_strict: 'off' };

test.each<[setting: string, text: string, Symptom, StoreSetup]>([
  ['min-replicas-to-write', 'Set them to 1 and 2', ISOLATED, redis()],
  ['min-replicas-to-write', 'Set it to 1 to', ISOLATED, redis({ 'min-replicas-max-lag': '2' })],
  ['min-replicas-max-lag', 'Set them to 1 and 2', ISOLATED, redis({ 'min-replicas-to-write': '1' })],
  ['min-replicas-max-lag', 'Each write then waits for a replica', ISOLATED, redis(LIMITED)],
  ['min-replicas-to-write', 'Add a third data member first', ISOLATED, redis({}, { members: 2 })],
  ['wait', 'Add a third data member first', { ...ISOLATED, wasIsolated: false }, redis({}, { members: 2 })],
  [
    'wait',
    'too few replicas',
    { kind: 'no-writes', errors: ['WAIT returned 0'] },
    redis({}, { options: { wait: '1' } }),
  ],
  ['quorum', 'the fault left 1 of 2', NO_ELECTION, redis({ quorum: '1' }, { monitors: 2, monitorsLeft: 1 })],
  ['replica-priority', 'promotes none', NO_ELECTION, redis({ 'replica-priority': '0' })],
  ['down-after-milliseconds', 'Sentinel waits', outage(7_400), redis({ 'resolve-hostnames': 'yes' })],
  ['down-after-milliseconds', 'does not explain an outage of 53 s', outage(53_200), redis()],
  ['resolve-hostnames', 'sentinel monitor and replicaof', outage(53_200), redis({ 'resolve-hostnames': 'yes' })],
  ['min-replicas-to-write', 'too few replicas', outage(58_000, ['NOREPLICAS']), redis(LIMITED)],
  ['w', 'Use w: majority', ISOLATED, mongodb(3, 0, '1')],
  ['w', 'Use w: majority', ISOLATED, mongodb(5, 1, '1')],
  ['w', 'Replace the arbiter with a data member, then', ISOLATED, mongodb(3, 1, '1')],
  ['w', 'Replace the arbiter', TIMEOUTS, mongodb(3, 1, 'majority')],
  ['synchronous_mode', 'Each commit then waits', ISOLATED, postgres(2, { synchronous_mode: 'off' })],
  ['synchronous_mode_strict', 'Add a third data member first', ISOLATED, postgres(2, NOT_STRICT)],
  ['synchronous_mode_strict', 'Writes then stop while no standby is up', ISOLATED, postgres(3, NOT_STRICT)],
  ['synchronous_mode_strict', 'Add a data member', TIMEOUTS, postgres(2, { synchronous_mode_strict: 'on' })],
])('%s: %s', (setting, text, symptom, setup) => {
  expect(adviceFor(symptom, setup)).toMatchObject({ setting, text: expect.stringContaining(text) });
});

test.each<[string, Symptom, StoreSetup]>([
  ['the new primary’s own writes were lost', { ...ISOLATED, isByOldLeader: false }, redis()],
  ['writes fail for lack of memory', { kind: 'no-writes', errors: ['OOM'] }, redis(LIMITED)],
  ['host names still resolve, as in a partition', NO_ELECTION, redis({ 'resolve-hostnames': 'yes' })],
  ['a majority of data members is left', TIMEOUTS, mongodb(3, 0, 'majority')],
])('no setting is blamed if %s', (_, symptom, setup) => expect(adviceFor(symptom, setup)).toBeNull());
