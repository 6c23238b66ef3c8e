/** Saves the script that shows a finding without Orrery, or says why there is none. */
import { Button } from '@mantine/core';
import { useState } from 'react';
import { scriptNameOf, type Finding } from '#core/compose/resilience/result/finding.ts';
import { callPanel, notify } from '../../../shared/actions.ts';
import { fireAndForget } from '../../../shared/event-handlers.ts';
import { saveFile } from '../../../shared/save-file.ts';
import { t } from '../../messages/i18n.ts';
import { translate } from '../resilience-view.ts';

async function saveScript(finding: Finding): Promise<void> {
  const result = await callPanel('sandbox.reproduce', { key: finding.key });
  if (result === undefined) return;
  if ('script' in result) saveFile(scriptNameOf(finding), new Blob([result.script], { type: 'application/x-sh' }));
  else
    notify({
      color: 'yellow',
      message: t('resilience.no-script', { reason: translate(result.reason) }),
      autoClose: 10_000,
    });
}

export function ScriptButton({ finding, isBusy }: { finding: Finding; isBusy: boolean }) {
  const [isTrying, setTrying] = useState(false);
  const save = (): void => {
    setTrying(true);
    fireAndForget(saveScript(finding).finally(() => setTrying(false)));
  };
  return (
    <Button variant="subtle" title={t('resilience.script-hint')} disabled={isBusy} loading={isTrying} onClick={save}>
      {t('resilience.script')}
    </Button>
  );
}
