/** What a suspension can change of the original, as seen from inside its containers and from the host. */
import { connect } from 'node:net';
import { message, type ResilienceMessage } from '#core/compose/resilience/message.ts';
import type { OriginalContainer } from '#core/shared/services/original.ts';
import { pause } from '../../../../shared/engine/concurrency.ts';
import type { CopyEngine } from '../copy-engine.ts';

/** `interfaces` has each one's address by its name, and is null if they could not be read. */
export type Observation = { container: OriginalContainer; interfaces: Record<string, string> | null; served: number[] };

/** An engine's proxy accepts any connection, and closes it at once if nothing listens in the container. */
const STAYS_OPEN_MS = 150;
const RETRY_MS = 200;

function isServed(address: string, port: number): Promise<boolean> {
  const socket = connect(port, /^(?:0\.0\.0\.0)?$/.test(address) ? '127.0.0.1' : address.replace(/^::$/, '::1'));
  return new Promise<boolean>((resolve) => {
    socket.setTimeout(STAYS_OPEN_MS, () => resolve(!socket.connecting));
    socket.once('data', () => resolve(true)).once('close', () => resolve(false));
    socket.on('error', () => resolve(false));
  }).finally(() => socket.destroy());
}

/** The container's own ports that respond at their published ones. */
async function servedPortsOf({ ports }: OriginalContainer): Promise<number[]> {
  const published = ports.filter(({ protocol }) => protocol === 'tcp');
  const results = await Promise.all(published.map(({ address, published: port }) => isServed(address, Number(port))));
  return published.flatMap(({ target }, index) => (results[index] ? target : []));
}

async function interfacesOf(
  { copier }: CopyEngine,
  { id, endpoints }: OriginalContainer,
): Promise<Observation['interfaces']> {
  if (endpoints.length === 0) return {};
  // The container may be crashing.
  const result = await copier({ kind: 'interfaces' }, { beside: id, signal: new AbortController().signal }).catch(
    () => null,
  );
  return result?.addresses ?? null;
}

export async function observe(target: CopyEngine, container: OriginalContainer): Promise<Observation> {
  const [interfaces, served] = await Promise.all([interfacesOf(target, container), servedPortsOf(container)]);
  return { container, interfaces, served };
}

/** Its endpoints in the order of their interfaces, which the engine numbers as it connects them. */
export function endpointsInOrder({ container, interfaces }: Observation): OriginalContainer['endpoints'] {
  const nameOf = (address: string): string =>
    Object.entries(interfaces ?? {}).find((pair) => pair[1] === address)?.[0] ?? '';
  return container.endpoints.toSorted((a, b) =>
    nameOf(a.address).localeCompare(nameOf(b.address), 'en', { numeric: true }),
  );
}

const listed = (interfaces: Observation['interfaces']): string =>
  Object.entries(interfaces ?? {})
    .map((pair) => pair.join(' '))
    .toSorted()
    .join(', ');

const networksOf = ({ endpoints }: OriginalContainer): string =>
  endpoints
    .map(({ network }) => network)
    .toSorted()
    .join(', ');

const aliasesOf = ({ endpoints }: OriginalContainer): string[] => endpoints.flatMap(({ settings }) => settings.Aliases);

/**
 * How a container differs from `before`. Its ports get until `deadline` to respond.
 * @param wasRestarted a restart may give it other addresses, as any restart may
 */
export async function differencesOf(
  target: CopyEngine,
  before: Observation,
  now: OriginalContainer | undefined,
  { wasRestarted, deadline }: { wasRestarted: boolean; deadline: AbortSignal },
): Promise<ResilienceMessage[]> {
  const { name } = before.container;
  const differs = (what: string, values = {}) => message(`resilience.copy.differs.${what}`, { name, ...values });
  if (now?.state !== 'running') return [differs('down')];
  const seen = await observe(target, now);
  let { served } = seen;
  const silent = (): number[] => before.served.filter((port) => !served.includes(port));
  while (silent().length > 0 && !deadline.aborted) served = await pause(RETRY_MS).then(() => servedPortsOf(now));
  const lostAliases = aliasesOf(before.container).filter((alias) => !aliasesOf(now).includes(alias));
  const pairs = [
    [networksOf(before.container), networksOf(now)],
    ...(wasRestarted || before.interfaces === null
      ? []
      : [[listed(before.interfaces), listed(seen.interfaces) || '?']]),
  ];
  return [
    ...pairs.flatMap(([was = '', is = '']) => (was === is || was === '' ? [] : differs('networks', { was, is }))),
    ...(lostAliases.length > 0 ? [differs('aliases', { names: lostAliases.join(', ') })] : []),
    ...silent().map((port) => differs('port', { port: String(port) })),
    ...now.ports.flatMap(({ target: port, published }) => {
      const was = before.container.ports.find((earlier) => earlier.target === port)?.published;
      const isMoved = was !== undefined && !now.ports.some((later) => later.target === port && later.published === was);
      return isMoved ? message('resilience.copy.moved-port', { name, was, is: published }) : [];
    }),
  ];
}
