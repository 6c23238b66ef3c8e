/** The findings of a resilience report: what was fixed, the weak spots, and what may be intended. */
import { IconCircleCheck } from 'virtual:icons';
import type { ResilienceState } from '#contract/resilience-schema.ts';
import { isAuditScope } from '#core/compose/resilience/audit/summary.ts';
import { edgeText } from '#core/compose/resilience/edge.ts';
import {
  compareWithBaseline,
  describeComparison,
  type BaselineComparison,
} from '#core/compose/resilience/baseline/baseline.ts';
import { headlineOf, unseenLines, untestedLines } from '#core/compose/resilience/result/coverage.ts';
import { findingsOf } from '#core/compose/resilience/result/findings.ts';
import { joinMessages } from '#core/compose/resilience/texts/texts.ts';
import { t } from '../../messages/i18n.ts';
import { Section } from '../../../shared/ui/layout.tsx';
import { Age } from '../Age.tsx';
import { FindingView } from './FindingView.tsx';
import { useResilience } from '../resilience-store.ts';
import { isAboutRequests, translate } from '../resilience-view.ts';
import { describeChanges, fixedIn, type FixedSpot } from '../retest.ts';
import styles from './findings.module.css';

/** During a run, the last finished report stays, because a pass can still be withdrawn until the run ends. */
export function Findings({ state }: { state: ResilienceState }) {
  const { baseline, retested } = useResilience((resilience) => resilience);
  const report = state.report ?? state.progress?.report;
  if (report === undefined) return null;
  const [findings, isFinished] = [findingsOf(report), state.report !== null];
  if (!isFinished && findings.length === 0) return null;
  const gaps = isFinished ? [...unseenLines(report, translate), ...untestedLines(report, translate, () => '')] : [];
  const notes =
    state.progress === null ? report.notes.filter((note) => !isAboutRequests(note) && !isAuditScope(note)) : [];
  const { weak = [], review = [] } = Object.groupBy(findings, ({ isToReview }) => (isToReview ? 'review' : 'weak'));
  return (
    <>
      <Section title={isFinished ? headlineOf(report, translate) : t('resilience.found')}>
        <div role="status">
          {fixedIn(report).map((spot) => (
            <Fixed
              key={spot.key}
              spot={spot}
              changes={retested.includes(spot.key) ? describeChanges(state.run?.changes) : null}
            />
          ))}
        </div>
        {weak.map((finding, index) => (
          <FindingView
            key={finding.key}
            {...{ finding, report, state }}
            number={index + 1}
            isOpen={weak.length === 1}
          />
        ))}
        {gaps.map((gap) => (
          <p key={gap} className={`dim ${styles['note']}`}>
            {gap}.
          </p>
        ))}
        {notes.map((note) => (
          <p key={translate(note)} className={note.text === 'resilience.note.left-broken' ? 'alert' : styles['note']}>
            {translate(note)}.
          </p>
        ))}
      </Section>
      {review.length > 0 && (
        <Section title={t('resilience.review')} aside={<span className="dim">{t('resilience.review-hint')}</span>}>
          {review.map((finding) => (
            <FindingView key={finding.key} {...{ finding, report, state }} />
          ))}
        </Section>
      )}
      {baseline !== null && isFinished && (
        <Changes file={baseline.file} comparison={compareWithBaseline(baseline.content, report)} />
      )}
    </>
  );
}

/** The finding that it replaces may have been far below. */
function reveal(element: HTMLElement | null): void {
  element?.scrollIntoView({ block: 'nearest' });
}

/** `changes` is null unless the last run retested it. */
function Fixed({ spot: { edge, cell, sentence }, changes }: { spot: FixedSpot; changes: string | null }) {
  return (
    <div ref={changes === null ? null : reveal} className={`row ${styles['fixed']}`}>
      <span className="outcome" data-tone="ok">
        <IconCircleCheck size={16} />
      </span>
      <strong>{sentence}</strong>
      <span className="dim">
        {edgeText(edge)}, {t(`resilience.fault.${cell.fault}`).toLowerCase()}, <Age atMs={cell.atMs} />. {changes}
      </span>
    </div>
  );
}

function Changes({ file, comparison }: { file: string; comparison: BaselineComparison }) {
  const changes = [...comparison.worse, ...comparison.notCompared, ...comparison.added];
  return (
    <Section title={joinMessages(describeComparison(comparison, file), translate)}>
      {changes.length > 0 && (
        <ul className={styles['changes']}>
          {changes.map((change) => (
            <li
              key={`${change.edge} ${change.fault}`}
              className={comparison.worse.includes(change) ? undefined : 'dim'}
            >
              <span className="mono">{change.edge}</span>, {t(`resilience.fault.${change.fault}`).toLowerCase()}:{' '}
              {translate(change.said)}
            </li>
          ))}
        </ul>
      )}
    </Section>
  );
}
