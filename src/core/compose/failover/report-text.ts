/** The failover report in English, for the terminal and the HTML page. */
import { fixed, formatCount } from '../../shared/format.ts';
import { leaderTerm, type FailoverReport, type FailoverTrial, type SettingAdvice } from './report.ts';

const seconds = (ms: number | null): string => (ms === null ? '–' : `${fixed(ms / 1_000, 1)} s`);

/** Returns the report's heading, such as `Redis 8.8.0 with 3 Sentinels: redis-a (primary), redis-b, redis-c`. */
export function storeTitle({ system, product, version, manager, members, sentinels }: FailoverReport): string {
  const sentinelCount = `${sentinels.length} Sentinel${sentinels.length === 1 ? '' : 's'}`;
  const hasBuiltInFailover = system === 'etcd' || system === 'mongodb';
  const managerName = sentinels.length > 0 ? sentinelCount : manager;
  const managerSuffix = manager === null ? ' without a failover manager' : ` with ${managerName}`;
  const names = members.map(({ node, role }) => (role === 'leader' ? `${node} (${leaderTerm(system)})` : node));
  return `${product} ${version}${hasBuiltInFailover ? '' : managerSuffix}: ${names.join(', ')}`;
}

/** The table of trials, with its header row. */
export function trialRows({ system, trials }: FailoverReport): string[][] {
  const term = leaderTerm(system);
  const rowOf = (trial: FailoverTrial): string[] => [
    trial.fault,
    trial.newLeader === null ? '–' : `${trial.newLeader}, ${seconds(trial.electionMs)}`,
    seconds(trial.unavailableMs),
    seconds(trial.dualLeaderMs || null),
    trial.history === null ? '–' : formatCount(trial.acknowledged),
    trial.lost === null ? '–' : formatCount(trial.lost),
    trial.verdict,
  ];
  const plural = system === 'etcd' ? 'leaders' : 'primaries';
  return [
    ['fault', `new ${term}`, 'writes unavailable', `two ${plural}`, 'acknowledged', 'lost', 'verdict'],
    ...trials.map(rowOf),
  ];
}

/** Returns the lines below the table. Trials with the same reason and advice share their lines. */
export function explanationLines(report: FailoverReport): string[] {
  const { trials, notes, warnings } = report;
  const explained = trials.filter(({ reason }) => reason !== null);
  const lines = [...Map.groupBy(explained, ({ reason, advice }) => `${reason}${advice?.text}`).values()].flatMap(
    (group) => {
      const { reason, advice } = group[0] ?? {};
      return [`${group.map(({ fault }) => fault).join(', ')}: ${reason}`, ...(advice ? [`  ${advice.text}`] : [])];
    },
  );
  // The longest outage is the one that needs an explanation.
  const safe = trials.filter(({ verdict }) => verdict === 'safe');
  const outage = safe.toSorted((a, b) => (b.unavailableMs ?? 0) - (a.unavailableMs ?? 0))[0]?.advice;
  return [
    ...lines,
    ...otherFindings(report).map(({ text }) => `configuration: ${text}`),
    ...(outage ? [`outage: ${outage.text}`] : []),
    ...notes.map((note) => `note: ${note}`),
    ...warnings.map((warning) => `warning: ${warning}`),
  ];
}

/** The configuration errors that no trial gives as its advice. */
export const otherFindings = ({ findings, trials }: FailoverReport): SettingAdvice[] =>
  findings.filter(({ setting }) => !trials.some(({ advice }) => advice?.setting === setting));

export const completedCount = (trials: readonly FailoverTrial[]): number =>
  trials.filter(({ verdict, history }) => verdict !== 'inconclusive' && history !== null).length;

export function summaryLine({ system, trials, findings, leaderNow }: FailoverReport): string {
  const count = (verdict: FailoverTrial['verdict']) => trials.filter((trial) => trial.verdict === verdict).length;
  const lostWithoutFailover = trials.filter(
    ({ verdict, newLeader }) => verdict === 'lost-writes' && newLeader === null,
  );
  const withoutFailover = count('no-failover') + lostWithoutFailover.length;
  return [
    `${completedCount(trials)} of ${trials.length} ${trials.length === 1 ? 'trial' : 'trials'} completed.`,
    count('lost-writes') > 0 && `Acknowledged writes were lost in ${count('lost-writes')}.`,
    withoutFailover > 0 && `There was no failover in ${withoutFailover}.`,
    findings.length > 0 && `The configuration is unsafe (${findings.map(({ setting }) => setting).join(', ')}).`,
    findings.length === 0 && count('safe') === trials.length && 'No acknowledged write was lost.',
    leaderNow !== null && `${leaderNow} is the ${leaderTerm(system)} now.`,
  ]
    .filter(Boolean)
    .join(' ');
}
