/** A tab of the application gives no sign when its address leads to the real project again, so Orrery does. */
import { Button } from '@mantine/core';
import { useEffect } from 'react';
import { useStore } from 'zustand';
import { createStore } from 'zustand/vanilla';
import { callPanel } from '../../../shared/actions.ts';
import { fireAndForget } from '../../../shared/event-handlers.ts';
import { useConnection } from '../../../shared/stores/connection-store.ts';
import { Dialog } from '../../../shared/ui/layout.tsx';
import { t } from '../../messages/i18n.ts';
import { currentLearning, followLearning, useLearning } from '../learning-store.ts';

const question = createStore<{ reply: ((areClosed: boolean) => void) | null }>(() => ({ reply: null }));

const acknowledge = (): Promise<null | undefined> => callPanel('learning.acknowledge', undefined);

/** Call this before anything that ends the learning. Resolves with whether to go on. */
export async function mayReturnPorts(): Promise<boolean> {
  if (!currentLearning()?.hasPorts) return true;
  question.getState().reply?.(false);
  const areClosed = await new Promise<boolean>((reply) => question.setState({ reply }));
  return areClosed && (await acknowledge()) !== undefined;
}

export function onceTabsAreClosed(action: () => Promise<unknown>): void {
  fireAndForget(mayReturnPorts().then((isAllowed) => (isAllowed ? action() : null)));
}

export function CloseTabsDialog() {
  const { reply } = useStore(question);
  const addresses = useLearning()?.addresses.join(', ') ?? '';
  if (reply === null) return null;
  const answer = (areClosed: boolean) => (): void => {
    question.setState({ reply: null });
    reply(areClosed);
  };
  return (
    <Dialog opened onClose={answer(false)} title={t('resilience.ports.title')} size={460}>
      <p>{t('resilience.ports.text', { addresses })}</p>
      <div className="row end">
        <Button data-autofocus onClick={answer(false)}>
          {t('action.cancel')}
        </Button>
        <Button variant="filled" onClick={answer(true)}>
          {t('resilience.ports.closed')}
        </Button>
      </div>
    </Dialog>
  );
}

/** If Orrery has ended during the learning, its watchdog has given the ports back. */
export function ReturnedPortsBanner() {
  useEffect(followLearning, []);
  const [learning, { connected }] = [useLearning(), useConnection()];
  const isInDoubt = !connected && learning?.hasPorts === true;
  const addresses = (isInDoubt ? learning.addresses : learning?.returned)?.join(', ');
  if (!addresses) return null;
  return (
    <div className="banner between" data-tone="error" role="alert">
      <strong>{t(isInDoubt ? 'resilience.ports.in-doubt' : 'resilience.ports.returned', { addresses })}</strong>
      {!isInDoubt && <Button onClick={() => fireAndForget(acknowledge())}>{t('resilience.ports.closed')}</Button>}
    </div>
  );
}
