/** What a recording keeps of the services' logs: where and when something unusual was logged, and never its text. */
import { z } from 'zod';

/** Entries that differ only in their numbers and ids share a pattern. */
const pattern = z.object({
  id: z.number(),
  level: z.enum(['info', 'warning', 'error']),
  hasTrace: z.literal(true).exactOptional(),
  /** It says that the service is stopping. */
  isShutdown: z.literal(true).exactOptional(),
  source: z.string().exactOptional(),
  library: z.string().exactOptional(),
  code: z.string().exactOptional(),
});
export type LogPattern = z.infer<typeof pattern>;

/** A service's first such event says that its log is being read. */
export const loggedFields = {
  service: z.string(),
  /** Those that no earlier event had. */
  patterns: z.array(pattern),
  /** Each is a pattern's id and a time. */
  entries: z.array(z.tuple([z.number(), z.number()])),
  /** Set if lines are skipped from now until the next event without it, because they are too many or cannot be read. */
  isSkipping: z.literal(true).exactOptional(),
};
