/** Shown while recording: name, elapsed time, save and discard. */
import { Button, TextInput } from '@mantine/core';
import { IconMovie } from 'virtual:icons';
import { formatElapsed } from '#core/shared/format.ts';
import { t } from '../messages/i18n.ts';
import { useNowMs } from '../stores/clock-store.ts';
import styles from './player.module.css';
import { endRecording, nameRecording, useRecorder } from './recorder.ts';

export function RecorderBar() {
  const recorder = useRecorder();
  const nowMs = useNowMs();
  if (recorder === null) return null;
  const { name, sinceMs, maxDurationMs } = recorder;
  return (
    <section className={styles['bar']} aria-label={t('recorder.title')}>
      <IconMovie size={16} />
      <strong>{t('recorder.title')}</strong>
      <span className="num">{formatElapsed(nowMs - sinceMs)}</span>
      <span className={styles['text']}>
        {t('recorder.text')} {maxDurationMs !== null && t('recorder.room', { age: formatElapsed(maxDurationMs) })}
      </span>
      <TextInput
        aria-label={t('field.name')}
        value={name}
        onChange={(event) => nameRecording(event.currentTarget.value)}
        maxLength={100}
        w={180}
      />
      <Button variant="filled" onClick={() => endRecording('save')}>
        {t('recorder.save')}
      </Button>
      <Button variant="subtle" onClick={() => endRecording('discard')}>
        {t('recorder.discard')}
      </Button>
    </section>
  );
}
