/** What a recording keeps of the responses to the user's requests: the result of reading each body, and never the body. */
import { z } from 'zod';

const flag = z.literal(true).exactOptional();

export const responseFields = {
  /** The `trace` of its call. */
  trace: z.number().exactOptional(),
  /** The status is a success, but the body says that it failed, or lacks the expected text. */
  isFailed: flag,
  /** A success whose body has other fields than normal. */
  isUnusual: flag,
  /** It failed because the server has forgotten its persisted query. */
  isForgotten: flag,
  /** Rejected by a rate limit, which is evidence of nothing. */
  isThrottled: flag,
};

/** A read has got a whole response. */
export const readFields = {
  own: z.number(),
  startMs: z.number(),
  status: z.number(),
  ...responseFields,
  /** Equal bodies have equal numbers. Missing for one that could be any request's, such as `[]`. */
  body: z.number().exactOptional(),
};

/** From now on, the user's requests are sent at least `gapMs` apart. */
export const pacedFields = {
  gapMs: z.number(),
  /** Only in recordings of earlier releases: the least time between two copies of a write; 0 ends that. */
  writeIntervalMs: z.number().exactOptional(),
  /** Set if a rate limit is the cause. No request is sent before `untilMs`, and none at all once `isUsedUp`. */
  limit: z.object({ request: z.string(), untilMs: z.number(), isUsedUp: flag }).exactOptional(),
};
export type Pace = z.infer<z.ZodObject<typeof pacedFields>>;
