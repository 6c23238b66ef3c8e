/**
 * Shows the guarantees that a finished run checked: a table of counts, and a sequence diagram of the first violation of
 * each guarantee.
 */
import { useMemo } from 'react';
import { formatCount } from '#core/shared/format.ts';
import type { Violation } from '#core/shared/guarantees/guarantee-result.ts';
import type { ScenarioResult } from '#core/shared/scenario/scenario-result.ts';
import { violationSequence } from '#core/shared/sequence/violation-sequence.ts';
import { t } from '../../messages/i18n.ts';
import { Section } from '../../ui/layout.tsx';
import { Table } from '../../ui/Table.tsx';
import { SaveSvgButton, SequenceDiagram } from '../sequence/SequenceDiagram.tsx';

const COUNTS = ['acknowledged', 'lost', 'unknown', 'violations'] as const;

export function Guarantees({ result }: { result: ScenarioResult }) {
  const { guarantees } = result;
  if (guarantees.length === 0) return null;
  return (
    <>
      <Section title={t('scenario.guarantees')}>
        <Table
          label={t('scenario.guarantees')}
          isPlain
          rows={guarantees}
          keyOf={(guarantee) => guarantees.indexOf(guarantee)}
          columns={[
            { title: t('scenario.guarantee'), wide: true, cell: ({ name }) => name },
            ...COUNTS.map((count) => ({
              title: t(`scenario.count.${count}`),
              num: true,
              cell: ({ counts }: (typeof guarantees)[number]) =>
                counts[count] === null ? '–' : formatCount(counts[count]),
            })),
          ]}
        />
      </Section>
      {guarantees.map(
        ({ name, violation }, index) =>
          violation !== null && <ViolationDiagram key={index} name={name} violation={violation} result={result} />,
      )}
    </>
  );
}

type ViolationProps = { name: string; violation: Violation; result: ScenarioResult };

function ViolationDiagram({ name, violation, result }: ViolationProps) {
  const sequence = useMemo(() => violationSequence(name, violation, result, t), [name, violation, result]);
  return (
    <Section title={t('scenario.not-promised', { name })} aside={<SaveSvgButton sequence={sequence} name={name} />}>
      <div className="stack pad">
        <p className="dim">{t('scenario.operations')}</p>
        <SequenceDiagram sequence={sequence} />
      </div>
    </Section>
  );
}
