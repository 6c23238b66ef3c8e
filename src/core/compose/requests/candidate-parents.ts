/**
 * Finds the inbound requests of a service that could be the parent of one of its calls. Pure.
 *
 * On the service's clock, an inbound request lasts from `receivedMs` to `repliedMs`, and an outbound call from `sentMs`
 * to `returnedMs`. `NOISE_MS` is the tolerance for comparing them.
 */
import { NOISE_MS, type Call } from './call.ts';

/** An outbound call with several inbound requests that could be its parent. `candidates` is sorted by arrival. */
export type AmbiguousCall = { call: Call; candidates: readonly Call[] };
/** The most plausible parent of an ambiguous call, and whether another candidate fits nearly as well. */
export type InferredLink = { call: Call; parent: Call | null; hasCloseAlternative: boolean };

const w3cTraceOf = ({ trace, isW3cTrace }: Call): string | null => (isW3cTrace ? trace : null);

export class CandidateParents {
  /** The inbound requests, sorted by arrival. */
  readonly #requests: readonly Call[];
  readonly #requestsByTrace: ReadonlyMap<string | null, readonly Call[]>;
  /**
   * Index at which the search in `#requests` starts. Calls arrive in time order, and the requests before this index
   * have already ended, so they cannot be parents.
   */
  #firstUnfinished = 0;

  constructor(inbound: readonly Call[]) {
    this.#requests = inbound.toSorted((a, b) => a.receivedMs - b.receivedMs);
    this.#requestsByTrace = Map.groupBy(this.#requests, w3cTraceOf);
  }

  /**
   * The requests that were in flight for the whole call, except those that belong to another W3C trace. Calls must be
   * passed in order of start time.
   */
  inFlightDuring(call: Call): Call[] {
    const requests = this.#requests;
    const trace = w3cTraceOf(call);
    while ((requests[this.#firstUnfinished]?.repliedMs ?? Infinity) + NOISE_MS < call.sentMs)
      this.#firstUnfinished += 1;
    const candidates: Call[] = [];
    for (let index = this.#firstUnfinished; index < requests.length; index += 1) {
      const request = requests[index] as Call;
      if (request.receivedMs > call.sentMs + NOISE_MS) break;
      const isOfOtherTrace = trace !== null && (w3cTraceOf(request) ?? trace) !== trace;
      if (!isOfOtherTrace && request.repliedMs + NOISE_MS >= call.returnedMs) candidates.push(request);
    }
    return candidates;
  }

  /**
   * Returns the inbound requests that share the call's W3C trace id and arrived before the call began. If some of them
   * were still in flight then, returns only those.
   */
  earlierInSameTrace(call: Call): readonly Call[] {
    const trace = w3cTraceOf(call);
    const sameTrace = trace === null ? [] : (this.#requestsByTrace.get(trace) ?? []);
    const earlier = sameTrace.filter(({ receivedMs }) => receivedMs < call.sentMs);
    const inFlight = earlier.filter(({ repliedMs }) => repliedMs + NOISE_MS >= call.sentMs);
    return inFlight.length > 0 ? inFlight : earlier;
  }
}
