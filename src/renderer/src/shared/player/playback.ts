/** Plays a recording by swapping it in for the live client, and restores that client afterwards. */
import { useStore } from 'zustand';
import { createStore } from 'zustand/vanilla';
import { OrreryError } from '#protocol/errors.ts';
import type { Client } from '#contract/contract.ts';
import { readRecording, RECORDING_BYTES_MAX } from '#contract/recording.ts';
import { withErrorNotice } from '../actions.ts';
import { getClient, replaceClient } from '../bridge.ts';
import { setClockOffset } from '../stores/clock-store.ts';
import { connectFeeds } from '../stores/feeds.ts';
import { createPlayer, type Player } from './player.ts';

export const SPEEDS = [1, 2, 5] as const;
type Playback = {
  name: string;
  /** Offset from the start of the recording. */
  positionMs: number;
  durationMs: number;
  playing: boolean;
  speed: (typeof SPEEDS)[number];
};

const STEP_MS = 100;
const BUNDLED = 'recordings/first-look.orrery';

const playbackStore = createStore<Playback | null>(() => null);
/** The playback in progress. `live` is the client to restore when it closes. */
let current: { player: Player; live: Client; startedAtMs: number; timer: ReturnType<typeof setInterval> } | null = null;

/** False during playback, when the window is read-only. */
export const useIsLive = (): boolean => useStore(playbackStore, (playback) => playback === null);

export const usePlayback = (): Playback | null => useStore(playbackStore);

/** Plays the recording that comes with Orrery. */
export async function playBundled(): Promise<void> {
  await withErrorNotice(async () => {
    const response = await fetch(BUNDLED);
    if (!response.ok) throw new OrreryError('bad-recording', { reason: 'it is not there' });
    await play(await response.arrayBuffer());
  });
}

export async function playFile(file: Blob): Promise<void> {
  await withErrorNotice(async () => play(await file.arrayBuffer()));
}

/** Plays a gzipped recording. Rejects with a `bad-recording` error if the data is invalid or too large. */
async function play(compressed: ArrayBuffer): Promise<void> {
  const recording = readRecording(await decompress(compressed));
  closePlayback();
  const player = createPlayer(recording);
  const { startedAtMs, endedAtMs, name } = recording;
  const timer = setInterval(tick, STEP_MS);
  current = { player, live: getClient(), startedAtMs, timer };
  playbackStore.setState({ name, positionMs: 0, durationMs: endedAtMs - startedAtMs, playing: true, speed: 1 });
  replaceClient(player.client);
  reloadStores();
}

async function decompress(compressed: ArrayBuffer): Promise<string> {
  const reader = new Blob([compressed]).stream().pipeThrough(new DecompressionStream('gzip')).getReader();
  const decoder = new TextDecoder();
  let text = '';
  try {
    for (;;) {
      const { done, value } = await reader.read();
      if (done) return text + decoder.decode();
      text += decoder.decode(value, { stream: true });
      if (text.length > RECORDING_BYTES_MAX) break;
    }
  } catch (error) {
    throw new OrreryError('bad-recording', { reason: 'it is not packed as a recording is' }, { cause: error });
  }
  throw new OrreryError('bad-recording', { reason: 'it is too large' });
}

function tick(): void {
  const playback = playbackStore.getState();
  if (current === null || playback === null) return;
  const { player, startedAtMs } = current;
  const hasMore = playback.playing && player.advance(STEP_MS * playback.speed);
  // Also while paused, or the window's clock would keep running.
  setClockOffset(player.atMs() - Date.now());
  if (playback.playing) playbackStore.setState({ playing: hasMore, positionMs: player.atMs() - startedAtMs });
}

/** Resets the stores and reloads them at the player's position. */
function reloadStores(): void {
  if (current === null) return;
  setClockOffset(current.player.atMs() - Date.now());
  connectFeeds(current.player.client);
}

/** Seeks to an offset from the start of the recording. */
export function seekPlayback(positionMs: number): void {
  if (current === null) return;
  current.player.seek(current.startedAtMs + positionMs);
  playbackStore.setState({ positionMs });
  reloadStores();
}

/** Plays or pauses. At the end, restarts from the beginning. */
export function togglePlayback(): void {
  const playback = playbackStore.getState();
  if (playback === null) return;
  if (!playback.playing && playback.positionMs >= playback.durationMs) seekPlayback(0);
  playbackStore.setState({ playing: !playback.playing });
}

export const setPlaybackSpeed = (speed: Playback['speed']): void => playbackStore.setState({ speed });

/** Stops playback and restores the live client. */
export function closePlayback(): void {
  if (current === null) return;
  const { player, live, timer } = current;
  clearInterval(timer);
  player.client.close();
  current = null;
  playbackStore.setState(null);
  setClockOffset(0);
  replaceClient(live);
  connectFeeds(live);
}
