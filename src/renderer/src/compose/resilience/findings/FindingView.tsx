/** One finding: what happened, when, and what was logged; then its fix. */
import { Button } from '@mantine/core';
import { useState } from 'react';
import type { ResilienceState } from '#contract/resilience-schema.ts';
import { isOnEdge } from '#core/compose/resilience/edge.ts';
import { stripTable } from '#core/compose/resilience/legacy/stored-tables.ts';
import type { LogLine, LogTexts } from '#core/compose/resilience/logs/circumstances.ts';
import type { ResilienceMessage } from '#core/compose/resilience/message.ts';
import type { Finding, ServiceSetting } from '#core/compose/resilience/result/finding.ts';
import { checksOf, type ResilienceReport } from '#core/compose/resilience/result/report.ts';
import { joinMessages } from '#core/compose/resilience/texts/texts.ts';
import { fireAndForget } from '../../../shared/event-handlers.ts';
import { useCluster } from '../../../shared/stores/cluster-store.ts';
import { t } from '../../messages/i18n.ts';
import { Age } from '../Age.tsx';
import { useHasCopy } from '../copy/copy-store.ts';
import { Field, Fields } from '../Field.tsx';
import { useResilience } from '../resilience-store.ts';
import { translate } from '../resilience-view.ts';
import { describeChanges, describeRetest, describeWriteRetest, retestKeys } from '../retest.ts';
import { retestOrShowSetup } from '../setup/retest-setup.ts';
import { Differences } from '../writes/Differences.tsx';
import { Evidence, hasEvidence, PlainTable } from './Evidence.tsx';
import styles from './findings.module.css';
import { ScriptButton, type ScriptStatus } from './ScriptButton.tsx';

type Subject = { finding: Finding; report: ResilienceReport; state: ResilienceState };
/** A finding to review, or of an earlier run, has no `number`, and is one line until it is opened. */
type Props = Subject & { isLive: boolean; number?: number; isOpen?: boolean; isEarlier?: boolean };

export function FindingView({ finding, report, state, isLive, number, isOpen = false, isEarlier = false }: Props) {
  const { title, seen, weaknesses, strips, writes } = finding;
  const isBrief = finding.isToReview || isEarlier;
  const [isShown, setShown] = useState(isOpen);
  const [script, setScript] = useState<ScriptStatus | null>(null);
  const hasCopy = useHasCopy();
  const check = checksOf(report).find(({ edge, cell }) =>
    weaknesses.some((one) => isOnEdge(one.edge, edge) && one.fault === cell.fault),
  );
  const isLine = isBrief && !isShown;
  return (
    <section className={styles['finding']} aria-label={translate(title)}>
      <header>
        {isLine ? (
          <p>
            <strong>{translate(title)}</strong> <span className="dim">{joinMessages(seen, translate)}.</span>
          </p>
        ) : (
          <h3 className="outcome" data-tone={isBrief ? undefined : 'error'}>
            {number && `${number}. `}
            {translate(title)}
          </h3>
        )}
        <span className="dim small">
          {finding.isKnown && !isEarlier && `${t('resilience.still-there')} · `}
          <Age atMs={check?.cell.atMs ?? writes?.runMs ?? report.startedAtMs} />
        </span>
        {(isBrief || weaknesses.some(hasEvidence)) && (
          <Button variant="subtle" aria-expanded={isShown} onClick={() => setShown(!isShown)}>
            {t('resilience.evidence')}
          </Button>
        )}
        {isLive && hasCopy && writes && !isEarlier && (
          <ScriptButton finding={finding} isBusy={state.progress !== null} onStatus={setScript} />
        )}
        {isLive && (
          <Button
            title={t('resilience.retest-hint')}
            disabled={state.progress !== null || script?.tone === 'asked'}
            onClick={() => {
              setScript(null);
              fireAndForget(retestOrShowSetup(report, finding));
            }}
          >
            {t('resilience.retest')}
          </Button>
        )}
      </header>
      {script !== null && state.progress === null && (
        <p role="status" className="dotted" data-tone={script.tone}>
          {script.text}
        </p>
      )}
      {isLive && <RetestStatus {...{ finding, report, state }} />}
      {!isLine && <Facts finding={finding} texts={state.run?.outputs ?? {}} />}
      {isShown && <Evidence weaknesses={weaknesses} />}
      {isShown &&
        strips.map((strip) => stripTable(strip, t)).map((table) => <PlainTable key={table.title} {...table} />)}
    </section>
  );
}

