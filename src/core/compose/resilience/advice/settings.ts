/**
 * Identifies the program or library that makes a connection's calls, and names the setting that fixes its weak spot. A
 * driver's setting is named only if exactly one known program or library matches. Frameworks add theirs. Pure.
 */
import { imageName } from '../../../shared/services/image-name.ts';
import { inEnglish, type Text } from '../../../shared/texts.ts';
import type { WeaknessKind } from '../weakness-kind.ts';
import { isOnEdge, isService, type ServiceEdge } from '../edge.ts';
import type { Circumstances } from '../logs/circumstances.ts';
import { DATABASE_DRIVERS } from './settings-databases.ts';
import { joinNotes, type Framework, type KnownCaller, type Setting, type SettingTopic } from './settings-entry.ts';
import { FRAMEWORKS, JOB_QUEUES } from './settings-frameworks.ts';
import { HTTP_CLIENTS } from './settings-http.ts';
import { MESSAGING_CLIENTS } from './settings-messaging.ts';
import { PROGRAMS } from './settings-programs.ts';
import { hasResponseTimeout, timeoutFloorMs, timeoutLimitMs, withTimeouts, type TimedCell } from './timeout-value.ts';

export const LIBRARIES: readonly KnownCaller[] = [...DATABASE_DRIVERS, ...MESSAGING_CLIENTS, ...HTTP_CLIENTS];

/** What runs in a container. `libraries` holds shared objects, JAR files, Go modules and `node_modules/NAME`. */
export type ContainerPrograms = { processes: string[]; libraries: string[] };

/**
 * What is known about a caller, to identify its program. `client` is the name that it sends to the server, such as its
 * User-Agent.
 */
export type CallerEvidence = ContainerPrograms & { protocol: string; image: string; client: string | null };

/**
 * The id of a recognized program or library. `evidence` says what identified it, such as `process nginx`, and then
 * each framework that was found: `client ioredis, library node_modules/bullmq`. Stored in reports.
 */
export type Identification = { program: string; evidence: string };
/** `present` has the `code` of the settings that its source files have already. */
export type IdentifiedCaller = ServiceEdge & Identification & { present?: string[] };

/** Matches language runtimes and application servers, which can make calls of any protocol. */
const RUNTIME =
  /^(?:python[\d.]*|gunicorn|uvicorn|uwsgi|node|next-server|bun|deno|java|dotnet|ruby|puma|php(?:-fpm)?[\d.]*)$/;

const speaks = (protocol: string) => (caller: KnownCaller) =>
  caller.settings.some(({ protocols }) => protocols.includes(protocol));

/** Whether a setting applies to a connection of this protocol, whose caller was identified by this evidence. */
const fits = ({ protocols, evidence: variant }: Setting, protocol: string, evidence: string): boolean =>
  (protocols.length === 0 || protocols.includes(protocol)) && (variant?.test(evidence) ?? true);

export function identifyCaller(evidence: CallerEvidence): Identification | null {
  const driver = identifyProgram(evidence);
  const frameworks = FRAMEWORKS.flatMap(({ id, marker, settings }) => {
    if (!settings.some((setting) => fits(setting, evidence.protocol, driver?.evidence ?? ''))) return [];
    const process = evidence.processes.find((name) => marker.test(name));
    const file = evidence.libraries.find((name) => marker.test(name));
    if (process !== undefined) return { program: id, evidence: `process ${process}` };
    return file === undefined ? [] : { program: id, evidence: `library ${file}` };
  });
  const found = [...(driver === null ? [] : [driver]), ...frameworks];
  const allEvidence = [...new Set(found.map((one) => one.evidence))].join(', ');
  return found[0] === undefined ? null : { program: found[0].program, evidence: allEvidence };
}

function identifyProgram(evidence: CallerEvidence): Identification | null {
  const { protocol, processes, image } = evidence;
  // Use the image name only if the processes are unknown, because a container may run a command other than its image's
  // default.
  const [source, names] = processes.length > 0 ? ['process', processes] : ['image', [imageName(image)]];
  const programs = PROGRAMS.filter(speaks(protocol)).flatMap(({ id, process }) => {
    const name = names.find((one) => process?.test(one));
    return name === undefined ? [] : { program: id, evidence: `${source} ${name}` };
  });
  if (programs.length === 0) return identifyLibrary(evidence);
  // Return null for HTTP if the container also runs a language runtime. For example, either nginx or the Python
  // application behind it could be making the calls.
  const isShared = protocol.startsWith('http') && processes.some((name) => RUNTIME.test(name));
  return isShared ? null : onlyOne(programs);
}

function identifyLibrary({ protocol, processes, libraries, client }: CallerEvidence): Identification | null {
  const candidates = LIBRARIES.filter(speaks(protocol)).filter(
    ({ process }) => process === undefined || processes.some((name) => process.test(name)),
  );
  // An entry without `library` patterns applies to every client of its protocol.
  const byProtocol = candidates.find(({ library }) => library === undefined);
  if (byProtocol !== undefined) return { program: byProtocol.id, evidence: `protocol ${protocol}` };
  // Prefer the name that the client sends to the server. A loaded file is weaker evidence, because it may be used for
  // another connection.
  const byClient = candidates.flatMap(({ id, library }) => {
    const name = client === null ? undefined : library?.client?.exec(client)?.[0];
    return name === undefined ? [] : { program: id, evidence: `client ${name}` };
  });
  if (byClient.length > 0) return onlyOne(byClient);
  // Give up if a competing library (`rival`) is installed. It has no entry in the table, but could be making the calls.
  if (candidates.some(({ rival }) => libraries.some((name) => rival?.test(name)))) return null;
  return onlyOne(
    candidates.flatMap(({ id, library }) => {
      const file = libraries.find((name) => library?.file?.test(name));
      return file === undefined ? [] : { program: id, evidence: `library ${file}` };
    }),
  );
}

