/** Progress or result of a scenario run: expectations, executed steps and guarantee violations. */
import { Button } from '@mantine/core';
import type { ScenarioState } from '#contract/scenarios-schema.ts';
import type { LiveScenarioEntry, ScenarioResult } from '#core/shared/scenario/scenario-result.ts';
import { describeCoverage } from '#core/shared/scenario/result-text.ts';
import { fixed } from '#core/shared/format.ts';
import { t } from '../../messages/i18n.ts';
import { fireAndForget } from '../../event-handlers.ts';
import { openPage } from '../../stores/navigation-store.ts';
import { Outcome } from '../../ui/StateText.tsx';
import { Section } from '../../ui/layout.tsx';
import { Table } from '../../ui/Table.tsx';
import { showRun } from '../load/load-store.ts';
import { describeAction, describeExpected, describeActual } from './describe-scenario.ts';
import { Guarantees } from './Guarantees.tsx';

export function ScenarioRun({ state }: { state: ScenarioState }) {
  const { phase, result, failure, moments } = state;
  return (
    <>
      {result === null ? (
        <div className="alert row" data-tone="dim">
          <span role="status">{phase === 'over' ? (failure ?? t('scenario.stopped')) : t(`scenario.${phase}`)}</span>
          {phase === 'running' && <Button onClick={() => openPage('topology')}>{t('scenario.watch')}</Button>}
        </div>
      ) : (
        <>
          <Result result={result} />
          <Guarantees result={result} />
        </>
      )}
      {moments.length > 0 && (
        <Section title={t('scenario.happened')}>
          <ol className="story pad">
            {moments.map((entry) => (
              <li key={`${entry.kind === 'step' ? entry.number : entry.kind} ${entry.atMs}`}>
                <span className="mono dim">{fixed(entry.runMs / 1_000, 1)} s</span> <RunEvent moment={entry} />
              </li>
            ))}
          </ol>
        </Section>
      )}
    </>
  );
}

function RunEvent({ moment }: { moment: LiveScenarioEntry }) {
  if (moment.kind === 'step')
    return <span>{[describeAction(moment.action), moment.note].filter(Boolean).join(': ')}</span>;
  if (moment.kind === 'waiting')
    return (
      <span className="dim">{t(`scenario.waiting.${moment.until}`, { seconds: Math.ceil(moment.forMs / 1_000) })}</span>
    );
  return (
    <div>
      <strong>{moment.guarantee}</strong>
      <p>{moment.violation.sentence}</p>
    </div>
  );
}

function Result({ result }: { result: ScenarioResult }) {
  const { verdict, judged, load, coverage } = result;
  const showLoadRun = async (run: string): Promise<void> => {
    openPage('load');
    await showRun(run);
  };
  return (
    <Section
      title={t(`scenario.verdict.${verdict}`)}
      aside={
        load !== null && (
          <Button variant="subtle" onClick={() => fireAndForget(showLoadRun(load.run))}>
            {t('scenario.show-load')}
          </Button>
        )
      }
    >
      <p className="dim pad">{describeCoverage(coverage, t)}</p>
      <Table
        label={t('scenario.expected')}
        isPlain
        rows={judged}
        keyOf={({ expected }) => `${describeExpected(expected)} ${expected.kind}`}
        columns={[
          { title: t('scenario.expected'), cell: ({ expected }) => describeExpected(expected) },
          { title: t('scenario.found'), wide: true, cell: describeActual },
          {
            title: t('scenario.verdict-column'),
            cell: (check) => <Outcome status={check.verdict}>{t(`scenario.verdict.${check.verdict}`)}</Outcome>,
          },
        ]}
      />
    </Section>
  );
}
