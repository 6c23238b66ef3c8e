/** Playback controls for a recording: pause, seek, speed, close. */
import { ActionIcon, Button, SegmentedControl, Slider } from '@mantine/core';
import { IconMovie, IconPlayerPause, IconPlayerPlay } from 'virtual:icons';
import { t } from '../messages/i18n.ts';
import { escapeBidi } from '../parts/terminal-text.ts';
import { closePlayback, seekPlayback, setPlaybackSpeed, SPEEDS, togglePlayback, usePlayback } from './playback.ts';
import styles from './player.module.css';

/** Formats as `1:05`. */
const formatPosition = (ms: number): string =>
  `${Math.floor(ms / 60_000)}:${String(Math.floor(ms / 1_000) % 60).padStart(2, '0')}`;

export function PlaybackBar() {
  const playback = usePlayback();
  if (playback === null) return null;
  const { name, positionMs, durationMs, playing, speed } = playback;
  const Icon = playing ? IconPlayerPause : IconPlayerPlay;
  return (
    <section className={styles['bar']} aria-label={t('playback.title')}>
      <IconMovie size={16} />
      <strong>{t('playback.title')}</strong>
      <span className="dim">{t('playback.text', { name: escapeBidi(name) })}</span>
      <ActionIcon variant="subtle" onClick={togglePlayback} aria-label={t(playing ? 'playback.hold' : 'playback.play')}>
        <Icon size={16} />
      </ActionIcon>
      <Slider
        className={styles['position']}
        value={positionMs}
        min={0}
        max={durationMs}
        step={500}
        label={formatPosition}
        onChange={seekPlayback}
        thumbLabel={t('playback.position')}
      />
      <span className="num" data-testid="playback-position">
        {formatPosition(positionMs)} / {formatPosition(durationMs)}
      </span>
      <SegmentedControl
        size="xs"
        aria-label={t('playback.speed')}
        data={SPEEDS.map((value) => ({ value, label: `${value}×` }))}
        value={speed}
        onChange={setPlaybackSpeed}
      />
      <Button onClick={closePlayback}>{t('playback.close')}</Button>
    </section>
  );
}
