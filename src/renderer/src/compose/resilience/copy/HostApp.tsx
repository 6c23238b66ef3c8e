/** What `--app` and `--app-port` are on the command line. */
import { useState } from 'react';
import { useCluster } from '../../../shared/stores/cluster-store.ts';
import { TextArea, TextBox } from '../../../shared/ui/fields.tsx';
import { t } from '../../messages/i18n.ts';
import { appOf, typeApp, typedApp, useCopy } from './copy-store.ts';

export function HostApp() {
  const name = useCluster(({ project }) => project?.name ?? '');
  const typed = useCopy((copy) => typedApp(name, copy));
  const [isOpen, setOpen] = useState(typed.commands !== '');
  return (
    <details open={isOpen} onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary>{t('resilience.on-copy.app')}</summary>
      <div className="stack">
        <TextArea
          label={t('resilience.on-copy.app-commands')}
          description={t('resilience.on-copy.app-text')}
          placeholder="npm run dev"
          spellCheck={false}
          value={typed.commands}
          onChange={(commands) => typeApp(name, { commands })}
        />
        <TextBox
          label={t('resilience.on-copy.app-port')}
          placeholder="3000"
          inputMode="numeric"
          w={200}
          error={appOf(typed) === null && t('resilience.on-copy.app-port-needed')}
          value={typed.port}
          onChange={(port) => typeApp(name, { port })}
        />
      </div>
    </details>
  );
}
