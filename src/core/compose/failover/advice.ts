/**
 * Chooses the setting that explains the result of a trial, and says what to change and at what cost. There is no advice
 * if no setting fits what was observed.
 */
import type { ClientOptions, StoreSettings, StoreSystem } from '#protocol/store-client.ts';
import { formatElapsed } from '../../shared/format.ts';
import type { FailoverFault, SettingAdvice } from './report.ts';

/** A store as it was configured during one trial. */
export type StoreSetup = {
  system: StoreSystem;
  manager: string | null;
  /** The number of members that hold data. */
  members: number;
  /** The number of Sentinels, and how many of them the fault did not reach. */
  monitors: number;
  monitorsLeft: number;
  values: StoreSettings['values'];
  options: ClientOptions;
};

/** What a trial observed. `errors` are those of the writes that the new leader received during the fault. */
export type Symptom =
  /** `wasIsolated`: the old leader acknowledged lost writes during a partition. */
  | { kind: 'loss'; wasIsolated: boolean; isByOldLeader: boolean }
  | { kind: 'no-election'; fault: FailoverFault }
  | { kind: 'no-writes'; errors: readonly string[] }
  | { kind: 'outage'; fault: FailoverFault; unavailableMs: number; errors: readonly string[] };

/** An outage also includes the election and the client's search for the new leader. MongoDB's driver needs up to 10 s. */
const OUTAGE_SLACK_MS = 10_000;
/** Replicas report to a Redis primary once a second, so a lower `min-replicas-max-lag` would reject healthy writes. */
const SHORTEST_LAG_S = 2;

const ADVISERS: Record<StoreSystem, (symptom: Symptom, setup: StoreSetup) => SettingAdvice | null> = {
  redis: adviseRedis,
  etcd: adviseEtcd,
  postgres: advisePostgres,
  mongodb: adviseMongodb,
};

export const adviceFor = (symptom: Symptom, setup: StoreSetup): SettingAdvice | null =>
  ADVISERS[setup.system](symptom, setup);

const advice = (setting: string, value: string | undefined, text: string): SettingAdvice => ({
  setting,
  value: value ?? 'unknown',
  text,
});

/** The cost of a setting that makes a write depend on a replica. With two members, none is left after a failover. */
const costOfReplica = ({ members }: StoreSetup, cost: string): string =>
  members > 2 ? cost : 'Add a third data member first: with two, this stops all writes while either is down.';

const needsReplica = (setting: string, value: string | undefined): SettingAdvice =>
  advice(
    setting,
    value,
    `${setting} is ${value}, and the new primary had too few replicas for that. Add a data member, or relax the setting and risk lost writes.`,
  );

/** Blames a timeout for an outage only if it is long enough to explain it. */
function timeoutAdvice(
  timeout: SettingAdvice,
  timeoutMs: number,
  unavailableMs: number,
  cause?: SettingAdvice | null,
): SettingAdvice {
  if (unavailableMs <= 2 * timeoutMs + OUTAGE_SLACK_MS)
    return { ...timeout, text: `${timeout.text} A lower value shortens the outage, but risks needless failovers.` };
  const gap = `${timeout.setting} (${timeout.value}) does not explain an outage of ${formatElapsed(unavailableMs)}.`;
  return { ...(cause ?? timeout), text: `${gap} ${cause?.text ?? "Check the members' logs."}` };
}

function adviseRedis(symptom: Symptom, setup: StoreSetup): SettingAdvice | null {
  const { values, options } = setup;
  if (symptom.kind === 'loss') return symptom.isByOldLeader ? redisLoss(symptom.wasIsolated, setup) : null;
  const hostName = symptom.kind !== 'no-writes' && symptom.fault === 'kill' ? hostNameAdvice(setup) : null;
  if (symptom.kind === 'no-election') return sentinelAdvice(setup) ?? hostName;
  const hasError = (start: string) => symptom.errors.some((error) => error.startsWith(start));
  const rejection = hasError('NOREPLICAS')
    ? needsReplica('min-replicas-to-write', values['min-replicas-to-write'])
    : hasError('WAIT returned')
      ? needsReplica('wait', options['wait'])
      : null;
  if (symptom.kind === 'no-writes') return rejection;
  const downAfter = values['down-after-milliseconds'];
  const text = `Sentinel waits for down-after-milliseconds (${downAfter}) before it starts a failover.`;
  const timeout = advice('down-after-milliseconds', downAfter, text);
  return timeoutAdvice(timeout, Number(downAfter), symptom.unavailableMs, hostName ?? rejection);
}

