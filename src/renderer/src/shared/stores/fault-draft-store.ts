/** Parameters that the user has set in the inspector for the next fault to inject. */
import { useStore } from 'zustand';
import { createStore } from 'zustand/vanilla';
import type { LinkValues } from '#protocol/message-effects.ts';

export type FaultDraft = {
  forMs: number;
  link: LinkValues;
  bothWays: boolean;
  diskMs: number;
};

export const draftStore = createStore<FaultDraft>(() => ({
  forMs: 30_000,
  link: {},
  bothWays: true,
  diskMs: 0,
}));

export const draftFault = (change: Partial<FaultDraft>): void => draftStore.setState(change);
export const useFaultDraft = (): FaultDraft => useStore(draftStore);
