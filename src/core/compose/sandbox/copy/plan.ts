/** What the user is told before a project is copied. Pure. */
import { formatBytes } from '../../../shared/format.ts';
import type { Exec, OriginalContainer } from '../../../shared/services/original.ts';
import { message, type ResilienceMessage } from '../../resilience/message.ts';
import { isUp, type CopiedService, type Original } from './services.ts';

export type CopyPlan = {
  project: string;
  /** The running services. They are frozen, or else stopped, while their data is copied and while Orrery learns. */
  stops: string[];
  bytes: number;
  /** What is interrupted and copied, and what the copy lacks. */
  notes: ResilienceMessage[];
  /** What a stop would lose, if the project cannot be frozen. It needs the user's consent. */
  losses: ResilienceMessage[];
  /** Why the project cannot be copied; empty if it can. */
  refusals: ResilienceMessage[];
};

/** The command lines of a running container's processes, and the programs that were started in it with `exec`. */
export type Processes = { commandLines: readonly string[]; execs: readonly Exec[] };

/** Why a project is stopped instead of frozen. */
export type StopReason = 'runtime' | 'mac';

export type Measurements = {
  bytes: number;
  freeBytes: number;
  stopReason: StopReason | null;
  /** By the container's id. */
  processes: ReadonlyMap<string, Processes>;
  refusals: ResilienceMessage[];
  /** The services that the copy does without. */
  leftOut?: ResilienceMessage[];
};

/** Room for what the copy writes, and for the original's next start. */
const SPARE_BYTES = 256e6;
const SPARE_RATIO = 0.1;

export function planOf(original: Original, services: readonly CopiedService[], measured: Measurements): CopyPlan {
  const { bytes, freeBytes, stopReason, processes, leftOut = [] } = measured;
  const project = original.model.name;
  const running = original.containers.filter(isUp);
  const stops = [...new Set(running.map(({ service }) => service))].sort();
  const neededBytes = Math.round(bytes * (1 + SPARE_RATIO) + SPARE_BYTES);
  const disk = { needed: formatBytes(neededBytes), free: formatBytes(freeBytes) };
  const unsaved = running.flatMap((container) => unsavedIn(container, original, processes.get(container.id)));
  const interruption =
    stopReason === null ? 'resilience.copy.freezes' : (`resilience.copy.stops.${stopReason}` as const);
  const notes = [
    ...(stops.length > 0 ? [message(interruption, { project, names: stops.join(', ') })] : []),
    ...running.flatMap(({ service, ports }) =>
      ports.flatMap(({ isRandom, published: port }) =>
        isRandom ? message('resilience.copy.loses-port', { service, port }) : [],
      ),
    ),
    ...leftOut,
    ...unsaved
      .filter(({ service }) => !leftOut.some(({ values }) => values?.['service'] === service))
      .map((values) => message(values.kind === 'exec' ? 'resilience.copy.exec' : 'resilience.copy.lacks', values)),
    ...services
      .filter(({ single, containers }) => single === null && containers.length > 0)
      .map(({ name }) => message('resilience.copy.replicas', { service: name })),
    message('resilience.copy.size', { project, size: formatBytes(bytes) }),
  ];
  const refusals = [...measured.refusals, ...(neededBytes > freeBytes ? [message('resilience.copy.disk', disk)] : [])];
  const losses = stopReason === null ? [] : unsaved.map((values) => message('resilience.copy.loses', values));
  return { project, stops, bytes, notes: distinct(notes), losses: distinct(losses), refusals: distinct(refusals) };
}

const distinct = (messages: readonly ResilienceMessage[]): ResilienceMessage[] => [
  ...new Map(messages.map((text) => [JSON.stringify(text), text])).values(),
];

/** Something of a container that is in no file. `what` names the folders or programs. */
type Unsaved = { service: string; kind: 'tmpfs' | 'memory' | 'exec'; what: string };

function unsavedIn(container: OriginalContainer, { volumes }: Original, processes?: Processes): Unsaved[] {
  const { service, mounts, tmpfs } = container;
  const inMemory = mounts.filter(({ source }) => volumes.some(({ name, isInMemory }) => isInMemory && name === source));
  const lists = {
    tmpfs: [...tmpfs, ...inMemory.map(({ target }) => target)],
    memory: inMemoryStoresOf(container, processes?.commandLines ?? []),
    exec: (processes?.execs ?? []).map(({ command: [program = ''] }) => program.replace(/.*\//, '')),
  };
  return (['tmpfs', 'memory', 'exec'] as const).flatMap((kind) =>
    lists[kind].length === 0 ? [] : { service, kind, what: [...new Set(lists[kind])].join(', ') },
  );
}

const IN_MEMORY_STORE = /(?:^|[\s/])(memcached|localstack|(?:vault|bao)(?= server .*-dev\b))\b/;

export const isRedis = (commandLine: string): boolean =>
  /^(\S*\/)?(redis|valkey)-server\b(?!.*sentinel)/.test(commandLine);

/** Redis keeps a snapshot by default. Its options or a configuration file may turn that off. */
function inMemoryStoresOf({ entrypoint, command }: OriginalContainer, commandLines: readonly string[]): string[] {
  const line = [...entrypoint, ...command].map((word) => word || '""').join(' ');
  const mayNotSave = /--save( ""| ''| --|$)|\.conf\b/.test(line) && !/--appendonly ["']?yes/.test(line);
  return commandLines.flatMap(
    (commandLine) => IN_MEMORY_STORE.exec(commandLine)?.[1] ?? (isRedis(commandLine) && mayNotSave ? 'Redis' : []),
  );
}
