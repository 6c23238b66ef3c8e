/** Inline forms that send a single request (an expression or a record) and show the response. */
import { Button } from '@mantine/core';
import type { ReactNode } from 'react';
import { shardOf } from '#containers/cluster/algorithms/rendezvous.ts';
import type { UserRequest } from '#core/shared/state/journal.ts';
import { formatMs } from '#core/shared/format.ts';
import { failureText, requestFailureText } from '../../shared/messages/describe-error.ts';
import { t } from '../messages/i18n.ts';
import { fireAndForget, onFormSubmit } from '../../shared/event-handlers.ts';
import { useIsLive } from '../../shared/player/playback.ts';
import { useCluster, useHasCluster } from '../../shared/stores/cluster-store.ts';
import {
  calculate,
  editCalculation,
  editRecord,
  getRecord,
  putRecord,
  useCalculator,
  useRecordForm,
  type RecordResponse,
  type RequestState,
} from '../../shared/quick-requests.ts';
import { selectRequest } from '../../shared/stores/selection-store.ts';
import { TextBox } from '../../shared/ui/fields.tsx';
import { CopyCurl } from '../../shared/parts/buttons.tsx';
import { NodeChip, NodeChips } from '../../shared/parts/NodeChip.tsx';
import styles from './quick.module.css';

/** Sends an arithmetic expression to the cluster. Shows the result, the worker that computed it and the duration. */
export function CalculatorBox() {
  const {
    input: { expression },
    request,
  } = useCalculator();
  const isLive = useIsLive();
  const canSend = useHasCluster() && isLive;
  return (
    <form
      className={styles['box']}
      aria-label={t('calculator.title')}
      onSubmit={onFormSubmit(() => expression.trim() !== '' && fireAndForget(calculate()))}
    >
      <div className="row bottom">
        <TextBox
          label={t('calculator.expression')}
          value={expression}
          onChange={(text) => editCalculation({ expression: text })}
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
  const {
    input: { key, value },
    request,
  } = useRecordForm();
  const isLive = useIsLive();
  const canSend = useHasCluster() && isLive && key !== '';
  return (
    <form
      className={styles['box']}
      aria-label={t('record.title')}
      onSubmit={onFormSubmit(() => canSend && fireAndForget(putRecord()))}
    >
      <div className="row bottom">
        <TextBox
          label={t('record.key')}
          value={key}
          onChange={(text) => editRecord({ key: text })}
          w="clamp(90px, 10vw, 130px)"
          mono
        />
        <TextBox
          label={t('record.value')}
          value={value}
          onChange={(text) => editRecord({ value: text })}
          w="clamp(100px, 12vw, 150px)"
        />
        <Button type="submit" disabled={!canSend}>
          {t('record.put')}
        </Button>
        <Button disabled={!canSend} onClick={() => fireAndForget(getRecord())}>
          {t('record.get')}
        </Button>
      </div>
      <ResponseLine request={request} label={t('record.answer')} hint={t('record.hint')}>
        {(response) => <RecordResult answer={response} />}
      </ResponseLine>
    </form>
  );
}

function RecordResult({ answer }: { answer: RecordResponse }) {
  const { record, subject: key } = answer;
  // The replicas move when a datanode dies, so they come from the shard's current view.
  const replicas = useCluster(({ views }) => views[shardOf(key, views.length)]?.members) ?? answer.replicas;
  return (
    <>
      {record === undefined && <strong>{t('record.stored')}</strong>}
      {record === null && <span>{t('record.none')}</span>}
      {record && <strong data-testid="record-read">{record.value}</strong>}
      {answer.replicas.length > 0 && <NodeChips nodes={replicas} label={t('record.replicas')} />}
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
      {request.state === 'waiting' && <span>{t('request.waiting', { monitor: request.monitor })}</span>}
      {request.state === 'failed' && <span>{failureText(request.error, 'Orrery')}</span>}
      {request.state === 'answered' &&
        (outcome === 'ok' ? children(request.response) : <span>{requestFailureText(request.response)}</span>)}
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

export const QuickActions = () => (
  <>
    <CalculatorBox />
    <RecordBox />
  </>
);
