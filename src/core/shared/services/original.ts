/** What the engine knows of a project that is to be copied. */
import type { Dependency } from './project.ts';

/** `source` is a volume's name or a path of the host; empty for an anonymous volume that does not exist yet. */
export type DataMount = {
  kind: 'volume' | 'folder';
  source: string;
  target: string;
  isWritable: boolean;
  subpath?: string | undefined;
};

export type Launch = { env: Record<string, string>; command: string[]; entrypoint: string[] };
/** Two builds of the same source have the same `layers`, but different labels and ids. */
export type ImageFacts = Launch & { id: string; layers: string };

/** A container's place in a network. `settings` are what the engine needs to connect it again. */
export type Endpoint = { network: string; address: string; settings: { Aliases: string[] } & Record<string, unknown> };

/** A program that was started in a running container. */
export type Exec = { command: string[]; user: string };

export type OriginalContainer = Launch & {
  id: string;
  name: string;
  service: string;
  isOneOff: boolean;
  /** A container that Docker is about to restart counts as running. */
  state: 'created' | 'running' | 'paused' | 'exited';
  isRemovedAtStop: boolean;
  graceMs: number;
  imageName: string;
  imageId: string;
  /** Set in the containerd image store, where a rebuild of the same layers changes the id but not this. */
  manifest?: string | undefined;
  hostname: string;
  healthTest: string[];
  /** How long after its start failed health checks do not count: its start period, or else the time before the first check. */
  healthGraceMs: number;
  mounts: DataMount[];
  tmpfs: string[];
  /** The ids of the commands that were started in it with `exec`, health checks among them. */
  execs: string[];
  /** `address` is the host's; empty if the port is published on all of them. */
  ports: { target: number; protocol: string; published: string; address: string; isRandom: boolean }[];
  addresses: string[];
  endpoints: Endpoint[];
  startedAt: string;
  dependsOn: Dependency[];
  /** The ids of the containers whose namespaces it shares. */
  joins: string[];
};

/** `subnets` are in CIDR notation. */
export type NetworkFacts = { name: string; subnets: string[] };

/** `users`: the running containers that can write to it. */
export type VolumeFacts = { name: string; isInMemory: boolean; users: { id: string; name: string }[] };
