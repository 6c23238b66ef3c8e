/** Top bar item that names the test in progress, on every page, and stops it. */
import { Button } from '@mantine/core';
import { useStore } from 'zustand';
import { createStore } from 'zustand/vanilla';
import type { ItemOf } from '#contract/contract.ts';
import { isOver } from '#core/load/load-run.ts';
import { callPanel } from '../actions.ts';
import { fireAndForget } from '../event-handlers.ts';
import { t } from '../messages/i18n.ts';
import { addFeed, keepReading } from '../stores/feeds.ts';

/** The first that runs is shown, because a scenario runs a load test of its own. */
const TESTS = ['scenarios', 'failover', 'resilience', 'load'] as const;
type Test = (typeof TESTS)[number];

const runningStore = createStore<Partial<Record<Test, boolean>>>(() => ({}));

function follow<T extends Test>(test: T, isRunning: (state: ItemOf<`${T}.follow`>) => boolean): void {
  addFeed((client, signal) => {
    const show = (running: boolean): void => runningStore.setState({ [test]: running });
    // A recording sends no state that would replace the live one.
    show(false);
    const method = `${test}.follow` as const;
    return keepReading<`${Test}.follow`>(
      client,
      method,
      () => undefined,
      (state) => show(isRunning(state as ItemOf<typeof method>)),
      signal,
    );
  });
}

follow('scenarios', (state) => state !== null && state.phase !== 'over');
follow('failover', (state) => state !== null && state.progress !== null);
follow('resilience', (state) => state !== null && state.progress !== null);
follow('load', ({ head }) => head !== null && !isOver(head.state));

export const useRunningTest = (): Test | undefined =>
  useStore(runningStore, (running) => TESTS.find((test) => running[test]));

export function RunningTest() {
  const test = useRunningTest();
  if (test === undefined) return null;
  const stop = (): void => fireAndForget(callPanel(`${test}.stop`, undefined));
  return (
    <div className="row" role="group" aria-labelledby="running-test" data-testid="running">
      <span id="running-test" className="dotted" data-tone="asked">
        {t(`bar.running.${test}`)}
      </span>
      <Button onClick={stop}>{t('bar.interrupt')}</Button>
    </div>
  );
}
