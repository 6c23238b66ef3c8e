/** Guarantees as they are written in a scenario: what must stay true of a service while faults are injected. */
import { z } from 'zod';
import { duration, numberOrText } from '../input/value-schemas.ts';
import { parseRate } from '../input/parse-values.ts';
import { requestProblem, targetProblem } from './validate-requests.ts';

const statuses = (meaning: string) => z.array(numberOrText(z.int().min(100).max(599))).describe(meaning);

const requestSchema = z.strictObject({
  request: z
    .string()
    .min(1)
    .describe(
      'Method and path, a Redis command, an SQL statement, or a MongoDB command as JSON. `{key}` and `{value}` are filled in; `{key:base64}` is encoded.',
    ),
  headers: z.record(z.string(), z.string()).optional().describe('Content-Type is application/json for a JSON body.'),
  body: z.string().optional().describe('`{key}` and `{value}` are filled in, as in the path.'),
  done: statuses('Statuses that acknowledge the request. Default: 200 to 299.').optional(),
  refused: statuses('Statuses that mean the request had no effect. Default: 400 to 499.').optional(),
});

const readSchema = requestSchema.extend({
  value: z
    .string()
    .optional()
    .describe('Where the value is in a JSON response, like `data.0.name` or `items.*.id`. Default: the whole body.'),
  encoding: z.enum(['base64']).optional().describe('How the value is encoded.'),
});

const name = z.string().min(1).describe('What is guaranteed, in your words.');
const target = z
  .union([z.string().min(1), z.array(z.string().min(1)).min(1)])
  .describe(
    'A service with its port, like `api:8080`, a URL, or a role in a replicated store, like `redis://leader`. With several, each client is pinned to one.',
  );
const keys = numberOrText(z.int().min(1).max(100)).describe('Number of keys in use at the same time.');
const workloadFields = {
  clients: numberOrText(z.int().min(1).max(50)).default(5).describe('Number of concurrent clients.'),
  keys: keys.default(5),
  rate: numberOrText(z.number().positive().max(1_000), parseRate)
    .default(50)
    .describe('Requests per second, of all clients together.'),
  timeout: duration('After this time without a response, the outcome of a request is unknown.').prefault('2s'),
};
const setup = z
  .union([z.string().min(1), z.array(z.string().min(1)).max(20)])
  .optional()
  .describe(
    'Requests that are sent to the first target before the clients start, like `CREATE TABLE IF NOT EXISTS …`.',
  );
const common = { name, target, setup, ...workloadFields };
/** Fields shared by the guarantees of the built-in cluster, whose targets are `master` and `headnode`. */
const builtInFields = { name, target: target.default(['master', 'headnode']), ...workloadFields };

const within = duration('How long something added may take to appear.').prefault('0s');

const kinds = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.literal('register'), ...common, write: requestSchema, read: readSchema }),
  z.strictObject({
    kind: z.literal('set'),
    ...common,
    add: requestSchema,
    read: readSchema.describe('Its value is a list.'),
    within,
  }),
  z.strictObject({ kind: z.literal('counter'), ...common, increment: requestSchema, read: readSchema }),
  z.strictObject({ kind: z.literal('queue'), ...common, add: requestSchema, take: readSchema, within }),
  z.strictObject({ kind: z.literal('orrery-store'), ...builtInFields }),
  // The master evicts old finished tasks. With only 2 keys, each key gets all its tasks quickly, and so is verified
  // before they are evicted.
  z.strictObject({
    kind: z.literal('orrery-queue'),
    ...builtInFields,
    target: target.default('master'),
    keys: keys.default(2),
  }),
]);

export const guaranteeSchema = kinds.superRefine((guarantee, context) => {
  const report = (path: string[], message: string | null): void => {
    if (message !== null) context.addIssue({ code: 'custom', path, message });
  };
  const targets = [guarantee.target].flat();
  report(['target'], targetProblem(targets));
  for (const request of setupRequestsOf(guarantee)) report(['setup'], requestProblem(targets, request));
  for (const [key, field] of Object.entries(guarantee))
    if (typeof field === 'object' && 'request' in field)
      report([key, 'request'], requestProblem(targets, field.request));
});

export const setupRequestsOf = (guarantee: z.output<typeof kinds>): string[] =>
  'setup' in guarantee ? [guarantee.setup ?? []].flat() : [];

export type Guarantee = z.output<typeof guaranteeSchema>;
export type RequestDescription = z.output<typeof requestSchema> & Partial<z.output<typeof readSchema>>;
