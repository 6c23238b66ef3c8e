/** Inline forms that send a single request (an expression or a record) and show the response. */
import { Button } from '@mantine/core';
import { useState, type ReactNode } from 'react';
import type { OrreryError } from '#protocol/errors.ts';
import type { RecordRead } from '#contract/contract.ts';
import type { UserRequest } from '#core/shared/state/journal.ts';
import { formatMs } from '#core/shared/format.ts';
import { calculate, getRecord, putRecord } from '../../shared/actions.ts';
import { describeFailure } from '../../shared/messages/describe-error.ts';
import { t } from '../messages/i18n.ts';
import { fireAndForget, onFormSubmit } from '../../shared/event-handlers.ts';
import { useIsLive } from '../../shared/player/playback.ts';
import { useHasCluster } from '../../shared/stores/cluster-store.ts';
import { useCalculation, useRecordRequest, type RequestState } from '../../shared/stores/requests-store.ts';
import { selectRequest } from '../../shared/stores/selection-store.ts';
import { TextBox } from '../../shared/ui/fields.tsx';
import { CopyCurl } from '../../shared/parts/buttons.tsx';
import { NodeChip, NodeChips } from '../../shared/parts/NodeChip.tsx';
import styles from './quick.module.css';

/** Sends an arithmetic expression to the cluster. Shows the result, the worker that computed it and the duration. */
export function CalculatorBox() {
  const [expression, setExpression] = useState('4 * (2 + 3)');
  const request = useCalculation();
  const isLive = useIsLive();
  const canSend = useHasCluster() && isLive;
  return (
    <form
      className={styles['box']}
      aria-label={t('calculator.title')}
      onSubmit={onFormSubmit(() => expression.trim() !== '' && fireAndForget(calculate(expression)))}
    >
      <div className="row bottom">
        <TextBox
          label={t('calculator.expression')}
          value={expression}
          onChange={setExpression}
          maxLength={1_000}
          w="clamp(120px, 15vw, 190px)"
          mono
        />
        <Button type="submit" disabled={!canSend} loading={request.state === 'busy'}>
          {t('calculator.send')}
        </Button>
      </div>
      <ResponseLine request={request} label={t('calculator.answer')} hint={t('calculator.hint')}>
        {(response) => <Calculated answer={response} />}
      </ResponseLine>
    </form>
  );
}

function Calculated({ answer }: { answer: UserRequest }) {
  if (answer.outcome !== 'ok') return <span>{answer.answer}</span>;
  return (
    <>
      <strong data-testid="calculator-result">{answer.answer}</strong>
      {answer.worker && (
        <span>
          {t('calculator.by')} <NodeChip node={answer.worker} />
        </span>
      )}
      <RequestDuration request={answer} />
    </>
  );
}

/** Puts or gets a record, and shows its value and the datanodes that hold its replicas. */
function RecordBox() {
  const [key, setKey] = useState('greeting');
  const [value, setValue] = useState('hello');
  const request = useRecordRequest();
  const isLive = useIsLive();
  const canSend = useHasCluster() && isLive && key !== '';
  return (
    <form
      className={styles['box']}
      aria-label={t('record.title')}
      onSubmit={onFormSubmit(() => canSend && fireAndForget(putRecord(key, value)))}
    >
      <div className="row bottom">
        <TextBox label={t('record.key')} value={key} onChange={setKey} w="clamp(90px, 10vw, 130px)" mono />
        <TextBox label={t('record.value')} value={value} onChange={setValue} w="clamp(100px, 12vw, 150px)" />
        <Button type="submit" disabled={!canSend}>
          {t('record.put')}
        </Button>
        <Button disabled={!canSend} onClick={() => fireAndForget(getRecord(key))}>
          {t('record.get')}
        </Button>
      </div>
      <ResponseLine request={request} label={t('record.answer')} hint={t('record.hint')}>
        {(response) => <RecordResult answer={response} />}
      </ResponseLine>
    </form>
  );
}

function RecordResult({ answer }: { answer: UserRequest & { record?: RecordRead | null } }) {
  if (answer.outcome !== 'ok') return <span>{answer.answer}</span>;
  // `record` is undefined after a put, and null after a get that found nothing.
  const { record } = answer;
  return (
    <>
      {record === undefined && <strong>{t('record.stored')}</strong>}
      {record === null && <span>{t('record.none')}</span>}
      {record && <strong data-testid="record-read">{record.value}</strong>}
      {answer.replicas.length > 0 && <NodeChips nodes={answer.replicas} label={t('record.replicas')} />}
      <RequestDuration request={answer} />
    </>
  );
}

type Props<T extends UserRequest> = {
  request: RequestState<T>;
  label: string;
  hint: string;
  children: (response: T) => ReactNode;
};

/** Status line, announced to screen readers: the hint while idle, then the response or error. */
function ResponseLine<T extends UserRequest>({ request, label, hint, children }: Props<T>) {
  const outcome =
    request.state === 'answered' ? request.response.outcome : request.state === 'failed' ? 'error' : undefined;
  return (
    <div className={styles['answer']} role="status" aria-label={label} data-tone={outcome}>
      {request.state === 'idle' && <span>{hint}</span>}
      {request.state === 'busy' && <span>{t('request.busy')}</span>}
      {request.state === 'failed' && <Failed error={request.error} />}
      {request.state === 'answered' && children(request.response)}
    </div>
  );
}

/** The request's duration, as a link to its details, and a button to copy it as curl. */
function RequestDuration({ request: { id, tookMs, curl } }: { request: UserRequest }) {
  const took = formatMs(tookMs);
  return (
    <>
      <button type="button" className="chip" aria-label={t('request.show', { took })} onClick={() => selectRequest(id)}>
        {took}
      </button>
      <CopyCurl curl={curl} />
    </>
  );
}

function Failed({ error }: { error: OrreryError }) {
  const { what, todo } = describeFailure(error);
  return <span>{`${what} ${todo}`}</span>;
}

export const QuickActions = () => (
  <>
    <CalculatorBox />
    <RecordBox />
  </>
);
