/** The writes that the user names with `--request`, which a sandbox tests beside the learned ones. */
import { message } from '#core/compose/resilience/message.ts';
import { markOf } from '#core/compose/resilience/recording/marks.ts';
import { isMarked, isWrite, withMark } from '#core/compose/workload/marked-request.ts';
import { matchesWrite } from '#core/compose/workload/write-pattern.ts';
import { ProjectRequest } from '../../resilience/project-request.ts';
import type { ResilienceOptions } from '../../resilience/run-resilience.ts';
import { readRequestsOf } from '../../resilience/synthetic-traffic.ts';
import type { Journey } from './journey.ts';
import type { LearnedWrite } from './learned-writes.ts';

function isNamed(pattern: string, label: string): boolean {
  const [, method = '', host = '', target = ''] = /^(\S+) ([^/]*)(.*)$/.exec(label) ?? [];
  return matchesWrite(pattern, { method, hosts: [host], target, names: [] });
}

/** Sends each once, in the given order, so that one can prepare the next. `allPatterns` narrow the choice. */
export async function namedWrites(
  { client, requests, signal }: ResilienceOptions,
  allPatterns: readonly string[],
  journey: Journey,
): Promise<LearnedWrite[]> {
  const { nodes } = await client.call('cluster.picture', undefined);
  const writes: LearnedWrite[] = [];
  const named = readRequestsOf(requests, nodes);
  for (const { spec, target, label } of named.filter((one) => isWrite(one.spec))) {
    const number = writes.length + 1;
    const request = new ProjectRequest(withMark(spec, markOf('zqsand', number)), target, nodes);
    const { response, ...step } = await journey.run(JSON.stringify(request.spec), () =>
      request.fetch(request.spec, nodes, { signal }),
    );
    const patterns = allPatterns.filter((pattern) => isNamed(pattern, label));
    const isServed = response !== null && response.status < 400;
    const reason = allPatterns.length > 0 && patterns.length === 0 ? 'excluded' : !isServed && 'failed';
    writes.push({
      ...step,
      label: writes.some((one) => one.label === label) ? `${label} (${number})` : label,
      original: isServed ? { request, response } : null,
      template: null,
      *freshCopies() {
        const prepare = async (mark: string) => ({ request: new ProjectRequest(withMark(spec, mark), target, nodes) });
        if (isMarked(spec)) yield { state: step.state, steps: [], prepare };
      },
      reads: () => named.filter((one) => !isWrite(one.spec)),
      patterns,
      hasIdentity: Object.keys(spec.headers).some((name) => /idempotency/i.test(name)),
      reason: reason ? message(`resilience.write.untested.${reason}`, { status: response?.status ?? 'none' }) : null,
    });
  }
  return writes;
}
