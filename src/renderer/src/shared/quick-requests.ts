/** The calculator form and the record form: their inputs, and the latest request that each has sent. */
import { useStore } from 'zustand';
import { createStore } from 'zustand/vanilla';
import { toOrreryError, type OrreryError } from '#protocol/errors.ts';
import type { RecordRead } from '#contract/contract.ts';
import type { UserRequest } from '#core/shared/state/journal.ts';
import type { Monitor } from '#core/shared/state/node-names.ts';
import { getClient } from './bridge.ts';
import { untilSnapshot } from './stores/cluster-store.ts';

const RETRY_MS = 1_000;

const nullIfDown = (error: unknown): Promise<null> =>
  toOrreryError(error).code === 'node-down' ? Promise.resolve(null) : Promise.reject(error);

export type RequestState<T> =
  | { state: 'idle' }
  | { state: 'busy' }
  | { state: 'waiting'; monitor: Monitor }
  | { state: 'answered'; response: T }
  | { state: 'failed'; error: OrreryError };

const IDLE = { state: 'idle' } as const;

/** A form whose request state always belongs to its present input: an edit withdraws the request. */
function createForm<Input extends object, Response extends UserRequest>(monitor: Monitor, initial: Input) {
  const store = createStore<{ input: Input; request: RequestState<Response> }>(() => ({
    input: initial,
    request: IDLE,
  }));
  let latest = new AbortController();

  function edit(change: Partial<Input> = {}): void {
    latest.abort();
    store.setState(({ input }) => ({ input: { ...input, ...change }, request: IDLE }));
  }

  async function send(call: (input: Input) => Promise<Response>): Promise<void> {
    latest.abort();
    latest = new AbortController();
    const { signal } = latest;
    const show = (request: RequestState<Response>): void => {
      if (!signal.aborted) store.setState({ request });
    };
    try {
      while (!signal.aborted) {
        show({ state: 'busy' });
        const response = await call(store.getState().input).catch(nullIfDown);
        // `starting` means that the request had no effect, so sending it again is safe.
        if (response !== null && response.code !== 'starting') return show({ state: 'answered', response });
        show({ state: 'waiting', monitor });
        await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
        await untilSnapshot(({ monitors }) => monitors[monitor], signal);
      }
    } catch (error) {
      show({ state: 'failed', error: toOrreryError(error, 'Orrery') });
    }
  }

  return { store, edit, send };
}

/** `record` is undefined after a put, and null after a get that found nothing. */
export type RecordResponse = UserRequest & { record?: RecordRead | null };

const calculator = createForm<{ expression: string }, UserRequest>('master', { expression: '4 * (2 + 3)' });
const record = createForm<{ key: string; value: string }, RecordResponse>('headnode', {
  key: 'greeting',
  value: 'hello',
});

export const useCalculator = () => useStore(calculator.store);
export const editCalculation = calculator.edit;
export const calculate = (): Promise<void> => calculator.send((input) => getClient().call('tasks.calculate', input));

export const useRecordForm = () => useStore(record.store);
export const editRecord = record.edit;
export const putRecord = (): Promise<void> => record.send((input) => getClient().call('records.put', input));
export const getRecord = (): Promise<void> => record.send(({ key }) => getClient().call('records.get', { key }));

/** Withdraws both requests, so that neither reaches, or is shown for, another cluster. */
export function resetRequests(): void {
  calculator.edit();
  record.edit();
}
