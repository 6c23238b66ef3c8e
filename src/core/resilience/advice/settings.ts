/**
 * Identifies the program or library that makes a connection's calls, and names the setting that fixes its weak spot. A
 * setting is named only if exactly one known program or library matches. Pure.
 */
import { inEnglish, type Text } from '../../texts.ts';
import type { ServiceEdge } from '../edge.ts';
import type { KnownCaller, SettingTopic } from './settings-entry.ts';
import { LIBRARIES } from './settings-libraries.ts';
import { PROGRAMS } from './settings-programs.ts';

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
const RUNTIME = /^(?:python[\d.]*|gunicorn|uvicorn|uwsgi|node|bun|deno|java|dotnet|ruby|puma|php(?:-fpm)?[\d.]*)$/;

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

type Report = { rows: readonly (ServiceEdge & { protocol: string })[]; callers?: readonly IdentifiedCaller[] };
type Finding = { edge: ServiceEdge; topic?: SettingTopic };

export function adviceFor({ rows, callers = [] }: Report, finding: Finding): SettingAdvice[] {
  const { from, to, port } = finding.edge;
  const isSameEdge = (edge: ServiceEdge): boolean => edge.from === from && edge.to === to && edge.port === port;
  const [caller, row, topic] = [callers.find(isSameEdge), rows.find(isSameEdge), finding.topic];
  const known = [...PROGRAMS, ...LIBRARIES].find(({ id }) => id === caller?.program);
  if (caller === undefined || known === undefined || row === undefined || topic === undefined) return [];
  return known.settings
    .filter(({ topics, protocols }) => topics.includes(topic) && protocols.includes(row.protocol))
    .map(({ code, note = null, docs }) => ({
      program: known.name,
      evidence: caller.evidence,
      setting: code.replaceAll('{to}', to).replaceAll('{port}', String(port)),
      note,
      docs,
    }));
}

/** The advice in English, for the terminal and for JSON. */
export const settingsFor = (report: Report, finding: Finding) =>
  adviceFor(report, finding).map((advice) => {
    const note = advice.note && inEnglish(advice.note);
    const sentence = `${advice.program}: \`${advice.setting}\`${note === null ? '' : ` (${note})`}. See ${advice.docs}`;
    return { ...advice, note, sentence };
  });
