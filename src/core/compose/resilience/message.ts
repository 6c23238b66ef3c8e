/** The messages of a resilience report. They are stored as keys with values, and translated when they are shown. */
import type { Message, MessageValues } from '../../shared/texts.ts';

export type ResilienceMessage = Message<`resilience.${string}`>;

export const message = (text: ResilienceMessage['text'], values: MessageValues = {}): ResilienceMessage => ({
  text,
  values,
});

/**
 * Formats a duration, such as `211 ms`, `2.0 s` or `33 s`. Uses a decimal point in every language, because the text is
 * stored in the report before it is translated.
 */
export function formatRoundedMs(ms: number): string {
  if (ms < 1_000) return `${Math.round(ms)} ms`;
  return `${(ms / 1_000).toFixed(ms < 10_000 ? 1 : 0)} s`;
}

/** A message with the placeholder `time`. */
export const timed = (text: ResilienceMessage['text'], ms: number, values: MessageValues = {}): ResilienceMessage =>
  message(text, { ...values, time: formatRoundedMs(ms) });