const onlyOne = (matches: readonly Identification[]): Identification | null =>
  matches.length === 1 ? (matches[0] ?? null) : null;

/** A setting for one weak spot. `program` is the program's display name. */
export type SettingAdvice = {
  program: string;
  evidence: string;
  setting: string;
  note: Text | null;
  docs: string;
  /** Set if the service's source files have it already, perhaps for another client. */
  isPresent?: true;
};

type Row = ServiceEdge & { protocol: string; longestBlockMs?: number; cells: readonly TimedCell[] };
type Report = {
  rows: readonly Row[];
  untested?: readonly { from: string; protocol?: string }[];
  callers?: readonly IdentifiedCaller[];
};
type Finding = { edge: ServiceEdge; topic?: SettingTopic; kind?: WeaknessKind; circumstances?: Circumstances };

const BLOCKS: Text = [
  'keep it above the timeout of blocking reads',
  'gardez-le au-dessus du timeout des lectures bloquantes',
  'manténgalo por encima del timeout de las lecturas bloqueantes',
];

/** The caller's program or library, and then its frameworks. */
export function entriesOf({ program, evidence }: Identification): Omit<Framework, 'marker'>[] {
  const names = evidence.split(', ').map((part) => part.slice(part.indexOf(' ') + 1));
  return [
    ...[...PROGRAMS, ...LIBRARIES].filter(({ id }) => id === program),
    ...FRAMEWORKS.filter(({ marker }) => names.some((name) => marker.test(name))),
  ];
}

/** The name of the job queue that the caller runs, if this connection can be the one to its broker. */
export function jobQueueOn(
  { rows, callers = [] }: { rows: readonly Omit<Row, 'cells'>[]; callers?: readonly IdentifiedCaller[] },
  edge: ServiceEdge,
): string | null {
  const [row, caller] = [rows.find((one) => isOnEdge(one, edge)), callers.find((one) => isOnEdge(one, edge))];
  if (caller === undefined || (row?.protocol !== 'amqp' && row?.longestBlockMs === undefined)) return null;
  // A package that is merely installed says less than a process.
  const processes = caller.evidence.split(', ').flatMap((part) => /^process (.*)/.exec(part)?.[1] ?? []);
  return JOB_QUEUES.find(({ marker }) => processes.some((name) => marker.test(name)))?.name ?? null;
}

/** Whether what was seen shows that the setting would change nothing. */
function isRefuted({ isOfPool, subject }: Setting, { topic, circumstances = {} }: Finding): boolean {
  const { isReconnected, beganToStop, worker } = circumstances;
  if (topic === 'no-recovery') return isReconnected === true && !isOfPool;
  // A job that is lost on its way from the queue never runs, so it is not retried either.
  return topic === 'lost-work' ? worker === 'takes-jobs' && subject === 'connection' : beganToStop === true;
}

/** A service's finding gets the settings of the programs behind all of its connections. */
export function adviceFor({ rows, untested = [], callers = [] }: Report, finding: Finding): SettingAdvice[] {
  const { edge, topic, kind } = finding;
  const concerned = rows.filter((row) => (isService(edge) ? row.from === edge.from : isOnEdge(row, edge)));
  const subject = isService(edge) ? 'service' : 'connection';
  const advice = concerned.flatMap((row) => {
    const caller = callers.find((one) => isOnEdge(one, row));
    if (caller === undefined || topic === undefined) return [];
    // A timeout that is already too short must not be lowered.
    const limitMs = kind === 'fails-when-slow' ? Infinity : timeoutLimitMs(rows, row);
    const used = [...rows, ...untested].filter(({ from }) => from === row.from).map(({ protocol }) => protocol);
    const floorMs = timeoutFloorMs(row.longestBlockMs);
    const isAsListed = topic !== 'timeout' || (kind !== 'fails-when-slow' && limitMs === Infinity);
    const entries = entriesOf(caller);
    const hasOtherPool = entries.some(({ replacesPool }) => replacesPool);
    return entries.flatMap(({ name, settings }) =>
      settings
        .filter((one) => one.topics.includes(topic) && (one.subject ?? subject) === subject)
        .filter((one) => fits(one, row.protocol, caller.evidence) && (floorMs > 0 || !one.needsBlocking))
        .filter((one) => one.unlessUses === undefined || !used.includes(one.unlessUses))
        .filter((one) => !isRefuted(one, finding) && !(one.isOfPool && hasOtherPool))
        .map(({ code, note, docs }) => ({
          program: name,
          evidence: caller.evidence,
          setting: withTimeouts(code, limitMs, floorMs)
            .replaceAll('{to}', row.to)
            .replaceAll('{port}', String(row.port)),
          note: floorMs > 0 && hasResponseTimeout(code) ? joinNotes(note, BLOCKS) : (note ?? null),
          docs,
          ...(isAsListed && caller.present?.includes(code) && { isPresent: true as const }),
        })),
    );
  });
  return [...new Map(advice.map((one) => [one.setting, one])).values()];
}

/** The advice in English, for the terminal and for JSON. */
export const settingsFor = (report: Report, finding: Finding) =>
  adviceFor(report, finding).map((advice) => {
    const note = advice.note && inEnglish(advice.note);
    const sentence = `${advice.program}: \`${advice.setting}\`${note === null ? '' : ` (${note})`}. See ${advice.docs}`;
    return { ...advice, note, sentence };
  });
