/** Two simultaneous requests side by side, with time running down. */
import { formatRoundedMs } from '#core/compose/resilience/message.ts';
import type { RaceProof } from '#core/compose/resilience/races/proof.ts';
import { raceSteps } from '#core/compose/resilience/races/proof-lines.ts';
import { t } from '../../messages/i18n.ts';
import styles from './findings.module.css';

const SIDES = [0, 1] as const;

export function RaceTable({ race: { request, place, stored, sides } }: { race: RaceProof }) {
  const rows = raceSteps(sides);
  return (
    <table className={styles['race']} aria-label={t('resilience.pair', { request })}>
      <thead>
        <tr>
          <th className="num dim">{t('field.at')}</th>
          {SIDES.map((side) => (
            <th key={side} className="mono">
              {request} <span className="dim">{sides[side].mark}</span>
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {[...rows.entries()].map(([index, { side, atMs, name, action }]) => (
          <tr key={index}>
            <td className="num dim">{formatRoundedMs(atMs)}</td>
            {SIDES.map((column) =>
              column === side ? (
                <td key={column} data-action={action}>
                  <span className="dim">{t(`resilience.pair.${action}`)}</span> <span className="mono">{name}</span>
                </td>
              ) : (
                <td key={column} />
              ),
            )}
          </tr>
        ))}
      </tbody>
      <tfoot>
        <tr>
          <td />
          <td colSpan={2}>{t('resilience.pair.stored', { place, ...stored })}</td>
        </tr>
      </tfoot>
    </table>
  );
}
