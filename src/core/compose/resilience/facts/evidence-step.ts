import type { TapOutcome } from '#protocol/tap.ts';

/** One thing that happened, at a time in ms since the fault began. A call's `endMs` is null if it never ended. */
export type EvidenceStep = { atMs: number } & (
  | {
      type: 'call';
      from: string;
      to: string;
      name: string;
      endMs: number | null;
      outcome: TapOutcome;
      status?: number;
      isCut?: true;
    }
  | { type: 'signal'; service: string }
  | { type: 'exit'; service: string; exitCode: number | null }
);
