/** The writes that the user names with `--request`, which a sandbox tests beside the learned ones. */
import { HOST } from '#core/compose/resilience/edge.ts';
import { message } from '#core/compose/resilience/message.ts';
import { markOf } from '#core/compose/resilience/recording/marks.ts';
import type { HttpResponse } from '#core/compose/resilience/recording/response-classifier.ts';
import type { Captured, Noted } from '#core/compose/workload/learned-requests.ts';
import { isMarked, isWrite, withMark } from '#core/compose/workload/marked-request.ts';
import { toByteString } from '#core/compose/workload/shell-words.ts';
import { splitAddress } from '#core/shared/input/request-spec.ts';
import { matchesWrite } from '#core/compose/workload/write-pattern.ts';
import { ProjectRequest } from '../resilience/project-request.ts';
import type { ResilienceOptions } from '../resilience/run-resilience.ts';
import { readRequestsOf } from '../resilience/synthetic-traffic.ts';
import type { Journey, Step } from '#core/compose/sandbox/journey/journey.ts';
import { contentOf, type LearnedWrite } from '#core/compose/sandbox/journey/learned-writes.ts';
import { chosenBy, type Choice } from '#core/compose/sandbox/journey/write-choice.ts';

function isNamed(pattern: string, label: string): boolean {
  const [, method = '', host = '', target = ''] = /^(\S+) ([^/]*)(.*)$/.exec(label) ?? [];
  return matchesWrite(pattern, { method, hosts: [host], target, names: [] });
}

const isSameRequest = (a: Captured, b: Captured): boolean =>
  a.method === b.method && a.port === b.port && contentOf(a) === contentOf(b);

/** The exchange as a capture would have it. `order` stands for its time. */
function capturedOf({ spec, target }: ProjectRequest, response: HttpResponse, order: number): Captured {
  const { path, query } = splitAddress(spec.address);
  return {
    node: target.service ?? HOST,
    port: target.port,
    method: spec.method,
    target: toByteString((path || '/') + query),
    headers: Object.entries(spec.headers).map(([name, value]) => [name, toByteString(String(value))]),
    body: Buffer.from(spec.body ?? '', spec.bodyEncoding ?? 'utf8').toString('latin1'),
    status: response.status,
    contentType: String(response.headers['content-type'] ?? ''),
    location: String(response.headers['location'] ?? ''),
    response,
    startUs: order,
    endUs: order,
  };
}

/**
 * Sends each once, in the given order, so that one can prepare the next. A request
 * that is also among the `learned` ones is not tested again.
 */
export async function namedWrites(
  { client, requests, signal }: ResilienceOptions,
  choice: Choice,
  journey: Journey,
  learned: readonly LearnedWrite[],
): Promise<LearnedWrite[]> {
  const { nodes } = await client.call('cluster.picture', undefined);
  const writes: LearnedWrite[] = [];
  const named = readRequestsOf(requests, nodes);
  const history = new Map<Noted, Pick<Step, 'state' | 'appended' | 'changed'>>();
  for (const [index, { spec, target, label }] of named.filter((request) => isWrite(request.spec)).entries()) {
    const number = index + 1;
    const request = new ProjectRequest(withMark(spec, markOf('zqsand', number)), target, nodes);
    const { response, ...step } = await journey.run(JSON.stringify(request.spec), () =>
      request.fetch(request.spec, nodes, { signal }),
    );
    const { patterns, reason } = chosenBy({ ...choice, isNamed }, label);
    const isServed = response !== null && response.status < 400;
    const noted = isServed
      ? ({ label, kind: 'write', captured: capturedOf(request, response, number) } as const)
      : null;
    if (noted) history.set(noted, step);
    const isLearned = ({ template, reason: untested }: LearnedWrite): boolean =>
      noted !== null &&
      template !== null &&
      untested === null &&
      isSameRequest(template.noted.captured, noted.captured);
    if (learned.some(isLearned)) continue;
    writes.push({
      ...step,
      ...(noted && { named: { noted, history } }),
      label: [...learned, ...writes].some((write) => write.label === label) ? `${label} (${number})` : label,
      original: isServed ? { request, response } : null,
      template: null,
      *freshCopies() {
        const prepare = async (mark: string) => ({ request: new ProjectRequest(withMark(spec, mark), target, nodes) });
        if (isMarked(spec)) yield { state: step.state, steps: [], prepare };
      },
      reads: () => named.filter((namedRequest) => !isWrite(namedRequest.spec)),
      patterns,
      hasIdentity: Object.keys(spec.headers).some((name) => /idempotency/i.test(name)),
      reason:
        reason ??
        (isServed ? null : message('resilience.write.untested.failed', { status: response?.status ?? 'none' })),
    });
  }
  return writes;
}
