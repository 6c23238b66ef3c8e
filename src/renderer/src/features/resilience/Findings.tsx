/**
 * Summary of a resilience report: the weak spots found, what was not tested, and the changes since a saved baseline
 * report.
 */
import { compareWithBaseline, describeComparison, type BaselineComparison } from '#core/resilience/report/baseline.ts';
import { describeUntested, headlineOf } from '#core/resilience/report/coverage.ts';
import { edgeText } from '#core/resilience/edge.ts';
import { findingsOf, type ResilienceReport } from '#core/resilience/report/report.ts';
import { joinMessages } from '#core/resilience/report/texts.ts';
import { adviceFor, type SettingAdvice } from '#core/resilience/advice/settings.ts';
import { t } from '../../messages/i18n.ts';
import { Section } from '../../ui/layout.tsx';
import { useResilience } from './resilience-store.ts';
import { isAboutRequests, translate } from './resilience-view.ts';
import styles from './resilience.module.css';

export function Findings({ report }: { report: ResilienceReport }) {
  const baseline = useResilience((resilience) => resilience.baseline);
  const gaps = describeUntested(report, translate);
  return (
    <>
      {baseline !== null && <Changes file={baseline.file} comparison={compareWithBaseline(baseline.content, report)} />}
      <Section title={headlineOf(report, translate)}>
        <WeakSpots report={report} />
        {gaps !== null && <p className={`dim ${styles['note']}`}>{gaps}.</p>}
        {report.notes
          .filter((note) => !isAboutRequests(note))
          .map((note) => (
            <p key={translate(note)} className={note.text === 'resilience.note.left-broken' ? 'alert' : styles['note']}>
              {translate(note)}.
            </p>
          ))}
      </Section>
    </>
  );
}

/** Weak spots by kind, the most harmful first, each with the setting that fixes it. */
function WeakSpots({ report }: { report: ResilienceReport }) {
  const groups = findingsOf(report);
  if (groups.length === 0) return null;
  return (
    <ol className={styles['weak']}>
      {groups.map(({ kind, title, remedy, weaknesses }) => (
        <li key={kind}>
          <p>
            <strong>{translate(title)}.</strong> <span className="dim">{translate(remedy)}</span>
          </p>
          <ul className={styles['spots']}>
            {weaknesses.map((weakness) => (
              <li key={`${edgeText(weakness.edge)}:${weakness.edge.port}`}>
                {translate(weakness.said)}.
                {adviceFor(report, weakness).map((advice) => (
                  <Setting key={advice.setting} {...advice} />
                ))}
              </li>
            ))}
          </ul>
        </li>
      ))}
    </ol>
  );
}

function Setting({ program, evidence, setting, note, docs }: SettingAdvice) {
  return (
    <p className={styles['setting']}>
      <a href={docs} target="_blank" rel="noreferrer" title={t('resilience.identified-by', { evidence })}>
        {program}
      </a>
      <code>{setting}</code>
      {note !== null && <span className="dim">{t(note)}</span>}
    </p>
  );
}

function Changes({ file, comparison }: { file: string; comparison: BaselineComparison }) {
  const changes = [...comparison.worse, ...comparison.notCompared, ...comparison.added];
  return (
    <Section title={joinMessages(describeComparison(comparison, file), translate)}>
      {changes.length > 0 && (
        <ul className={styles['weak']}>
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
