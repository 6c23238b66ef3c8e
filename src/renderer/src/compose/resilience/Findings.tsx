/** The findings of a resilience report: what was fixed, and each weak spot with its fix, evidence and retest. */
import { Button } from '@mantine/core';
import { useState } from 'react';
import { IconCircleCheck } from 'virtual:icons';
import type { ResilienceState } from '#contract/resilience-schema.ts';
import { adviceFor, type SettingAdvice } from '#core/compose/resilience/advice/settings.ts';
import { isAuditScope } from '#core/compose/resilience/audit/summary.ts';
import { edgeText, isOnEdge } from '#core/compose/resilience/edge.ts';
import {
  compareWithBaseline,
  describeComparison,
  type BaselineComparison,
} from '#core/compose/resilience/baseline/baseline.ts';
import { edgeLabel, headlineOf, unseenLines, untestedLines } from '#core/compose/resilience/result/coverage.ts';
import {
  weakSpotKey,
  checksOf,
  findingsOf,
  type ReportedWeakness,
  type ResilienceReport,
} from '#core/compose/resilience/result/report.ts';
import { joinMessages } from '#core/compose/resilience/texts/texts.ts';
import { onSingleClick } from '../../shared/event-handlers.ts';
import { t } from '../messages/i18n.ts';
import { Section } from '../../shared/ui/layout.tsx';
import { Age } from './Age.tsx';
import { Evidence, hasEvidence } from './Evidence.tsx';
import { retest, useResilience } from './resilience-store.ts';
import { isAboutRequests, translate } from './resilience-view.ts';
import { describeChanges, describeRetest, fixedIn, type FixedSpot } from './retest.ts';
import styles from './resilience.module.css';

/** During a run, the last finished report stays, because a pass can still be withdrawn until the run ends. */
export function Findings({ state }: { state: ResilienceState }) {
  const { baseline, retested } = useResilience((resilience) => resilience);
  const report = state.report ?? state.progress?.report;
  if (report === undefined) return null;
  const [groups, isFinished] = [findingsOf(report), state.report !== null];
  if (!isFinished && groups.length === 0) return null;
  const gaps = isFinished ? [...unseenLines(report, translate), ...untestedLines(report, translate, () => '')] : [];
  const notes =
    state.progress === null ? report.notes.filter((note) => !isAboutRequests(note) && !isAuditScope(note)) : [];
  const isSingle = groups.flatMap(({ weaknesses }) => weaknesses).length === 1;
  return (
    <>
      <Section title={isFinished ? headlineOf(report, translate) : t('resilience.found')}>
        <div role="status">
          {fixedIn(report).map((spot) => (
            <Fixed
              key={spot.key}
              spot={spot}
              changes={spot.key === retested ? describeChanges(state.run?.changes) : ''}
            />
          ))}
        </div>
        {groups.map(({ kind, title, remedy, weaknesses }, index) => (
          <section key={kind} className={styles['finding']} aria-label={translate(title)}>
            <h3>
              {index + 1}. {translate(title)}
            </h3>
            <p className="dim">{translate(remedy)}</p>
            {weaknesses.map((weakness) => (
              <WeakSpot key={weakSpotKey(weakness)} {...{ report, state, weakness, isSingle }} />
            ))}
          </section>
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
      {baseline !== null && isFinished && (
        <Changes file={baseline.file} comparison={compareWithBaseline(baseline.content, report)} />
      )}
    </>
  );
}

function Fixed({ spot: { edge, cell, sentence }, changes }: { spot: FixedSpot; changes: string }) {
  return (
    <div className={`row ${styles['fixed']}`}>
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

type WeakSpotProps = {
  report: ResilienceReport;
  state: ResilienceState;
  weakness: ReportedWeakness;
  isSingle: boolean;
};

function WeakSpot({ report, state: { progress, run }, weakness, isSingle }: WeakSpotProps) {
  const { edge, fault, said, topic } = weakness;
  const isRetested = useResilience(({ retested }) => retested === weakSpotKey(weakness));
  const [showsEvidence, setShowsEvidence] = useState(isSingle);
  const cell = checksOf(report).find((check) => isOnEdge(check.edge, edge) && check.cell.fault === fault)?.cell;
  const output = topic === 'caller-ends' ? run?.outputs[edge.from] : undefined;
  return (
    <article className={styles['spot']} aria-label={translate(said)}>
      <div>
        <p>
          {translate(said)}.{' '}
          <span className="dim">
            {edgeLabel(report, edge)}, {t(`resilience.fault.${fault}`).toLowerCase()},{' '}
            <Age atMs={cell?.atMs ?? report.startedAtMs} />
          </span>
        </p>
        {output !== undefined && (
          <p className={styles['setting']}>
            {t('resilience.output')} <code>{output}</code>
          </p>
        )}
        {adviceFor(report, weakness).map((advice) => (
          <Setting key={advice.setting} {...advice} />
        ))}
        <div role="status">
          {isRetested && (
            <p className="dotted" data-tone={progress === null ? 'error' : 'asked'}>
              <strong>
                {progress === null ? describeRetest(report, run, weakness) : t('resilience.retest.running')}
              </strong>{' '}
              {describeChanges(run?.changes)}
            </p>
          )}
        </div>
      </div>
      <div className="row">
        {hasEvidence(weakness) && (
          <Button variant="subtle" aria-expanded={showsEvidence} onClick={() => setShowsEvidence(!showsEvidence)}>
            {t('resilience.evidence')}
          </Button>
        )}
        <Button
          title={t('resilience.retest-hint')}
          disabled={progress !== null}
          onClick={onSingleClick(() => retest(report, weakness))}
        >
          {t('resilience.retest')}
        </Button>
      </div>
      {showsEvidence && hasEvidence(weakness) && <Evidence weakness={weakness} />}
    </article>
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
