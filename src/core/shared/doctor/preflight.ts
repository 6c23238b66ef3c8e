/** Chooses the default cluster size for a machine. */

export type Machine = { cpus: number; memoryBytes: number };
export type SuggestedSize = {
  workers: number;
  datanodes: number;
  /** Whether the suggestion was reduced from the default because the machine is small. */
  small: boolean;
};

export const NODES_MAX = { worker: 500, datanode: 100 };

/** One more datanode than the replication factor, so that there is a target for re-replication when one dies. */
export const DEFAULT_NODES = { workers: 3, datanodes: 4 };
/** The size for small machines: the smallest in which every record has its three replicas. */
const SMALL = { workers: 1, datanodes: 3 };
/**
 * Memory needed for the default cluster size. Nine idle nodes use about 200 MB; the rest is for the image build, load
 * tests and the engine. The limit is below 2 GB so that a 2 GB virtual machine, which reports slightly less, still
 * qualifies.
 */
const MEMORY_BYTES_MIN = 1.5 * 1_073_741_824;

/**
 * Returns the default cluster size if the engine has enough memory, and a small one otherwise. The CPU count is
 * ignored, because idle nodes need almost no CPU.
 */
export function suggestSize({ memoryBytes }: Machine): SuggestedSize {
  const small = memoryBytes < MEMORY_BYTES_MIN;
  return { ...(small ? SMALL : DEFAULT_NODES), small };
}
