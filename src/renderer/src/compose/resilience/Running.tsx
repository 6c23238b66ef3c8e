/** A run in progress: how far it is, what it waits for, and its fault on the project's map. */
import { Progress } from '@mantine/core';
import type { ResilienceProgress } from '#core/compose/resilience/runner/progress.ts';
import { formatElapsed } from '#core/shared/format.ts';
import { StopTest } from '../../shared/parts/RunningTest.tsx';
import { t } from '../messages/i18n.ts';
import { translate } from './resilience-view.ts';
import { ProjectMap } from './setup/ProjectMap.tsx';
import styles from './resilience.module.css';

/** A shorter estimate is noise. */
const LEFT_MS_MIN = 10_000;

export function Running({ progress }: { progress: ResilienceProgress }) {
  const { step, trial, done, of, leftMs, running = [], waits = [] } = progress;
  const current = step === 'trying' ? trial : null;
  return (
    <div className={`section ${styles['running']}`}>
      <div className="stack">
        <div className="row between">
          <strong role="status">
            {step === 'trying' ? t('resilience.checks-done', { done, of }) : t(`resilience.${step}`)}
          </strong>
          {of > 0 && (
            <span className="dim">
              {leftMs < LEFT_MS_MIN
                ? t('resilience.left-little')
                : t('resilience.left', { time: formatElapsed(leftMs) })}
            </span>
          )}
        </div>
        <Progress aria-label={t('page.resilience')} animated={of === 0} value={of === 0 ? 100 : (100 * done) / of} />
        <div className="row">
          <StopTest test="resilience" />
          {current && (
            <span>
              {t(`resilience.fault.${current.fault}`)} <span className="mono">{current.edge}</span>
            </span>
          )}
        </div>
        {waits.map(({ overdue, waitsFor }) => (
          <p key={translate(overdue ?? waitsFor)} className="dotted" data-tone="dim" role="status">
            {overdue !== null && `${translate(overdue)}; `}
            {translate(waitsFor)}
          </p>
        ))}
      </div>
      <ProjectMap faults={current?.point ? [{ ...current.point, fault: current.fault }] : running} />
    </div>
  );
}
