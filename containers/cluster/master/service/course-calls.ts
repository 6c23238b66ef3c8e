/** The master's endpoints that students' programs call, with "did you mean" matching for unknown paths. */
import type { ExternalStep } from '../../../shared/protocol/external.ts';

type StepId = Pick<ExternalStep, 'external' | 'step'>;
type CourseCall = StepId & {
  /** Method and path of the endpoint, such as `POST /submit-task`. */
  call: string;
  /** Port on which the course expects this endpoint. */
  port: number;
};

const MAIN_PORT = 5000;

/** The course's endpoints, keyed by their first path segment without punctuation. */
const CALLS: Record<string, CourseCall> = {
  registerslave: { external: 'webhook', step: 'register', call: 'POST /register-slave', port: 5000 },
  completetask: { external: 'webhook', step: 'result', call: 'POST /complete-task/<task_id>', port: 5000 },
  submittask: { external: 'calculator', step: 'submit', call: 'POST /submit-task', port: 5000 },
  tasks: { external: 'calculator', step: 'outcome', call: 'GET /tasks/<task_id>', port: 5000 },
  sendtask: { external: 'pulling', step: 'ask', call: 'POST /send_task', port: 8000 },
  result: { external: 'pulling', step: 'result', call: 'POST /result', port: 8000 },
  createtask: { external: 'pulling', step: 'order', call: 'POST /create_task/', port: 8001 },
  gettaskstodo: { external: 'pulling', step: 'handed-over', call: 'GET /get_tasks_to_do/', port: 8001 },
  sendcommand: { external: 'pulling', step: 'command', call: 'GET /send_command', port: 8000 },
};

/** Paths that browsers and tools request on their own. */
const AUTOMATIC_PATHS = /^\/(favicon|apple-touch-icon|robots\.txt|\.well-known|json\b|$)/;
/** Maximum edit distance to the intended call, as a fraction of the name's length. */
const DIFFERENCE_MAX = 0.4;

/**
 * Guesses which endpoint the client meant when it requested an unknown path. The result's `call` is null if no endpoint
 * is similar. Returns null for paths that browsers and tools request automatically, such as /favicon.ico.
 */
export function suggestCall(method: string, path: string): (StepId & { call: string | null }) | null {
  if (AUTOMATIC_PATHS.test(path)) return null;
  const names = path.split('/').map((segment) => segment.toLowerCase().replace(/[^a-z]/g, ''));
  const candidates = names
    .filter((name) => name !== '')
    .flatMap((name) =>
      Object.entries(CALLS).map(([callName, meant]) => {
        return { meant, difference: editDistance(name, callName) / Math.max(name.length, callName.length) };
      }),
    )
    .sort((a, b) => a.difference - b.difference);
  const [best] = candidates;
  if (best !== undefined && best.difference <= DIFFERENCE_MAX) {
    const { external, step, call, port } = best.meant;
    // If the method and path match exactly, the client must have used the wrong port, so name the right one. For the
    // master's main port, give no number: only the panel knows which host port it is published on.
    const isWrongPort = new RegExp(`^${call.replace(/<.*>/, '[^/]+')}$`).test(`${method} ${path}`);
    const where = port === MAIN_PORT ? "the master's own port" : `port ${port}`;
    return { external, step, call: isWrongPort ? `${call} at ${where}` : call };
  }
  return { external: 'calculator', step: 'submit', call: null };
}

/** Levenshtein distance. */
function editDistance(from: string, to: string): number {
  let row = Array.from({ length: to.length + 1 }, (_, at) => at);
  for (const [n, letter] of from.slice(0, 100).split('').entries()) {
    const next = [n + 1];
    for (const [at, other] of to.split('').entries())
      next.push(Math.min((next[at] ?? 0) + 1, (row[at + 1] ?? 0) + 1, (row[at] ?? 0) + (letter === other ? 0 : 1)));
    row = next;
  }
  return row.at(-1) ?? 0;
}
