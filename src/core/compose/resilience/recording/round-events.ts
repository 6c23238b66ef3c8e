/** What a recording keeps of the fault `twice`. */
import { z } from 'zod';

/** The next `write` events of this request are one round. */
export const roundFields = {
  own: z.number(),
  /** Two copies with one mark, `in-turn` or at once (`same`); two with `different` marks at once; or a `single` one. */
  kind: z.enum(['in-turn', 'same', 'different', 'single']),
  /** Set if a header identifies the request: an idempotency key, a delivery id or a signature. */
  hasKey: z.literal(true).exactOptional(),
};
