/** Reads a project's Compose configuration to decide which images to rebuild and which services to start first. */
import { configJson } from '../../shared/services/tool-output.ts';

/** A service from `docker compose config --format json`. */
export type ServiceImage = {
  service: string;
  image: string | null;
  isBuilt: boolean;
  /** Its build context, which Compose has made absolute. */
  context?: string;
  /** Whether the service's `pull_policy` says to use an existing image instead of building one. */
  usesExistingImage: boolean;
  /** Published host ports, such as `8000/tcp`. */
  ports: string[];
  /** The services that this one depends on. */
  needs: { service: string; condition: string }[];
};

export type ComposeConfig = { name: string; services: ServiceImage[] };

type ServiceConfig = {
  image?: string;
  build?: { context?: string } | null;
  pull_policy?: string;
  ports?: { published?: string; protocol?: string }[];
  /** In Compose v1, this is a list of service names. */
  depends_on?: string[] | Record<string, Need>;
};
type Need = { condition?: string };

const STARTED = 'service_started';

/** Returns the services that conflict over host port `port`, or null if at most one service publishes it. */
export function portConflict({ services }: ComposeConfig, port: number): string[] | null {
  const owners = services.filter(({ ports }) => ports.some((entry) => Number.parseInt(entry) === port));
  return owners.length > 1 ? owners.map(({ service }) => service) : null;
}

/** Returns an error message if any of `containers` is missing from the project; otherwise null. */
export function missingServiceError({ name, services }: ComposeConfig, containers: readonly string[]): string | null {
  const serviceNames = services.map(({ service }) => service);
  // Replicas are named `<service>-<number>`.
  const missing = containers.find(
    (entry) => !serviceNames.includes(entry) && !serviceNames.includes(entry.replace(/-\d+$/, '')),
  );
  return missing === undefined ? null : `${name} has no service ${missing}; it has ${serviceNames.join(', ')}`;
}

export function readConfig(output: readonly string[]): ComposeConfig {
  const { name, services = {} } = configJson(output) as {
    name: string;
    services?: Record<string, ServiceConfig>;
  };
  const list = Object.entries(services).map(
    ([service, { image = null, build, pull_policy: policy, ports, depends_on: needs }]) => ({
      service,
      image,
      isBuilt: build !== undefined && build !== null,
      ...(build?.context && { context: build.context }),
      usesExistingImage: policy === 'missing' || policy === 'if_not_present' || policy === 'never',
      needs: needsIn(needs),
      ports: (ports ?? []).flatMap(({ published, protocol = 'tcp' }) =>
        published ? [`${published}/${protocol}`] : [],
      ),
    }),
  );
  return { name, services: list };
}

function needsIn(needs: ServiceConfig['depends_on'] = []): ServiceImage['needs'] {
  if (Array.isArray(needs)) return needs.map((service) => ({ service, condition: STARTED }));
  return Object.entries(needs).map(([service, { condition = STARTED }]) => ({ service, condition }));
}

/**
 * Splits a start in two, so that taps are attached to the services that are called as soon as they have started. With
 * other conditions, Compose already waits long enough. The second stage need not wait for anything of the first.
 */
export function startStages(services: readonly ServiceImage[]): [first: string[], second: string[]] {
  const all = services.flatMap(({ service: by, needs }) => needs.map((need) => ({ by, ...need })));
  const first = new Set(all.flatMap(({ service, condition }) => (condition === STARTED ? service : [])));
  const isMet = ({ service, condition }: (typeof all)[number]): boolean =>
    condition === STARTED ||
    all.some((one) => first.has(one.by) && one.service === service && one.condition === condition);
  for (const member of first)
    for (const need of all)
      if (need.by === member) first.add(need.service);
      else if (need.service === member && !isMet(need)) first.add(need.by);
  const names = services.map(({ service }) => service);
  return [names.filter((name) => first.has(name)), names.filter((name) => !first.has(name))];
}

/**
 * Returns the services to rebuild: those whose images Compose built locally, because `up` does not notice changed
 * sources. Pulled or loaded images are left alone.
 * @param built tags of the images that Compose built
 */
export function imagesToBuild(services: readonly ServiceImage[], built: ReadonlySet<string>): string[] {
  const isBuiltByCompose = (image: string) => built.has(image) || built.has(`${image}:latest`);
  return services
    .filter(
      ({ image, isBuilt, usesExistingImage }) =>
        isBuilt && !usesExistingImage && (image === null || isBuiltByCompose(image)),
    )
    .map(({ service }) => service);
}
