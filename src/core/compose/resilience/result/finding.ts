import { hashText } from '#algorithms/text-hash.ts';
import type { SettingAdvice } from '../advice/settings.ts';
import type { ServiceEdge } from '../edge.ts';
import type { Difference } from '../experiments/model/differences.ts';
import type { WriteStrip } from '../legacy/stored-results.ts';
import type { LogLine } from '../logs/circumstances.ts';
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
  /** Whether the run before has shown one of its weak spots too. */
  isKnown: boolean;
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
    /** What the application's user loses, the worst first. Sentences without a full stop. */
    harm: ResilienceMessage[];
    order: ResilienceMessage[];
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
  /** Only from reports of earlier releases. */
  strips: WriteStrip[];
};

/** What the user calls a finding in `--accept`. */
export const idOf = ({ key }: Pick<Finding, 'key'>): string =>
  hashText(key, 0).toString(16).padStart(8, '0').slice(0, 6);

export const scriptNameOf = (finding: Finding): string => `${finding.kind}-${idOf(finding)}.sh`;
