/**
 * All error codes. By default, an error means that the operation did not take effect, so a retry is safe. With
 * `definite: false` the outcome is unknown, and only idempotent operations may be retried. `what` is the message and
 * `todo` the suggested next step. Placeholders in braces are filled from the error's details.
 */
import { KUBERNETES_ERRORS } from './kubernetes-errors.ts';
import { PANEL_ERRORS } from './panel-errors.ts';

/** Definition of an error code. */
type ErrorEntry = { status: number; definite?: boolean; what: string; todo: string };

const TABLE = {
  // Requests
  'bad-request': { status: 400, what: 'The request is not valid: {reason}.', todo: 'Fix the request and retry.' },
  'bad-json': { status: 400, what: 'The body is not valid JSON: {reason}.', todo: 'Send a JSON body.' },
  'bad-expression': {
    status: 400,
    what: 'This is not an expression: {reason}.',
    todo: 'Use digits, + - * / ( ) . and spaces only.',
  },
  'bad-key': { status: 400, what: 'The record key is not valid: {reason}.', todo: 'Use 1 to 512 bytes of UTF-8.' },
  'not-found': { status: 404, what: '{what} does not exist.', todo: 'Check its name.' },
  'unknown-path': { status: 404, what: '{path} does not exist.', todo: 'Use {instead}.' },
  'method-not-allowed': { status: 405, what: '{method} is not allowed here.', todo: 'Use {allow}.' },
  conflict: { status: 409, what: '{reason}.', todo: 'Use another id or name, or resolve the conflict.' },
  'unsupported-encoding': {
    status: 415,
    what: 'Content-Encoding {encoding} is not supported.',
    todo: 'Send the content without Content-Encoding.',
  },
  'precondition-failed': {
    status: 412,
    what: 'The record is at version {version}.',
    todo: 'Read it again and retry with its ETag.',
  },
  'too-large': { status: 413, what: 'The body exceeds {limit} bytes.', todo: 'Send a smaller body.' },
  unprocessable: {
    status: 422,
    what: 'The body does not have the expected shape: {reason}.',
    todo: 'See /docs for the schema.',
  },
  'too-many': { status: 429, what: '{what} is full ({limit}).', todo: 'Try again in {retryAfterS} s.' },
  internal: { status: 500, definite: false, what: 'Internal error: {reason}.', todo: 'Check the logs of {node}.' },
  // External programs
  'already-registered': {
    status: 400,
    what: 'The worker at {url} is registered already, as {slave_id}.',
    todo: 'Use that id, or stop the worker and wait until its registration expires.',
  },
  'external-unhealthy': {
    status: 503,
    what: 'GET {url}/health did not answer 200: {reason}.',
    todo: 'Start the worker first, on an address that the cluster can reach. GET /health must return 200.',
  },
  'external-refused': {
    status: 500,
    what: 'POST {url}/register-slave-api/{slave_id} did not answer 200: {reason}.',
    todo: 'The worker must accept its id at POST /register-slave-api/<id> and return 200.',
  },
  // Cluster roles
  unauthorized: {
    status: 401,
    what: 'The cluster secret is missing or wrong.',
    todo: 'Only Orrery and the nodes of this cluster may call this endpoint.',
  },
  starting: { status: 503, what: '{node} is still starting.', todo: 'Try again in a moment.' },
  overloaded: { status: 503, what: 'The workers are overloaded: {reason}.', todo: 'Try again in {retryAfterS} s.' },
  'worker-lost': {
    status: 502,
    definite: false,
    what: '{worker} was lost while it had the task, and it is not tried again: {reason}.',
    todo: 'Retry only if the task is idempotent or has an id that you assigned.',
  },
  'no-worker': { status: 503, what: 'No worker is ready.', todo: 'Spawn a worker, or queue the task.' },
  'no-primary': {
    status: 503,
    what: 'No primary is available for this record.',
    todo: 'Wait for the next view, or add a datanode.',
  },
  'views-lost': {
    status: 503,
    what: 'The headnode lost its disk and is waiting for block reports from {nodes}.',
    todo: 'Start those datanodes; if they are permanently lost, POST /control/unsafe-recovery.',
  },
  'record-corrupt': {
    status: 500,
    what: 'The only replica of {key} fails its checksum on {node}.',
    todo: 'Write the record again, or restore a datanode that has a healthy replica.',
  },
  'too-few-replicas': {
    status: 503,
    what: 'Not enough replicas: a write needs {need} datanodes, and the view has {have}.',
    todo: 'Spawn or respawn a datanode.',
  },
  'outcome-unknown': {
    status: 503,
    definite: false,
    what: 'No response arrived. The request may or may not have taken effect.',
    todo: 'Check the result before you retry.',
  },
  'deadline-exceeded': {
    status: 504,
    definite: false,
    what: 'No result within {ms} ms.',
    todo: 'Look up the task by its id.',
  },
  unreachable: { status: 503, what: '{peer} cannot be reached; nothing was sent.', todo: 'Try again in a moment.' },
  'clock-ahead': { status: 400, what: 'The clock of {node} is {aheadMs} ms ahead.', todo: 'Set its clock.' },
  'protocol-mismatch': {
    status: 426,
    what: 'Peer speaks protocol {theirs}, this node speaks {ours}.',
    todo: 'Use the same build of Orrery on every node.',
  },
  'wrong-cluster': {
    status: 403,
    what: 'Peer belongs to cluster {theirs}, not {ours}.',
    todo: 'Check its configuration.',
  },
  'bad-config': {
    status: 500,
    what: 'The configuration is not valid: {reason}.',
    todo: 'Fix the environment variable.',
  },
  'disk-full': {
    status: 507,
    what: 'The disk of {node} is full.',
    todo: 'Delete records or free some space; nothing acknowledged was lost.',
  },
  'store-full': { status: 507, what: '{node} has reached its memory limit.', todo: 'Delete records.' },
  'log-corrupt': {
    status: 500,
    what: 'The log of {node} is corrupt at {where}.',
    todo: 'Restore the volume, or remove the node and let it be repaired.',
  },
  'last-copies': {
    status: 503,
    what: 'The volume of {node} is corrupt, and some of its records have no other available replica: {reason}',
    todo: 'Nothing was changed. Start the other datanodes, or restore the volume.',
  },
  'format-unknown': {
    status: 500,
    what: '{what} has format version {version}; this release reads versions up to {newest}.',
    todo: 'Open it with the release that wrote it, or a later one. Nothing was changed.',
  },
  ...PANEL_ERRORS,
  ...KUBERNETES_ERRORS,
} satisfies Record<string, ErrorEntry>;

export type ErrorCode = keyof typeof TABLE;
export const ERRORS: Record<ErrorCode, ErrorEntry> = TABLE;