function redisLoss(wasIsolated: boolean, setup: StoreSetup): SettingAdvice {
  const { 'min-replicas-to-write': replicas = 'unknown', 'min-replicas-max-lag': lag = 'unknown' } = setup.values;
  const { wait = '0' } = setup.options;
  if (Number(wait) > 0)
    return advice(
      'wait',
      wait,
      `WAIT ${wait} makes a loss unlikely, but Sentinel may promote a replica that lacks the write.`,
    );
  const sendWait = `Send WAIT after each write (--client-option wait=1) to make a loss unlikely. ${costOfReplica(setup, 'Each write then waits for a replica.')}`;
  // The `min-replicas` settings stop only a primary that has lost its replicas. A value of 0 disables either.
  if (!wasIsolated) return advice('wait', '0', `Replication is asynchronous. ${sendWait}`);
  const [isEnabled, isLagShort] = [Number(replicas) > 0, Number(lag) > 0 && Number(lag) <= SHORTEST_LAG_S];
  if (isEnabled && isLagShort)
    return advice(
      'min-replicas-max-lag',
      lag,
      `min-replicas-max-lag already limits the loss to about ${lag} s of writes. ${sendWait}`,
    );
  const change = isLagShort
    ? `. Set it to 1 to limit the loss to about min-replicas-max-lag (${lag} s).`
    : ` and min-replicas-max-lag is ${lag}. Set them to ${isEnabled ? replicas : 1} and ${SHORTEST_LAG_S} to limit the loss to about ${SHORTEST_LAG_S} s of writes.`;
  const cost = costOfReplica(setup, 'A primary then rejects writes while no replica keeps up.');
  const text = `min-replicas-to-write is ${replicas}${change} ${cost}`;
  return isEnabled ? advice('min-replicas-max-lag', lag, text) : advice('min-replicas-to-write', replicas, text);
}

function sentinelAdvice({ monitors, monitorsLeft, values }: StoreSetup): SettingAdvice | null {
  if (monitors === 0)
    return advice(
      'sentinel monitor',
      'none',
      'No Sentinel monitors this primary, so no replica is promoted. Run three.',
    );
  const { quorum } = values;
  const needed = Math.max(Number(quorum), Math.floor(monitors / 2) + 1);
  if (monitorsLeft < needed) {
    const text = `A failover needs ${needed} of the Sentinels (the quorum of ${quorum}, and a majority), but the fault left ${monitorsLeft} of ${monitors}. A Sentinel that shares the primary's container or network fails with it. Run three that fail independently, with a quorum of 2.`;
    return advice('quorum', quorum, text);
  }
  if (values['replica-priority'] !== '0') return null;
  return advice(
    'replica-priority',
    '0',
    'replica-priority is 0 on every replica, so Sentinel promotes none. Set it to 100.',
  );
}

/** Sentinel reports an address even for a host name, unless `announce-hostnames` is on. It resolves `replicaof` too. */
function hostNameAdvice({ values }: StoreSetup): SettingAdvice | null {
  const { 'sentinel monitor': host = '', 'resolve-hostnames': resolves } = values;
  const isName = /[a-z]/i.test(host) && !host.includes(':');
  if (!isName && resolves !== 'yes') return null;
  const text = `Sentinel resolves host names (resolve-hostnames). The name of a stopped container does not resolve, and the failed lookups can stall Sentinel. Use IP addresses in both sentinel monitor and replicaof, and announce no names. The servers then need fixed addresses (ipv4_address).`;
  return isName ? advice('sentinel monitor', host, text) : advice('resolve-hostnames', resolves, text);
}

function adviseEtcd(symptom: Symptom, { members, values }: StoreSetup): SettingAdvice | null {
  if (symptom.kind === 'no-election' && members === 2) {
    const text = 'A majority of two members is two, so the cluster survives no failure. Run three members.';
    return advice('initial-cluster', '2 members', text);
  }
  if (symptom.kind !== 'outage') return null;
  const timeout = values['election-timeout'];
  const text = `A follower waits for one to two times election-timeout (${timeout} ms) before it starts an election.`;
  return timeoutAdvice(advice('election-timeout', timeout, text), Number(timeout), symptom.unavailableMs);
}

