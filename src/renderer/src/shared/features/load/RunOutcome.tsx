/** A saved run's outcome in a word or two. */
import type { LoadRunHead } from '#core/shared/load/load-run.ts';
import { t } from '../../messages/i18n.ts';
import { Outcome } from '../../ui/StateText.tsx';

export function RunOutcome({ head: { summary, state } }: { head: LoadRunHead }) {
  if (summary === null) return <Outcome status="fail">{t(`load.state.${state}`)}</Outcome>;
  const isOnlyStopped = state === 'stopped' && summary.verdict === 'inconclusive';
  return (
    <Outcome status={summary.verdict}>
      {t(isOnlyStopped ? 'load.state.stopped' : `load.brief.${summary.verdict}`)}
    </Outcome>
  );
}
