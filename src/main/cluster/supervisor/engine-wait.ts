/** Shows the `waking` progress step while any caller waits for an engine that is not responding yet. */
import type { ProgressState } from '#contract/contract.ts';
import type { Latest } from '../../shared/latest.ts';

export function createEngineWait(progress: Latest<ProgressState>) {
  let waiterCount = 0;
  let previousProgress: ProgressState = null;
  // `find` locates the engine and calls `onWaiting` if it has to wait. The first caller that waits sets the progress to
  // `waking`. The last one to finish restores the previous progress.
  return async <T>(find: (onWaiting: () => void) => Promise<T>): Promise<T> => {
    let isWaiting = false;
    const onWaiting = () => {
      isWaiting = true;
      waiterCount += 1;
      if (waiterCount > 1) return;
      previousProgress = progress.value;
      progress.set({ step: 'waking', done: 0, total: null });
    };
    try {
      return await find(onWaiting);
    } finally {
      if (isWaiting) waiterCount -= 1;
      if (isWaiting && waiterCount === 0 && progress.value?.step === 'waking') progress.set(previousProgress);
    }
  };
}
