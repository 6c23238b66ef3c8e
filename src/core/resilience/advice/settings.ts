/**
 * Identifies the program or library that makes a connection's calls, and names the setting that fixes its weak spot. A
 * setting is named only if exactly one known program or library matches. Pure.
 */
import { inEnglish, type Text } from '../../texts.ts';
import { isOnEdge, isService, type ServiceEdge } from '../edge.ts';
import type { KnownCaller, SettingTopic } from './settings-entry.ts';
import { LIBRARIES } from './settings-libraries.ts';
import { PROGRAMS } from './settings-programs.ts';
import { timeoutLimitMs, withTimeouts, type TimedCell } from './timeout-value.ts';

/** What runs in a container. `libraries` holds shared objects, JAR files, Go modules and `node_modules/NAME`. */
export type ContainerPrograms = { processes: string[]; libraries: string[] };

/**
 * What is known about a caller, to identify its program. `client` is the name that it sends to the server, such as its
 * User-Agent.
 */
export type CallerEvidence = ContainerPrograms & { protocol: string; image: string; client: string | null };

/**
 * The id of a recognized program or library. `evidence` says what identified it, such as `process nginx`. Stored in
 * reports.
 */
export type Identification = { program: string; evidence: string };
export type IdentifiedCaller = ServiceEdge & Identification;

/** Matches language runtimes and application servers, which can make calls of any protocol. */
const RUNTIME =
  /^(?:python[\d.]*|gunicorn|uvicorn|uwsgi|node|next-server|bun|deno|java|dotnet|ruby|puma|php(?:-fpm)?[\d.]*)$/;

const speaks = (protocol: string) => (caller: KnownCaller) =>
  caller.settings.some(({ protocols }) => protocols.includes(protocol));

/** Strips the registry, tag and digest from an image: `registry/library/nginx:1.27` becomes `nginx`. */
const imageName = (image: string): string => image.replace(/@.*/, '').replace(/.*\//, '').replace(/:.*/, '');

export function identifyCaller(evidence: CallerEvidence): Identification | null {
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
export type SettingAdvice = { program: string; evidence: string; setting: string; note: Text | null; docs: string };

type Row = ServiceEdge & { protocol: string; cells: readonly TimedCell[] };
type Report = { rows: readonly Row[]; callers?: readonly IdentifiedCaller[] };
type Finding = { edge: ServiceEdge; topic?: SettingTopic; kind?: string };

/** A service's finding gets the settings of the programs behind all of its connections. */
export function adviceFor({ rows, callers = [] }: Report, { edge, topic, kind }: Finding): SettingAdvice[] {
  const concerned = rows.filter((row) => (isService(edge) ? row.from === edge.from : isOnEdge(row, edge)));
  const advice = concerned.flatMap((row) => {
    const caller = callers.find((one) => isOnEdge(one, row));
    const known = [...PROGRAMS, ...LIBRARIES].find(({ id }) => id === caller?.program);
    if (caller === undefined || known === undefined || topic === undefined) return [];
    // A timeout that is already too short must not be lowered.
    const limitMs = kind === 'fails-when-slow' ? Infinity : timeoutLimitMs(rows, row);
    return known.settings
      .filter(({ topics, evidence }) => topics.includes(topic) && (evidence?.test(caller.evidence) ?? true))
      .filter(({ protocols }) => protocols.length === 0 || protocols.includes(row.protocol))
      .map(({ code, note = null, docs }) => ({
        program: known.name,
        evidence: caller.evidence,
        setting: withTimeouts(code, limitMs).replaceAll('{to}', row.to).replaceAll('{port}', String(row.port)),
        note,
        docs,
      }));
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
