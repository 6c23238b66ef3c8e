/** What the user is told before a project is copied. Pure. */
import { formatBytes } from '../../../shared/format.ts';
import type { OriginalContainer } from '../../../shared/services/original.ts';
import { message, type ResilienceMessage } from '../../resilience/message.ts';
import { isUp, type CopiedService, type Original } from './services.ts';

export type CopyPlan = {
  project: string;
  /** The services that are stopped while the copy runs. */
  stops: string[];
  bytes: number;
  /** What is stopped, lost and copied. */
  notes: ResilienceMessage[];
  /** Why the project cannot be copied; empty if it can. */
  refusals: ResilienceMessage[];
};

export type Measurements = {
  bytes: number;
  freeBytes: number;
  /** The command lines of each running container's processes, by its id. */
  processes: ReadonlyMap<string, readonly string[]>;
  refusals: ResilienceMessage[];
};

/** Room for what the copy writes, and for the original's next start. */
const SPARE_BYTES = 256e6;
const SPARE_RATIO = 0.1;

export function planOf(original: Original, services: readonly CopiedService[], measured: Measurements): CopyPlan {
  const { bytes, freeBytes, processes } = measured;
  const project = original.model.name;
  const running = original.containers.filter(isUp);
  const stops = [...new Set(running.map(({ service }) => service))].sort();
  const neededBytes = Math.round(bytes * (1 + SPARE_RATIO) + SPARE_BYTES);
  const disk = { needed: formatBytes(neededBytes), free: formatBytes(freeBytes) };
  const notes = [
    ...(stops.length > 0 ? [message('resilience.copy.stops', { project, names: stops.join(', ') })] : []),
    ...running.flatMap((container) => lossesOf(container, original, processes.get(container.id) ?? [])),
    ...services
      .filter(({ single, containers }) => single === null && containers.length > 0)
      .map(({ name }) => message('resilience.copy.replicas', { service: name })),
    message('resilience.copy.size', { project, size: formatBytes(bytes) }),
  ];
  const refusals = [...measured.refusals, ...(neededBytes > freeBytes ? [message('resilience.copy.disk', disk)] : [])];
  return { project, stops, bytes, notes: distinct(notes), refusals: distinct(refusals) };
}

const distinct = (messages: readonly ResilienceMessage[]): ResilienceMessage[] => [
  ...new Map(messages.map((one) => [JSON.stringify(one), one])).values(),
];

function lossesOf(
  container: OriginalContainer,
  { volumes }: Original,
  processes: readonly string[],
): ResilienceMessage[] {
  const { service, mounts, tmpfs, ports } = container;
  const inMemory = mounts.filter(({ source }) => volumes.some(({ name, isInMemory }) => isInMemory && name === source));
  const folders = [...tmpfs, ...inMemory.map(({ target }) => target)].join(', ');
  const memory = memoryLoss(container, processes);
  return [
    ...(folders === '' ? [] : [message('resilience.copy.loses-tmpfs', { service, folders })]),
    ...(memory === null ? [] : [message(`resilience.copy.${memory}`, { service })]),
    ...ports
      .filter(({ isRandom }) => isRandom)
      .map(({ published }) => message('resilience.copy.loses-port', { service, port: published })),
  ];
}

/** Redis saves its data at a stop, unless it was configured without snapshots and without an append-only file. */
function memoryLoss({ entrypoint, command }: OriginalContainer, processes: readonly string[]): string | null {
  if (processes.some((line) => /^(\S*\/)?memcached\b/.test(line))) return 'loses-memory';
  if (!processes.some((line) => /^(\S*\/)?(redis|valkey)-server\b/.test(line))) return null;
  const line = [...entrypoint, ...command].map((word) => word || '""').join(' ');
  if (/--appendonly ["']?yes/.test(line)) return null;
  if (/--save( ""| ''| --|$)/.test(line)) return 'loses-memory';
  return /\.conf\b/.test(line) ? 'may-lose-memory' : null;
}
