/** Counts this window's writes of records. */
import { useStore } from 'zustand';
import { createStore } from 'zustand/vanilla';

export const requestsStore = createStore(() => ({ recordsVersion: 0 }));

export const useRecordsVersion = (): number => useStore(requestsStore, (state) => state.recordsVersion);
