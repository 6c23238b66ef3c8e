/** The schema of the requests that the window passes to a resilience run. */
import { z } from 'zod';
import { requestBody } from '../../shared/load/plan-schema.ts';
import { REQUEST_LIMITS } from '../../shared/input/request-spec.ts';

const headerValue = z.string().max(REQUEST_LIMITS.headerLength);

const requestSpec = z.strictObject({
  method: z.string().regex(/^[A-Z-]{1,20}$/),
  address: z.string().min(1).max(REQUEST_LIMITS.addressLength),
  headers: z.record(z.string().max(200), z.union([headerValue, z.array(headerValue).max(100)])),
  ...requestBody,
  source: z.enum(['line', 'curl', 'har']),
});

/** Each entry is a parsed request, or text for `parseRequests`. */
export const requestInputs = z
  .array(z.union([z.string().min(1).max(1_048_576), requestSpec]))
  .max(REQUEST_LIMITS.count + REQUEST_LIMITS.harCandidates);
