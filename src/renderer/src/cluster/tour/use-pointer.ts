/** Highlights the control with which the user can perform a tour step. */
import { useEffect } from 'react';
import { clusterStore } from '../../shared/stores/cluster-store.ts';
import { repeat } from '../../shared/stores/idle-store.ts';
import { datanodesToAdd, isReadyForRepair, type TourStep } from './tour-steps.ts';

const MARKER = 'data-pointed';
const POLL_MS = 300;

/**
 * CSS selectors for each step; the first that matches is highlighted. The step's control, marked with `data-tour`,
 * comes first, followed by the navigation that leads to it.
 */
const STEP_SELECTORS: Record<TourStep, (node: string | undefined) => string[]> = {
  spawn: () => ['[data-tour="spawn-worker"]', '[href="#/topology"]'],
  load: () => ['[data-tour="load-start"]', '[href="#/load"]'],
  kill: (node) => ['[data-tour="kill worker"]', ...nodeSelectors(node)],
  partition: (node) => ['[data-tour="cut-off datanode"]', '[data-tour="break datanode"]', ...nodeSelectors(node)],
  heal: () => ['[data-tour="heal-all"]'],
  repair(node) {
    const { snapshot } = clusterStore.getState();
    if (datanodesToAdd(snapshot, node) > 0) return ['[data-tour="spawn-datanode"]', '[href="#/topology"]'];
    return isReadyForRepair(snapshot, node) ? ['[data-tour="kill datanode"]', ...nodeSelectors(node)] : [];
  },
};

const nodeSelectors = (node: string | undefined): string[] => [
  ...(node === undefined ? [] : [`[data-walk="${CSS.escape(node)}"]`]),
  '[href="#/topology"]',
];

/** Highlights the step's control. `node` is the step's target; without a step, nothing is highlighted. */
export function useControlHighlight(step: TourStep | undefined, node: string | undefined): void {
  useEffect(() => {
    if (step === undefined) return undefined;
    const highlight = (): void => {
      const target = STEP_SELECTORS[step](node)
        .map((selector) => document.querySelector(selector))
        .find((element) => element !== null);
      for (const old of document.querySelectorAll(`[${MARKER}]`)) if (old !== target) old.removeAttribute(MARKER);
      target?.setAttribute(MARKER, '');
    };
    highlight();
    // Poll, because the control is mounted and unmounted as the page and the selection change.
    const stopPolling = repeat(highlight, POLL_MS);
    return () => {
      stopPolling();
      document.querySelector(`[${MARKER}]`)?.removeAttribute(MARKER);
    };
  }, [step, node]);
}
