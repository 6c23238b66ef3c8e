/** Renders states and outcomes with consistent colours across pages. */
import type { ComponentProps } from 'react';
import { t } from '../messages/i18n.ts';
import type { DisplayState } from '../parts/display-state.ts';

type Tone = 'ok' | 'retry' | 'error' | 'unknown' | 'dim' | 'asked';

/** Space-separated states for each tone. `retry` is the warning colour, and `asked` marks a requested action. */
const STATES_BY_TONE: Record<Tone, string> = {
  ok: 'ok true done complete created replaced finished running trusted pass joined ready',
  retry:
    'retry behind absent abandoned suspect unhealthy unheard inconclusive invalid edited kept demo retried redriven started',
  error: 'error false failed fail all-failed partial refused corrupt differs dead crashed exited lost',
  unknown: 'unknown unreachable unseen',
  dim: 'pending waiting unchecked none wanted starting standby draining paused',
  asked: 'asked',
};
const TONES = new Map(
  Object.entries(STATES_BY_TONE).flatMap(([tone, words]) => words.split(' ').map((word) => [word, tone])),
);

/** Colour tone of a state, verdict or outcome. */
export const toneOf = (status: string | boolean | undefined): string | undefined => TONES.get(String(status));

/** A node state with a coloured dot. */
export const StateText = ({ state }: { state: DisplayState }) => (
  <span className="dotted" data-tone={toneOf(state)}>
    {t(`state.${state}`)}
  </span>
);

/** Text that is coloured according to `status`. */
export const Outcome = ({ status, ...rest }: ComponentProps<'span'> & { status: string | boolean | undefined }) => (
  <span className="outcome" data-tone={toneOf(status)} {...rest} />
);
