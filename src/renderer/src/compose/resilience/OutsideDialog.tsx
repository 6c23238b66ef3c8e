/** Asks before a write that calls a host outside the project is repeated. The test waits, so it appears on any page. */
import { Button } from '@mantine/core';
import { useStore } from 'zustand';
import { createStore } from 'zustand/vanilla';
import type { OutsideAnswer, OutsideQuestion } from '#contract/outside-schema.ts';
import { callPanel } from '../../shared/actions.ts';
import { fireAndForget } from '../../shared/event-handlers.ts';
import { addFeed, keepReading } from '../../shared/stores/feeds.ts';
import { Dialog } from '../../shared/ui/layout.tsx';
import { t } from '../messages/i18n.ts';
import { translate } from './resilience-view.ts';

const store = createStore<OutsideQuestion | null>(() => null);
const show = (question: OutsideQuestion | null): void => store.setState(question, true);

addFeed((client, signal) => {
  // A recording sends no state that would replace the live one.
  show(null);
  return keepReading(client, 'outside.follow', () => undefined, show, signal);
});

export function OutsideDialog() {
  const question = useStore(store);
  if (question === null) return null;
  const reply = (answer: OutsideAnswer) => () =>
    fireAndForget(callPanel('outside.answer', { id: question.id, answer }));
  return (
    <Dialog opened closeOnClickOutside={false} onClose={reply('cancel')} title={t('resilience.leaving')} size={560}>
      {question.messages.map(translate).map((sentence) => (
        <p key={sentence}>{sentence}.</p>
      ))}
      <p className="dim">{t('resilience.leaving.text')}</p>
      <div className="row end">
        <Button variant="subtle" onClick={reply('cancel')}>
          {t('action.cancel')}
        </Button>
        <Button onClick={reply('allow')}>{t('resilience.leaving.allow')}</Button>
        <Button variant="filled" data-autofocus onClick={reply('block')}>
          {t('resilience.leaving.block')}
        </Button>
      </div>
    </Dialog>
  );
}
