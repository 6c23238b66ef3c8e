/** Writes a script for a finding, and offers it only once it has failed on the copy, and passed there without its fault. */
import { execFile } from 'node:child_process';
import type { Reproduction } from '#contract/sandbox-schema.ts';
import { Requests, urlVariableOf } from '#core/compose/reproduction/requests.ts';
import { SCRIPT_EXIT, scriptOf, type Setting } from '#core/compose/reproduction/script.ts';
import { quote } from '#core/compose/reproduction/shell.ts';
import { isPlainText, stepsFor, withOtherRecords, type Steps } from '#core/compose/reproduction/steps.ts';
import { subjectsOf, type Subject } from '#core/compose/reproduction/subjects.ts';
import type { Experiments } from '#core/compose/resilience/experiments/judge/experiments.ts';
import type { WriteRow } from '#core/compose/resilience/experiments/model/write-row.ts';
import { message, type ResilienceMessage } from '#core/compose/resilience/message.ts';
import { groupedByCause, writeFindingsOf } from '#core/compose/resilience/result/write-findings.ts';
import { englishText } from '#core/compose/resilience/texts/texts.ts';
import type { Noted } from '#core/compose/workload/learned-requests.ts';
import { mappingOf, publishedHostOf } from '#core/shared/input/request-targets.ts';
import type { NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import type { LearnedWrite } from '#core/compose/sandbox/journey/learned-writes.ts';
import type { TrackedStores } from './host/tracked-stores.ts';

/** What a run leaves for its scripts. */
export type Findings = { experiments: Experiments; rows: readonly WriteRow[]; writes: readonly LearnedWrite[] };
type Site = {
  stores: TrackedStores;
  nodes: readonly NodeSnapshot[];
  project: Setting['project'];
  /** The state that the user's project has. */
  state: number;
  /** Its `docker` commands reach the copy. */
  env: NodeJS.ProcessEnv;
  signal: AbortSignal;
};
type Draft = { script: string; env: NodeJS.ProcessEnv };

const SUBJECTS_MAX = 3;
const [SETTLE_MS_MIN, SETTLE_MS_MAX] = [500, 10_000];
const SCRIPT_MS_MAX = 300_000;
/** An image may keep the client off its PATH. `find` fails for a folder that it may not read, even if it finds it. */
const FIND_PSQL =
  'command -v psql >/dev/null && echo psql || find / -path /proc -prune -o -name psql -type f -print -quit 2>/dev/null; true';

/** `output` is its last line. */
function runShell(script: string, env: NodeJS.ProcessEnv, signal: AbortSignal) {
  const { promise, resolve, reject } = Promise.withResolvers<{ code: unknown; output: string }>();
  execFile('sh', ['-c', script, 'sh', '--yes'], { env, signal, timeout: SCRIPT_MS_MAX }, (error, stdout, stderr) => {
    const output = (
      (error?.code === SCRIPT_EXIT.unclear && stderr) ||
      stdout ||
      stderr ||
      (error?.message ?? '')
    ).trim();
    if (signal.aborted) reject(signal.reason);
    else resolve({ code: error ? error.code : 0, output: output.split('\n').at(-1) ?? '' });
  });
  return promise;
}

function settleMsOf({ all }: Experiments): number {
  const lateMs = all.reduce(
    (longest, experiment) => (experiment.action ? longest : Math.max(longest, experiment.lateMs)),
    0,
  );
  return Math.min(SETTLE_MS_MAX, SETTLE_MS_MIN + Math.ceil(lateMs / 100) * 100);
}

function urlsOf(steps: readonly Noted[], nodes: Site['nodes'], side: 'host' | 'original'): Map<string, string> {
  return new Map(
    steps.map((step) => {
      const target = { service: step.captured.node, port: step.captured.port };
      // Port 0 reaches nothing. An empty variable would lead to the user's project.
      const port = mappingOf(target, nodes)?.[side] ?? 0;
      return [urlVariableOf(step), `http://${publishedHostOf(target, nodes) ?? '127.0.0.1'}:${port}`];
    }),
  );
}

function* draftsOf(
  subject: Subject,
  { experiments, writes }: Findings,
  site: Site,
  said: { summary: string[]; psql: string },
): Generator<Draft> {
  const stepOf = (write: number) => writes[write]?.template ?? writes[write]?.named;
  const start = stepOf(subject.start);
  const sent = subject.sent.flatMap((write) => stepOf(write)?.noted ?? []);
  if (!start || sent.length < subject.sent.length || !sent.every(isPlainText)) return;
  const { history, noted } = start;
  const apart = (steps: Steps): Steps[] =>
    subject.isApart && sent[0] ? withOtherRecords(history, steps, sent[0]) : [];
  for (const steps of [...stepsFor(history, noted, sent)].flatMap((variant) => [...apart(variant), variant])) {
    const all = [...steps.setup, ...sent];
    const requests = new Requests(history, steps, sent);
    const setting = {
      ...said,
      project: site.project,
      urls: urlsOf(all, site.nodes, 'original'),
      settleMs: settleMsOf(experiments),
    };
    const secrets = requests.secrets.map(({ name, value }) => [name, value] as const);
    const PGPASSWORD = site.stores.accessOf(subject.store)?.password;
    const variables = Object.fromEntries([...secrets, ...urlsOf(all, site.nodes, 'host')]);
    yield {
      script: scriptOf(subject, requests, setting),
      env: { ...site.env, ...variables, PGPASSWORD, FAULT: '', SETTLE: '' },
    };
  }
}

/** The command for a script, or why there is none. */
async function psqlOf(store: string, { stores, env, signal }: Site): Promise<string | Reproduction> {
  const { service = store, port = 0, user = 'postgres', home } = stores.accessOf(store) ?? {};
  const exec = `docker compose exec -T -e PGPASSWORD ${quote(service)}`;
  const { code, output } = await runShell(`${exec} sh -c ${quote(FIND_PSQL)} </dev/null`, env, signal);
  if (code === 'ENOENT') return { reason: message('resilience.script.no-shell') };
  return code === 0 && output.endsWith('psql')
    ? `${exec} ${quote(output)} -w -h 127.0.0.1 -p ${port} -U ${quote(user)} -d ${quote(home ?? user)}`
    : { reason: message('resilience.script.no-client', { service, reason: output || 'not found' }) };
}

export async function reproduce(key: string, findings: Findings, site: Site): Promise<Reproduction> {
  const { stores, signal } = site;
  const all = writeFindingsOf(findings.rows);
  const finding = all.find((candidate) => candidate.key === key);
  if (finding === undefined) return { reason: message('resilience.script.not-run') };
  const weaknesses = groupedByCause(findings.rows)[all.indexOf(finding)]?.map(({ own }) => own) ?? [];
  const names = stores.stores.flatMap(({ name, system }) => (system === 'postgres' ? name : []));
  const subjects = subjectsOf(findings.experiments, weaknesses, names);
  if (!Array.isArray(subjects)) return { reason: subjects };
  let reason: ResilienceMessage | undefined;
  for (const subject of subjects.slice(0, SUBJECTS_MAX)) {
    const psql = await psqlOf(subject.store, site);
    if (typeof psql !== 'string') return psql;
    const summary = [englishText(finding.title), `${englishText(subject.said)}.`];
    for (const { script, env } of draftsOf(subject, findings, site, { summary, psql })) {
      await stores.restore(site.state);
      const { code, output } = await runShell(script, env, signal);
      reason ??=
        code === SCRIPT_EXIT.failed
          ? message('resilience.script.unsteady')
          : message('resilience.script.unshown', { output });
      // There is no restore between the two, so this also shows that the script can be run again.
      if (
        code === SCRIPT_EXIT.failed &&
        (await runShell(script, { ...env, FAULT: 'off' }, signal)).code === SCRIPT_EXIT.passed
      )
        return { script };
    }
  }
  return { reason: reason ?? message('resilience.script.no-steps') };
}