function advisePostgres(symptom: Symptom, setup: StoreSetup): SettingAdvice | null {
  const { synchronous_mode_strict: strict, synchronous_standby_names: standbys, ttl, pause } = setup.values;
  switch (symptom.kind) {
    case 'loss':
      return postgresLoss(setup);
    case 'no-election': {
      if (pause === 'true')
        return advice('pause', pause, 'Patroni is paused. Run patronictl resume to enable failover.');
      const text =
        'No failover manager was found, and PostgreSQL never promotes a standby by itself. Add one, such as Patroni, or call pg_promote().';
      return setup.manager === null ? advice('failover manager', 'none', text) : null;
    }
    case 'no-writes':
      // A commit that waits for a standby times out. Any other error has another cause.
      if (setup.members > 2 || !symptom.errors.some((error) => error.startsWith('no response'))) return null;
      if (strict === 'on') return needsReplica('synchronous_mode_strict', strict);
      return standbys && ttl === undefined ? needsReplica('synchronous_standby_names', standbys) : null;
    case 'outage': {
      if (ttl === undefined) return null;
      const text = `Patroni promotes a standby when the leader lock expires, after ttl (${ttl} s).`;
      return timeoutAdvice(advice('ttl', ttl, text), Number(ttl) * 1_000, symptom.unavailableMs);
    }
  }
}

function postgresLoss(setup: StoreSetup): SettingAdvice {
  const { values, options } = setup;
  const change = (setting: string, value: string, remedy: string) =>
    advice(setting, value, `${setting} is ${value}. ${remedy}`);
  const cost = 'Each commit then waits for a standby.';
  const commit = options['synchronous_commit'] ?? values['synchronous_commit'];
  if (commit === 'off' || commit === 'local')
    return change('synchronous_commit', commit, `Set it to on, with a synchronous standby. ${cost}`);
  // Unless it is strict, Patroni's synchronous mode keeps accepting writes without a standby, so two members are enough.
  if (values['synchronous_mode'] === 'off')
    return change(
      'synchronous_mode',
      'off',
      `Turn it on, so that Patroni promotes only a standby that has every commit. ${cost}`,
    );
  if (values['synchronous_mode_strict'] === 'off') {
    const remedy = 'Turn it on, so that the primary never commits without a standby.';
    return change(
      'synchronous_mode_strict',
      'off',
      `${remedy} ${costOfReplica(setup, 'Writes then stop while no standby is up.')}`,
    );
  }
  const standbys = values['synchronous_standby_names'];
  return standbys
    ? change('synchronous_standby_names', standbys, 'The failover manager must promote only a synchronous standby.')
    : change(
        'synchronous_standby_names',
        'empty',
        `Name the standbys, or use the failover manager's synchronous mode. ${costOfReplica(setup, cost)}`,
      );
}

function adviseMongodb(symptom: Symptom, { values, options, members }: StoreSetup): SettingAdvice | null {
  const [voters, arbiters] = [Number(values['voting members']), Number(values['arbiters'])];
  const w = options['w'] ?? values['defaultWriteConcern']?.replace('w: ', '');
  // An arbiter counts towards the size of a majority, but acknowledges no write.
  const keepsMajority = voters - arbiters - 1 > voters / 2;
  const addMember = arbiters > 0 ? 'Replace the arbiter with a data member' : 'Add a voting data member';
  switch (symptom.kind) {
    case 'loss': {
      if (w === 'majority') return null;
      const remedy = keepsMajority
        ? 'Use w: majority, so that an acknowledged write cannot be rolled back. Each write then waits for a secondary.'
        : `${addMember}, then use w: majority. Without that member, w: majority stops all writes while a data member is down.`;
      return advice('w', w, `The write concern is w: ${w}. ${remedy}`);
    }
    case 'no-election':
      if (voters < 3)
        return advice(
          'members.votes',
          String(voters),
          'With fewer than three voting members, no majority is left when the primary fails. Run three.',
        );
      if (values['electable members'] !== '1') return null;
      return advice(
        'members.priority',
        '0',
        'Every other member has priority 0, so none can be elected. Give one a priority of 1.',
      );
    case 'no-writes':
      if (w !== 'majority') return Number(w) >= members ? needsReplica('w', w) : null;
      return keepsMajority
        ? null
        : advice('w', w, `w: majority needs more data members than the fault left. ${addMember}.`);
    case 'outage': {
      const timeout = values['electionTimeoutMillis'];
      const text = `A secondary waits for electionTimeoutMillis (${timeout}) before it starts an election.`;
      return timeoutAdvice(advice('electionTimeoutMillis', timeout, text), Number(timeout), symptom.unavailableMs);
    }
  }
}
