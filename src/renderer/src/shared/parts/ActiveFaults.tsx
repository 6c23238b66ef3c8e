/** Active faults: parameters, measured effect, remaining time, and a button to end them. */
import { Button } from '@mantine/core';
import type { ActiveFault } from '#core/shared/faults/fault.ts';
import { formatElapsed } from '#core/shared/format.ts';
import { healFaults } from '../fault-actions.ts';
import { t } from '../messages/i18n.ts';
import { fireAndForget } from '../event-handlers.ts';
import { useNowMs } from '../stores/clock-store.ts';
import { describeFault, describeMeasured } from './describe-fault.ts';

export function ActiveFaults({ faults }: { faults: readonly ActiveFault[] }) {
  if (faults.length === 0) return null;
  return (
    <ul className="stack" aria-label={t('faults.title')}>
      {faults.map((fault) => (
        <FaultRow key={fault.fault} active={fault} />
      ))}
    </ul>
  );
}

function FaultRow({ active }: { active: ActiveFault }) {
  const nowMs = useNowMs();
  const { fault, spec, endsAtMs, measured } = active;
  const newest = measured.findLast(({ phase }) => phase !== 'before');
  const text = describeFault(spec);
  return (
    <li className="alert" data-tone="retry" data-testid={`fault-${fault}`}>
      <div className="row">
        <strong>{text}</strong>
        <span className="num push">{endsAtMs === null ? '' : formatElapsed(endsAtMs - nowMs)}</span>
        <Button aria-label={t('faults.heal-one', { fault: text })} onClick={() => fireAndForget(healFaults(fault))}>
          {t('faults.heal')}
        </Button>
      </div>
      <p className="hint">{newest ? describeMeasured(newest) : t('faults.measuring')}</p>
    </li>
  );
}
