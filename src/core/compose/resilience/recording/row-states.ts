/** What a recording holds of the states of marked rows. This is a stored format. */
import { z } from 'zod';

export const rowStateFields = {
  /** The store keeps these entries for consumers. */
  isQueue: z.literal(true).exactOptional(),
  /** The writes whose rows have changed, grouped by the states that those now have. */
  states: z
    .array(z.object({ rows: z.array(z.record(z.string(), z.string())), serials: z.array(z.number()) }))
    .exactOptional(),
  /** The changes of state that were seen for the first time, each with the earliest write that made it. */
  transitions: z
    .array(
      z.object({
        field: z.string(),
        from: z.string(),
        to: z.string(),
        serial: z.number(),
        /** The row's state fields, if they stayed the same meanwhile. */
        beside: z.record(z.string(), z.string()).exactOptional(),
      }),
    )
    .exactOptional(),
};
