import { Loader } from '@mantine/core';
import { IconAlertTriangle, IconCircleCheck, IconHelpCircle } from 'virtual:icons';
import { summariseChecks, type MachineCheck } from '#core/shared/doctor/findings.ts';
import { t } from '../../messages/i18n.ts';

const VERDICT_ICONS = {
  yes: { icon: IconCircleCheck, tone: 'ok' },
  no: { icon: IconAlertTriangle, tone: 'error' },
  unknown: { icon: IconHelpCircle, tone: 'dim' },
};

function verdictOf({ ok }: MachineCheck): keyof typeof VERDICT_ICONS {
  if (ok === 'unknown') return 'unknown';
  return ok ? 'yes' : 'no';
}

/** Lists the results of the environment checks, with a suggested fix for each problem. */
export function CheckList({ checks, isRunning = false }: { checks: readonly MachineCheck[]; isRunning?: boolean }) {
  // The runtime is listed only if it is not the Docker of the line above it.
  const docker = JSON.stringify(checks.find(({ id }) => id === 'docker')?.found);
  const listed = checks.filter(({ id, found }) => id !== 'engine' || JSON.stringify(found) !== docker);
  return (
    <ul className="stack pad checks">
      {listed.map((check) => {
        const verdict = verdictOf(check);
        const { icon: Icon, tone } = VERDICT_ICONS[verdict];
        return (
          <li key={check.id} data-tone={tone}>
            <Icon size={18} aria-label={t(`doctor.${verdict}`)} />
            <div>
              <strong>{t(`check.${check.id}`)}</strong> <span>{t(check.found.text, check.found.values)}</span>
              {check.fix && <div className="dim">{t(check.fix.text, check.fix.values)}</div>}
            </div>
          </li>
        );
      })}
      {isRunning && (
        <li className="dim">
          <Loader size={18} />
          {t('doctor.running')}
        </li>
      )}
      {!isRunning && checks.length > 0 && (
        <li className="dim">{t('finding.summary', summariseChecks(checks).coverage)}</li>
      )}
    </ul>
  );
}
