/** The context, namespace and registry in which clusters run on Kubernetes. */
import { Button, Select } from '@mantine/core';
import { useEffect, useState } from 'react';
import type { KubernetesChoice, KubernetesState } from '#contract/kubernetes-schema.ts';
import type { MachineCheck } from '#core/shared/doctor/findings.ts';
import { callPanel } from '../../actions.ts';
import { fireAndForget, onFormSubmit } from '../../event-handlers.ts';
import { describeReported } from '../../messages/describe-error.ts';
import { t } from '../../messages/i18n.ts';
import { TextBox } from '../../ui/fields.tsx';
import { Section } from '../../ui/layout.tsx';
import { CheckList } from './CheckList.tsx';

function useKubernetes(): [KubernetesState | undefined, (state: KubernetesState) => void] {
  const [state, setState] = useState<KubernetesState>();
  useEffect(() => fireAndForget(callPanel('kubernetes.read', undefined).then(setState)), []);
  return [state, setState];
}

/** Says where the next cluster would run, or why it cannot. */
export function KubernetesTarget() {
  const [state] = useKubernetes();
  return state === undefined ? null : <NextTarget state={state} />;
}

function NextTarget({ state: { next } }: { state: KubernetesState }) {
  if ('error' in next) {
    const { what, todo } = describeReported(next);
    return <p className="hint">{`${what} ${todo}`}</p>;
  }
  const { context, namespace } = next.target;
  return <p className="hint">{t('kubernetes.target', { context, namespace })}</p>;
}

export function KubernetesSection() {
  const [state, setState] = useKubernetes();
  const [checks, setChecks] = useState<MachineCheck[]>([]);
  const [isChecking, setChecking] = useState(false);
  if (state === undefined) return null;
  const save = async (choice: KubernetesChoice): Promise<void> => {
    setState((await callPanel('kubernetes.choose', choice)) ?? state);
    setChecks([]);
  };
  const examine = async (): Promise<void> => {
    setChecking(true);
    setChecks((await callPanel('kubernetes.examine', undefined)) ?? []);
    setChecking(false);
  };
  const checkButton = (
    <Button loading={isChecking} onClick={() => fireAndForget(examine())}>
      {t('hosts.examine')}
    </Button>
  );
  return (
    <Section title={t('engine.kubernetes')} aside={'target' in state.next && checkButton}>
      <div className="pad stack">
        <p className="dim">{t('kubernetes.text')}</p>
        {state.contexts.length > 0 && <ChoiceForm state={state} onSave={(choice) => fireAndForget(save(choice))} />}
        <NextTarget state={state} />
      </div>
      {checks.length > 0 && <CheckList checks={checks} />}
    </Section>
  );
}

function ChoiceForm({ state, onSave }: { state: KubernetesState; onSave(choice: KubernetesChoice): void }) {
  const [fields, setFields] = useState({ context: '', namespace: '', registry: '', ...state.saved });
  const filled = Object.entries(fields).flatMap(([name, text]) => (text?.trim() ? [[name, text.trim()]] : []));
  return (
    <form className="stack" onSubmit={onFormSubmit(() => onSave(Object.fromEntries(filled)))}>
      <div className="row bottom">
        <Select
          label={t('kubernetes.context')}
          data={[{ value: '', label: t('kubernetes.current') }, ...state.contexts]}
          value={fields.context ?? ''}
          onChange={(context) => setFields({ ...fields, context: context ?? '' })}
          flex={1}
        />
        <TextBox
          label={t('kubernetes.namespace')}
          value={fields.namespace}
          onChange={(namespace) => setFields({ ...fields, namespace })}
          flex={1}
        />
      </div>
      <div className="row bottom">
        <TextBox
          label={t('kubernetes.registry')}
          value={fields.registry}
          placeholder={t('kubernetes.no-registry')}
          onChange={(registry) => setFields({ ...fields, registry })}
          flex={1}
        />
        <Button type="submit" variant="filled">
          {t('kubernetes.save')}
        </Button>
      </div>
    </form>
  );
}
