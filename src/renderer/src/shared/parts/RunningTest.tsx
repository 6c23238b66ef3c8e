/** Top bar item that names the test in progress, on every page, and the one button that stops it. */
import { Button, type ButtonProps } from '@mantine/core';
import { useLayoutEffect } from 'react';
import { useStore } from 'zustand';
import { createStore } from 'zustand/vanilla';
import type { ItemOf } from '#contract/contract.ts';
import { isOver } from '#core/shared/load/load-run.ts';
import { callPanel } from '../actions.ts';
import { fireAndForget } from '../event-handlers.ts';
import { t } from '../messages/i18n.ts';
import { addFeed, keepReading } from '../stores/feeds.ts';

/** The first that runs is shown, because a scenario and a sweep run load tests of their own. */
const TESTS = ['scenarios', 'failover', 'resilience', 'sweep', 'load'] as const;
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
follow('sweep', (state) => state !== null && state.phase !== 'over');
follow('load', ({ head }) => head !== null && !isOver(head.state));

export const useRunningTest = (): Test | undefined =>
  useStore(runningStore, (running) => TESTS.find((test) => running[test]));

const stop = (test: Test) => () => fireAndForget(callPanel(`${test}.stop`, undefined));

/** The tests whose page shows a stop button, once for each button. */
const onPageStore = createStore<readonly Test[]>(() => []);

/** The stop button on a test's own page. While it is shown, the top bar has none. */
export function StopTest({ test, ...props }: ButtonProps & { test: Test }) {
  useLayoutEffect(() => {
    onPageStore.setState((tests) => [...tests, test], true);
    return () => onPageStore.setState((tests) => tests.toSpliced(tests.indexOf(test), 1), true);
  }, [test]);
  return (
    <Button {...props} onClick={stop(test)}>
      {t('load.stop')}
    </Button>
  );
}

export function RunningTest() {
  const test = useRunningTest();
  const onPage = useStore(onPageStore);
  if (test === undefined) return null;
  return (
    <div className="row" role="group" aria-labelledby="running-test" data-testid="running" data-shrinks>
      <span id="running-test" className="dotted" data-tone="asked">
        {t(`bar.running.${test}`)}
      </span>
      {!onPage.includes(test) && <Button onClick={stop(test)}>{t('bar.interrupt')}</Button>}
    </div>
  );
}