function RetestStatus({ finding, report, state: { progress, run } }: Subject) {
  const isRetested = useResilience(({ retested }) => retestKeys(finding).some((key) => retested.includes(key)));
  if (!isRetested) return null;
  const { writes, weaknesses } = finding;
  const outcome = writes ? describeWriteRetest(run, writes) : describeRetest(report, run, weaknesses);
  return (
    <p role="status" className="dotted" data-tone={progress === null ? 'error' : 'asked'}>
      <strong>{progress === null ? outcome : t('resilience.retest.running')}</strong> {describeChanges(run?.changes)}
    </p>
  );
}

function Facts({ finding, texts }: { finding: Finding; texts: LogTexts }) {
  const { seen, when, logNotes, fix, settings, moreSettings, writes } = finding;
  // A stored report has no texts.
  const log = finding.log.filter(({ key, source, code }) => (texts[key] ?? source ?? code) !== undefined);
  return (
    <Fields>
      {writes !== undefined && writes.harm.length > 0 && (
        <Field name={t('resilience.field.harm')}>{sentences(writes.harm)}</Field>
      )}
      <Field name={t('resilience.field.seen')}>{sentences(seen)}</Field>
      {writes !== undefined && writes.differences.length > 0 && (
        <Field name={t('resilience.field.rows')}>
          <Differences {...writes} texts={texts} />
        </Field>
      )}
      {when.length > 0 && <Field name={t('resilience.field.when')}>{joinMessages(when, translate)}.</Field>}
      {writes !== undefined && writes.order.length > 0 && (
        <Field name={t('resilience.field.order')}>
          {writes.order.map((step, index) => (
            <p key={index}>{translate(step)}</p>
          ))}
        </Field>
      )}
      {log.length + logNotes.length > 0 && (
        <Field name={t('resilience.field.log')}>
          {log.map((line) => (
            <Logged key={line.key} line={line} text={texts[line.key]} />
          ))}
          {sentences(logNotes)}
        </Field>
      )}
      {fix.length + settings.length > 0 && (
        <Field name={t('resilience.field.fix')}>
          <p>{fix.map(translate).join(' ')}</p>
          <Settings settings={settings} />
          {moreSettings.length > 0 && (
            <details>
              <summary>{t('resilience.field.more')}</summary>
              <Settings settings={moreSettings} />
            </details>
          )}
        </Field>
      )}
    </Fields>
  );
}

const sentences = (messages: readonly ResilienceMessage[]) =>
  [...new Set(messages.map(translate))].map((sentence) => <p key={sentence}>{sentence}.</p>);

function Logged({ line: { service, source, code }, text }: { line: LogLine; text: string | undefined }) {
  const folder = useCluster((snapshot) => snapshot.project?.folder);
  return (
    <p className={styles['setting']}>
      <span className="mono dim">{service}</span>
      {source !== undefined && (
        <code title={source}>
          {folder && source.startsWith(`${folder}/`) ? source.slice(folder.length + 1) : source}
        </code>
      )}
      <bdi className="mono">{text ?? code}</bdi>
    </p>
  );
}

const Settings = ({ settings }: { settings: readonly ServiceSetting[] }) =>
  settings.map(({ services, program, evidence, setting, note, docs }) => (
    <p key={program + setting} className={styles['setting']}>
      {services.join() !== program && <span className="mono dim">{services.join(', ')}</span>}
      <a href={docs} target="_blank" rel="noreferrer" title={t('resilience.identified-by', { evidence })}>
        {program}
      </a>
      <code>{setting}</code>
      {note !== null && <span className="dim">{t(note)}</span>}
    </p>
  ));
