/** State of the latest request sent from the calculator form and from the record form. */
import { useStore } from 'zustand';
import { createStore } from 'zustand/vanilla';
import type { OrreryError } from '#protocol/errors.ts';
import type { RecordRead } from '#contract/contract.ts';
import type { UserRequest } from '#core/shared/state/journal.ts';

export type RequestState<T> =
  | { state: 'idle' }
  | { state: 'busy' }
  | { state: 'answered'; response: T }
  | { state: 'failed'; error: OrreryError };

export type RequestsState = {
  calculation: RequestState<UserRequest>;
  /** The response's `record` is undefined after a put, and null after a get that found nothing. */
  record: RequestState<UserRequest & { record?: RecordRead | null }>;
  /** Incremented whenever this window may have modified a record. The record lists then reload. */
  recordsVersion: number;
};

const IDLE = { state: 'idle' } as const;

export const requestsStore = createStore<RequestsState>(() => ({
  calculation: IDLE,
  record: IDLE,
  recordsVersion: 0,
}));

export const resetRequests = (): void => requestsStore.setState({ calculation: IDLE, record: IDLE });

export const useCalculation = (): RequestState<UserRequest> => useStore(requestsStore, (state) => state.calculation);
export const useRecordRequest = (): RequestsState['record'] => useStore(requestsStore, (state) => state.record);
export const useRecordsVersion = (): number => useStore(requestsStore, (state) => state.recordsVersion);
