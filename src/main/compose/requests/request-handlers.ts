/** RPC handlers for tracing the open project: continuous sampling, and single requests. */
import type { HandlersOf } from '#contract/contract.ts';
import type { Projects } from '../project/projects.ts';
import type { LatencyService } from '../../shared/system/latency-service.ts';
import type { Journal } from '../../shared/store/journal.ts';
import { sampleTraces, type TracingContext } from './trace-sampler.ts';
import { traceOneRequest } from './trace-one-request.ts';

type Services = { projects: Projects; journal: Journal; latency: LatencyService };

export function requestHandlers({ projects, journal, latency }: Services): HandlersOf<'requests'> {
  const options = (): TracingContext => ({
    taps: projects.required().session.taps,
    getSnapshot: () => journal.snapshot(),
    keep: (trace) => latency.note(trace),
  });
  return {
    'requests.follow': (_, signal) => sampleTraces(options(), signal),
    'requests.send': async (request, context) =>
      traceOneRequest(options(), request, context?.signal ?? new AbortController().signal),
  };
}
