/** Top bar button that shows whether the demo traffic is running, and pauses or starts it. */
import { Button } from '@mantine/core';
import { IconPlayerPause, IconPlayerPlay } from 'virtual:icons';
import { useEffect } from 'react';
import { useStore } from 'zustand';
import { createStore } from 'zustand/vanilla';
import { DEMO_RATES, type DemoTrafficState } from '#core/shared/load/demo-traffic.ts';
import { callPanel } from '../../shared/actions.ts';
import { fireAndForget } from '../../shared/event-handlers.ts';
import { t } from '../../shared/messages/i18n.ts';
import { addFeed, keepReading } from '../../shared/stores/feeds.ts';
import { wasSeen } from '../../shared/stores/tour-store.ts';

const UNAVAILABLE: DemoTrafficState = { isOn: null, blocker: 'unavailable' };
const demoStore = createStore<DemoTrafficState>(() => UNAVAILABLE);

addFeed((client, signal) => {
  // Reset the state whenever the client changes. A recording sends no demo state, so the button stays hidden during
  // playback.
  demoStore.setState(UNAVAILABLE);
  return keepReading(client, 'demo.follow', () => undefined, demoStore.setState, signal);
});

const switchDemo = (isOn: boolean): void => fireAndForget(callPanel('demo.set', { isOn }));

export function DemoTraffic() {
  const { isOn, blocker } = useStore(demoStore);
  const isUndecided = isOn === null && blocker === null;
  // Start demo traffic automatically only for a new user, who has not seen the tour. After that, the saved choice
  // applies.
  useEffect(() => {
    if (isUndecided && !wasSeen()) switchDemo(true);
  }, [isUndecided]);
  const isSwitchedOn = isOn === true;
  const isBlocked = blocker !== null;
  // While the traffic is blocked, show the button only if the user has switched the traffic on. It then reads "on
  // hold". A load test takes the button's place.
  if (blocker === 'unavailable' || blocker === 'load-test' || (isBlocked && !isSwitchedOn)) return null;
  const isRunning = isSwitchedOn && !isBlocked;
  const unpausedLabel = isBlocked ? 'demo.on-hold' : 'demo.running';
  const action = t(isSwitchedOn ? 'demo.pause' : 'demo.resume');
  const hint = `${t('demo.hint', DEMO_RATES)} ${blocker === null ? '' : t(`demo.blocked.${blocker}`)}`;
  return (
    <Button
      variant={isRunning ? 'light' : 'subtle'}
      {...(isRunning ? {} : { color: 'gray' })}
      leftSection={isSwitchedOn ? <IconPlayerPause size={14} /> : <IconPlayerPlay size={14} />}
      aria-label={action}
      title={`${action}. ${hint}`.trim()}
      data-testid="demo-traffic"
      data-running={isRunning}
      onClick={() => switchDemo(!isSwitchedOn)}
    >
      {t(isOn === false ? 'demo.paused' : unpausedLabel)}
    </Button>
  );
}
