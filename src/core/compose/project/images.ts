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
  /** The services that this one depends on with the condition `service_started`. */
  needs: string[];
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

/**
 * Returns the dependencies with the condition `service_started`. Orrery starts them first, so that packet capture is
 * attached before they are called. With the other conditions (healthy, completed), Compose already waits long enough.
 */
function needsIn(needs: ServiceConfig['depends_on'] = []): string[] {
  if (Array.isArray(needs)) return needs;
  return Object.entries(needs).flatMap(([service, { condition }]) =>
    condition === 'service_healthy' || condition === 'service_completed_successfully' ? [] : service,
  );
}

/** Returns the dependencies to start first, so that packet capture is attached before other services call them. */
export function neededFirst(services: readonly ServiceImage[]): string[] {
  const needed = new Set(services.flatMap(({ needs }) => needs));
  return services.flatMap(({ service }) => (needed.has(service) ? service : []));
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
