/**
 * The model of a sequence diagram: one lane per participant, and one row per step, with time running down. All texts
 * are already translated. `layout.ts` positions a model, and `draw.ts` turns the layout into SVG elements.
 */

export type Lane = {
  id: string;
  title: string;
  /** Clients have rounded headers and nodes square ones. */
  kind: 'client' | 'node';
};

/** Each style has its own line and arrowhead, so that outcomes can be told apart without colour. */
export const ARROW_STYLES = ['plain', 'success', 'lost', 'violation', 'unknown', 'failure'] as const;
export type ArrowStyle = (typeof ARROW_STYLES)[number];

export type NoteTone = 'plain' | 'leader' | 'success' | 'warning' | 'error';

type StepBase = {
  atMs: number;
  /** End time of a step that represents a period or several events. */
  endMs?: number;
  /** Shown in place of the time, for a step of which only the order is known. */
  when?: string;
  /** One or two words, drawn between the participants' lifelines. */
  label: string;
  /** What happened, as a sentence in the explanation column. */
  title: string;
  /** Why it happened, below the title. */
  reason?: string;
  /** Shown on hover and focus: the operation and its exact times. */
  details?: readonly string[];
};

export type Step = StepBase &
  (
    | { kind: 'arrow'; from: string; to: string; style: ArrowStyle }
    /** A decision or state change of one participant. */
    | { kind: 'note'; lane: string; tone: NoteTone }
    /** A period in which a participant deliberately does nothing. */
    | { kind: 'wait'; lane: string }
  );

/**
 * The kinds of lasting state, and how each is drawn. `fault` is a band behind the lanes, and `leader` a stripe on the
 * lifeline. `busy` is a bar for a request in flight. `down` replaces the lifeline with a dotted line.
 */
export const SPAN_KINDS = ['fault', 'leader', 'busy', 'down'] as const;
export type SpanKind = (typeof SPAN_KINDS)[number];

/**
 * A state that lasts for a period. `fromMs` is null if the state began before the diagram starts. `toMs` is null if it
 * continues after the diagram ends.
 */
export type Span = { kind: SpanKind; lanes: readonly string[]; fromMs: number | null; toMs: number | null };

export type Sequence = {
  title: string;
  /** Times are shown relative to this moment, usually the start of the fault. */
  zeroMs: number;
  lanes: readonly Lane[];
  /** The steps, in any order. The layout sorts them by time; steps with equal times keep their order. */
  steps: readonly Step[];
  spans: readonly Span[];
  /** The legend text for each style. The legend shows only the styles that the diagram uses. */
  legend: Partial<Record<ArrowStyle | SpanKind, string>>;
};

export const lanesOf = (step: Step): string[] => (step.kind === 'arrow' ? [step.from, step.to] : [step.lane]);
