/** Saves the script that shows a finding without Orrery, or says why there is none. */
import { Button } from '@mantine/core';
import { useState } from 'react';
import { scriptNameOf, type Finding } from '#core/compose/resilience/result/finding.ts';
import { getClient } from '../../../shared/bridge.ts';
import { fireAndForget } from '../../../shared/event-handlers.ts';
import { failureText } from '../../../shared/messages/describe-error.ts';
import { saveFile } from '../../../shared/save-file.ts';
import { t } from '../../messages/i18n.ts';
import { translate } from '../resilience-view.ts';

export type ScriptStatus = { tone: 'asked' | 'ok' | 'retry'; text: string };

async function saveScript(finding: Finding, signal: AbortSignal): Promise<ScriptStatus | null> {
  try {
    const result = await getClient().call('sandbox.reproduce', { key: finding.key }, { signal });
    if ('reason' in result)
      return { tone: 'retry', text: t('resilience.no-script', { reason: translate(result.reason) }) };
    const name = scriptNameOf(finding);
    saveFile(name, new Blob([result.script], { type: 'application/x-sh' }));
    return { tone: 'ok', text: t('resilience.script-shown', { name }) };
  } catch (error) {
    return signal.aborted ? null : { tone: 'retry', text: failureText(error, 'Orrery') };
  }
}

type Props = { finding: Finding; isBusy: boolean; onStatus(status: ScriptStatus | null): void };

export function ScriptButton({ finding, isBusy, onStatus }: Props) {
  const [trial, setTrial] = useState<AbortController | null>(null);
  const save = async (): Promise<void> => {
    const started = new AbortController();
    setTrial(started);
    onStatus({ tone: 'asked', text: t('resilience.script-trying') });
    onStatus(await saveScript(finding, started.signal));
    setTrial(null);
  };
  const onClick = (): void => (trial === null ? fireAndForget(save()) : trial.abort());
  return (
    <Button variant="subtle" title={t('resilience.script-hint')} disabled={isBusy} onClick={onClick}>
      {t(trial === null ? 'resilience.script' : 'action.cancel')}
    </Button>
  );
}
