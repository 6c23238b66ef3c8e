/** Plans the networks of a copy: one of its own for each of the project's, so that it joins none of the user's. Pure. */
import type { NetworkFacts } from '../../../shared/services/original.ts';
import type { ResolverSettings } from '#protocol/relay.ts';
import type { ComposeModel, ServiceModel } from './compose-model.ts';
import { namesOf, type CopiedService, type Original } from './services.ts';

/** `key` is the network's name in the Compose file. A fixed subnet is moved `from` the original's, because two cannot overlap. */
export type CopyNetwork = { key: string; name: string; subnet?: { from: string; to: string } };

/** Takes the place of Docker's default network, which leads outside. */
const BRIDGE = 'docker-bridge';
const IPV4 = /(?<![\w.])\d{1,3}(?:\.\d{1,3}){3}(?!\w|\.\d)/g;
/** Moved subnets are taken from the end of 10.0.0.0/8, which Docker's own pools leave alone. */
const POOL = { start: 10 * 2 ** 24, end: 11 * 2 ** 24 };

export const addressNumber = (address: string): number =>
  address.split('.').reduce((sum, part) => sum * 256 + Number(part), 0);
const addressText = (number: number): string => [24, 16, 8, 0].map((shift) => (number >>> shift) & 255).join('.');

function rangeOf(subnet: string): { start: number; size: number } {
  const [base = '', bits] = subnet.split('/');
  const size = 2 ** (32 - Number(bits));
  return { start: addressNumber(base) - (addressNumber(base) % size), size };
}

/** A subnet of the same size that overlaps none of `taken`. */
function freeSubnet(wanted: string, taken: readonly string[]): string {
  const { size } = rangeOf(wanted);
  const ranges = taken.filter((subnet) => subnet.includes('.')).map(rangeOf);
  const isFree = (start: number): boolean =>
    ranges.every((range) => start + size <= range.start || range.start + range.size <= start);
  let start = POOL.end - size;
  while (start > POOL.start && !isFree(start)) start -= size;
  return `${addressText(start)}/${wanted.split('/')[1]}`;
}

/** The networks that a service joins in the copy, by their keys. */
export const networksOf = ({
  networks = {},
  network_mode: mode,
}: ServiceModel): NonNullable<ServiceModel['networks']> =>
  mode === undefined ? networks : /^(?:none$|service:)/.test(mode) ? {} : { [BRIDGE]: null };

/** Plans the networks that are not among the `known` ones. */
export function missingNetworks(
  { model, networks: existing }: Original,
  services: readonly CopiedService[],
  { copy, known }: { copy: string; known: readonly CopyNetwork[] },
): CopyNetwork[] {
  const taken = [...existing.flatMap(({ subnets }) => subnets), ...known.flatMap(({ subnet }) => subnet?.to ?? [])];
  const joined = services.flatMap((service) => Object.entries(networksOf(service.model)));
  const keys = new Set(joined.flatMap(([key]) => (known.some((network) => network.key === key) ? [] : key)));
  return [...keys].map((key) => {
    const hasFixedAddress = joined.some(([network, endpoint]) => network === key && endpoint?.ipv4_address);
    const from = fixedSubnetOf(model, key, hasFixedAddress ? existing : []);
    if (from === undefined) return { key, name: `${copy}_${key}` };
    // Even a subnet that is free now is moved, so that the user can start the project beside its copy.
    const to = freeSubnet(from, [...taken, from]);
    taken.push(to);
    return { key, name: `${copy}_${key}`, subnet: { from, to } };
  });
}

function fixedSubnetOf(model: ComposeModel, key: string, existing: readonly NetworkFacts[]): string | undefined {
  const { name, ipam } = model.networks?.[key] ?? {};
  const declared = ipam?.config?.flatMap(({ subnet }) => subnet ?? []) ?? [];
  const actual = existing.find((network) => network.name === name)?.subnets ?? [];
  return [...declared, ...actual].find((subnet) => subnet.includes('.'));
}

/** Replaces each address of a moved subnet, wherever the settings name one. */
export function withMovedAddresses<Settings>(settings: Settings, networks: readonly CopyNetwork[]): Settings {
  const moves = networks.flatMap(({ subnet }) => (subnet ? { ...rangeOf(subnet.from), to: rangeOf(subnet.to) } : []));
  const move = (address: string): string => {
    const number = addressNumber(address);
    const found = moves.find(({ start, size }) => number >= start && number < start + size);
    return found === undefined ? address : addressText(found.to.start + number - found.start);
  };
  return JSON.parse(JSON.stringify(settings), (_, value: unknown) =>
    typeof value === 'string' ? value.replaceAll(IPV4, move) : value,
  ) as Settings;
}

/** `containers` are the names of the copy's containers. */
export function resolverOf(
  { model }: Original,
  services: readonly CopiedService[],
  containers: readonly string[],
): ResolverSettings {
  const names = [...Object.keys(model.services), ...services.flatMap(namesOf), ...containers];
  return {
    ownNames: [...new Set(names.map((name) => name.toLowerCase()))],
    hasNeighbours: Object.values(model.networks ?? {}).some(({ external }) => external),
  };
}
