/** The findings of the last run: what was fixed, the weak spots, and what may be intended. Then those of earlier runs. */
import type { ReactNode } from 'react';
import { IconCircleCheck } from 'virtual:icons';
import type { ResilienceState } from '#contract/resilience-schema.ts';
import { edgeText } from '#core/compose/resilience/edge.ts';
import { headlineOf, unseenLines, untestedLines } from '#core/compose/resilience/result/coverage.ts';
import type { ResilienceReport } from '#core/compose/resilience/result/report.ts';
import { t } from '../../messages/i18n.ts';
import { Section } from '../../../shared/ui/layout.tsx';
import { Age } from '../Age.tsx';
import { FindingView } from './FindingView.tsx';
import { useResilience } from '../resilience-store.ts';
import { isAboutRequests, translate } from '../resilience-view.ts';
import { countEarlier, latestOf, splitFindings } from '../results-view.ts';
import { describeChanges, fixedIn, type FixedSpot } from '../retest.ts';
import { ExportMenu } from '../runs/ExportMenu.tsx';
import styles from './findings.module.css';

/** `children` come between the fixes and the weak spots. */
type Props = { state: ResilienceState; isLive: boolean; children: ReactNode };

/** Nothing is shown as fixed during a run, because a pass can still be withdrawn until the run ends. */
export function Findings({ state, isLive, children }: Props) {
  const retested = useResilience((resilience) => resilience.retested);
  const report = state.report ?? state.progress?.report;
  if (report === undefined) return null;
  const [latest, { current, earlier: open }] = [latestOf(state), splitFindings(state)];
  const earlier = isLive ? open : [];
  const { weak = [], review = [] } = Object.groupBy(current, ({ isToReview }) => (isToReview ? 'review' : 'weak'));
  const shared = { report, state, isLive };
  return (
    <>
      {(latest !== null || weak.length > 0) && (
        <Section
          title={latest === null ? t('resilience.found') : headlineOf(latest, translate, earlier.length || undefined)}
          aside={latest && <ExportMenu report={latest} />}
        >
          <div role="status">
            {(latest === null ? [] : fixedIn(report)).map((spot) => (
              <Fixed
                key={spot.key + spot.sentence}
                spot={spot}
                changes={isLive && retested.includes(spot.key) ? describeChanges(state.run?.changes) : null}
              />
            ))}
          </div>
          {children}
          {weak.map((finding, index) => (
            <FindingView
              key={finding.key}
              {...shared}
              finding={finding}
              number={index + 1}
              isOpen={weak.length === 1}
            />
          ))}
          {latest !== null && <Notes latest={latest} report={report} />}
        </Section>
      )}
      {review.length > 0 && (
        <Section title={t('resilience.review')} aside={<span className="dim">{t('resilience.review-hint')}</span>}>
          {review.map((finding) => (
            <FindingView key={finding.key} {...shared} finding={finding} />
          ))}
        </Section>
      )}
      {earlier.length > 0 && (
        <Section title={t('resilience.earlier')} aside={<span className="dim">{t('resilience.earlier.hint')}</span>}>
          {[...earlier.entries()].map(([index, finding]) => (
            <FindingView key={`${finding.key} ${index}`} {...shared} finding={finding} isEarlier />
          ))}
        </Section>
      )}
    </>
  );
}

function Notes({ latest, report }: Record<'latest' | 'report', ResilienceReport>) {
  const count = countEarlier(report);
  const gaps = [...unseenLines(latest, translate), ...untestedLines(latest, translate, () => '')];
  const notes = report.notes.filter((note) => !isAboutRequests(note));
  return (
    <>
      {count > 0 && <p className={styles['note']}>{t('resilience.earlier.checks', { count })}</p>}
      {gaps.map((gap) => (
        <p key={gap} className={`dim ${styles['note']}`}>
          {gap}.
        </p>
      ))}
      {[...notes.entries()].map(([index, note]) => (
        <p key={index} className={note.text === 'resilience.note.left-broken' ? 'alert' : styles['note']}>
          {translate(note)}.
        </p>
      ))}
    </>
  );
}

/** The finding that it replaces may have been far below. */
function reveal(element: HTMLElement | null): void {
  element?.scrollIntoView({ block: 'nearest' });
}

/** `changes` is null unless the last run retested it. */
function Fixed({ spot: { edge, fault, atMs, sentence }, changes }: { spot: FixedSpot; changes: string | null }) {
  return (
    <div ref={changes === null ? null : reveal} className={`row ${styles['fixed']}`}>
      <span className="outcome" data-tone="ok">
        <IconCircleCheck size={16} />
      </span>
      <strong>{sentence}</strong>
      <span className="dim">
        {edgeText(edge)}, {t(`resilience.fault.${fault}`).toLowerCase()}, <Age atMs={atMs} />. {changes}
      </span>
    </div>
  );
}
