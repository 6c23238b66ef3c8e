import type { SettingAdvice } from '../advice/settings.ts';
import type { ServiceEdge } from '../edge.ts';
import type { Difference } from '../experiments/differences.ts';
import type { LogLine, WriteStrip } from '../logs/circumstances.ts';
import type { ResilienceMessage } from '../message.ts';
import type { WriteFault } from '../recording/experiment-events.ts';
import type { WeaknessKind } from '../weakness-kind.ts';
import type { ReportedWeakness } from './report.ts';

/** A setting, with the services that need it. */
export type ServiceSetting = SettingAdvice & { services: string[] };

/** The weak spots that have one cause. It is derived from a report, and never stored. */
export type Finding = {
  /** Unique within a report. */
  key: string;
  /** That of its most harmful weak spot. */
  kind: WeaknessKind;
  title: ResilienceMessage;
  /** Whether the behaviour may be intended. */
  isToReview: boolean;
  /** Each from the check that shows it best, the most harmful first. */
  weaknesses: ReportedWeakness[];
  /** Set in place of `weaknesses` if a sandbox's experiments found it. The differences are those of the first request. */
  writes?: {
    requests: string[];
    faults: WriteFault[];
    edge: ServiceEdge;
    places: string[];
    differences: Difference[];
    runMs: number;
    isShared: boolean;
  };
  /** Sentences without a full stop. */
  seen: ResilienceMessage[];
  /** Clauses that name the faults, the most precise first. */
  when: ResilienceMessage[];
  /** At most three. */
  log: LogLine[];
  /** That nothing was logged, and the callee's error codes. Sentences without a full stop. */
  logNotes: ResilienceMessage[];
  /** Whole sentences. */
  fix: ResilienceMessage[];
  /** One for each service, and the others. */
  settings: ServiceSetting[];
  moreSettings: ServiceSetting[];
  strips: WriteStrip[];
};
