/** The output of `docker compose config`, as far as a copy has to understand it. All other keys are carried along. Pure. */
import { configJson } from '../../../shared/services/tool-output.ts';

export type VolumeEntry = {
  type: string;
  source?: string;
  target: string;
  read_only?: boolean;
  volume?: { nocopy?: boolean; subpath?: string };
  bind?: { selinux?: string };
};
export type PortEntry = { target: number; published?: string; host_ip?: string; protocol?: string };

export type ServiceModel = {
  image?: string;
  build?: { context?: string; labels?: Record<string, string>; tags?: unknown; cache_to?: unknown } | null;
  pull_policy?: string;
  command?: string[] | null;
  entrypoint?: string[] | null;
  environment?: Record<string, string | null>;
  labels?: Record<string, string>;
  container_name?: string;
  hostname?: string;
  volumes?: VolumeEntry[];
  volumes_from?: string[];
  secrets?: { source: string; target?: string }[];
  configs?: { source: string; target?: string }[];
  ports?: PortEntry[];
  networks?: Record<string, { aliases?: string[]; ipv4_address?: string; mac_address?: string } | null>;
  mac_address?: string;
  dns?: string[];
  dns_search?: string[];
  restart?: string;
  network_mode?: string;
  extra_hosts?: string[] | Record<string, unknown>;
  links?: string[];
  depends_on?: Record<string, { required?: boolean; condition?: string }>;
  healthcheck?: { test?: string[]; disable?: boolean; start_period?: string; start_interval?: string };
  scale?: number;
  deploy?: { replicas?: number; restart_policy?: { condition?: string; max_attempts?: number } | undefined };
  logging?: { driver?: string };
  pid?: string;
  ipc?: string;
  uts?: string;
  privileged?: boolean;
  devices?: unknown[];
  use_api_socket?: boolean;
  provider?: unknown;
  profiles?: unknown;
  develop?: unknown;
};

export type NetworkModel = { name?: string; external?: boolean; ipam?: { config?: { subnet?: string }[] } };
export type VolumeModel = { name?: string; external?: boolean; driver?: string; driver_opts?: Record<string, string> };

export type ComposeModel = {
  name: string;
  services: Record<string, ServiceModel>;
  networks?: Record<string, NetworkModel>;
  volumes?: Record<string, VolumeModel>;
  secrets?: Record<string, { environment?: string }>;
  configs?: Record<string, { environment?: string }>;
};

/** Keeps the named services, and those that they require. */
export function withServices(model: ComposeModel, names: readonly string[]): ComposeModel {
  const wanted = new Set(names);
  for (const name of wanted)
    for (const [dependency, { required = true }] of Object.entries(model.services[name]?.depends_on ?? {}))
      if (required) wanted.add(dependency);
  const keep = <Value>(record: Record<string, Value> = {}): Record<string, Value> =>
    Object.fromEntries(Object.entries(record).filter(([name]) => wanted.has(name)));
  return {
    ...model,
    services: mapValues(keep(model.services), (service) => ({ ...service, depends_on: keep(service.depends_on) })),
  };
}

/** Compose resolves these variables only when it creates a container, so the model lacks their values. */
export const needsVariables = ({ secrets = {}, configs = {} }: ComposeModel): boolean =>
  [...Object.values(secrets), ...Object.values(configs)].some(({ environment }) => environment);

/** Compose prints `$` as `$$`, so that its output can be read again. */
export const readModel = (output: readonly string[]): ComposeModel =>
  configJson(output.map((line) => line.replaceAll('$$', '$'))) as ComposeModel;

/** Compose interpolates values, but not keys. */
export const modelText = (model: ComposeModel): string =>
  JSON.stringify(model, (_, value: unknown) => (typeof value === 'string' ? value.split('$').join('$$') : value), 2);

export const mapValues = <From, To>(
  record: Record<string, From>,
  map: (value: From, key: string) => To,
): Record<string, To> => Object.fromEntries(Object.entries(record).map(([key, value]) => [key, map(value, key)]));
