/** Records the current run to a file for later playback. */
import { useStore } from 'zustand';
import { createStore } from 'zustand/vanilla';
import { recordRun } from '#contract/record-run.ts';
import { writeRecording } from '#contract/recording.ts';
import { withErrorNotice, notify } from '../actions.ts';
import { getClient } from '../bridge.ts';
import { t } from '../messages/i18n.ts';
import { saveFile } from '../save-file.ts';

/**
 * A recording in progress. `sinceMs` is its start time. `maxDurationMs` is its estimated maximum duration at the
 * current data rate, or null until known.
 */
type Recorder = { sinceMs: number; maxDurationMs: number | null; name: string };

const recorderStore = createStore<Recorder | null>(() => null);
/** Aborted to end the recording. */
let ending = new AbortController();
let shouldSave = true;

export const useRecorder = (): Recorder | null => useStore(recorderStore);
export const nameRecording = (name: string): void =>
  recorderStore.setState((recorder) => (recorder === null ? null : { ...recorder, name }));

/** Starts recording. Resolves once the recording has ended and been saved or discarded. */
export async function startRecording(): Promise<void> {
  if (recorderStore.getState() !== null) return;
  ending = new AbortController();
  shouldSave = true;
  recorderStore.setState({ sinceMs: Date.now(), maxDurationMs: null, name: t('recorder.unnamed') });
  await withErrorNotice(async () => {
    const run = await recordRun(getClient(), {
      ending,
      onFull: () => notify({ title: t('recorder.full'), message: t('recorder.full-text') }),
      onEstimate: (lastsMs) =>
        recorderStore.setState((recorder) => recorder && { ...recorder, maxDurationMs: lastsMs }),
    });
    const name = recorderStore.getState()?.name.trim() || t('recorder.unnamed');
    if (!shouldSave) return;
    const lines = new Blob([writeRecording({ name, ...run })]).stream();
    const compressed = await new Response(lines.pipeThrough(new CompressionStream('gzip'))).blob();
    saveFile(`${name.replaceAll(/[^\p{L}\p{N}]+/gu, '-')}.orrery`, compressed);
  });
  recorderStore.setState(null);
}

export function endRecording(action: 'save' | 'discard'): void {
  shouldSave = action === 'save';
  ending.abort();
}
