/** The rows in which an outcome differed from the normal one. */
import { differenceRows } from '#core/compose/resilience/experiments/report/difference-rows.ts';
import type { WriteWeakness } from '#core/compose/resilience/experiments/model/write-row.ts';
import type { LogTexts } from '#core/compose/resilience/logs/circumstances.ts';
import { t } from '../../messages/i18n.ts';
import { translate } from '../resilience-view.ts';
import styles from '../resilience.module.css';

type Props = Pick<WriteWeakness, 'differences' | 'runMs'> & { texts: LogTexts };

export function Differences({ differences, runMs, texts }: Props) {
  const rows = differenceRows(differences, runMs, texts).map(({ subject, expected, seen }) => [
    subject,
    translate(expected),
    translate(seen),
  ]);
  if (rows.length === 0) return null;
  return (
    <table className={styles['differences']} aria-label={t('resilience.field.rows')}>
      <thead>
        <tr>
          <th>{t('resilience.writes.place')}</th>
          <th>{t('resilience.writes.expected')}</th>
          <th>{t('resilience.field.seen')}</th>
        </tr>
      </thead>
      <tbody className="mono">
        {[...new Map(rows.map((row) => [row.join('\n'), row]))].map(([key, [subject, expected, seen]]) => (
          <tr key={key}>
            <td>{subject}</td>
            <td>
              <bdi>{expected}</bdi>
            </td>
            <td className="outcome" data-tone="error">
              <bdi>{seen}</bdi>
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
